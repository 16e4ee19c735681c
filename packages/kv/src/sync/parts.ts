import type { Memberlist } from '@ml/gossip';
import type { KvStore } from '../store/store.ts';

/**
 * The parts of a member that sync messages concern. `memberlist` and `observer` can be set later, so read them at each
 * use.
 */
export interface SyncParts {
  readonly store: KvStore;
  readonly memberlist: Memberlist | undefined;
  readonly observer:
    | {
        readonly observesAll: boolean;
        observes(key: string, codecId: string): boolean;
        proxiedState(isJoin: boolean, unknownKeys: readonly string[]): Promise<Uint8Array>;
      }
    | undefined;
}
