import { NO_HISTORY } from '../core/history.ts';
import { TOPIC, type Topic } from './protocol.ts';

/** Keeps the items of two clusters apart when their members meet. */
export interface LinkGuard {
  /** This member neither gives nor takes items any more. */
  readonly isQuarantined: boolean;
  /** Resolves when a peer's items may be merged, or one of the two is quarantined. After a rejection it is called again. */
  check(id: string, ask: (topic: string, body: unknown) => Promise<unknown>): Promise<void>;
}

/**
 * The requests that wait for the guard, and their answers in quarantine: those of an empty member. An error instead would hold up
 * the writes of the cluster.
 */
export const GUARDED: ReadonlyMap<Topic, unknown> = new Map<Topic, unknown>([
  [TOPIC.root, 0],
  [TOPIC.branches, []],
  [TOPIC.items, []],
  [TOPIC.push, 0],
  [TOPIC.handover, 0],
  [TOPIC.history, NO_HISTORY],
]);
