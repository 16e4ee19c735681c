import { NO_HISTORY } from '../core/history.ts';
import { TOPIC, type Topic } from './protocol.ts';

/** Keeps the items of two clusters apart when their members meet. */
export interface LinkGuard {
  /** Whether this member belongs to another cluster, and so no longer sends or accepts items. */
  readonly isQuarantined: boolean;
  /** Resolves when a peer's items may be merged, or one of the two is quarantined. After a rejection it is called again. */
  check(id: string, ask: (topic: string, body: unknown) => Promise<unknown>): Promise<void>;
}

/**
 * The requests that wait for the guard's check, each with the answer of a quarantined member. That member answers as if
 * it were empty, because an error would hold up the cluster's writes.
 */
export const GUARDED: ReadonlyMap<Topic, unknown> = new Map<Topic, unknown>([
  [TOPIC.root, 0],
  [TOPIC.branches, []],
  [TOPIC.items, []],
  [TOPIC.push, 0],
  [TOPIC.handover, 0],
  [TOPIC.history, NO_HISTORY],
]);
