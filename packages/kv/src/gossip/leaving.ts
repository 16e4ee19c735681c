import type { Memberlist } from '@ml/gossip';
import { sleep } from '@ml/runtime';
import type { KvStore } from '../store/store.ts';
import type { AllKvOptions } from './options.ts';

/** How often a leaving member checks whether its changes are sent. */
const FLUSH_POLL_MS = 50;

/** Waits until this member's changes have reached their retransmit limit, for at most `flushTimeoutMs`. K-33 */
export async function flushChanges(
  parts: { readonly memberlist: Memberlist; readonly store: KvStore; readonly closed: AbortSignal },
  { runtime, flushTimeoutMs }: AllKvOptions,
): Promise<void> {
  const { memberlist, store, closed } = parts;
  const { clock, log } = runtime;
  const startedAt = clock.now();
  const waiting = () => (memberlist.memberCount > 1 ? store.broadcasts.size('local') : 0);
  while (waiting() > 0 && !closed.aborted) {
    if (flushTimeoutMs > 0 && clock.now() - startedAt >= flushTimeoutMs) {
      log.warn({ messages: waiting() }, 'own changes could not all be sent before leaving');
      return;
    }
    await sleep(runtime, FLUSH_POLL_MS);
  }
}

/** Gossips this member's leave, for at most `leaveTimeoutMs`. Never rejects. */
export async function announceLeave(
  memberlist: Memberlist | undefined,
  { runtime, leaveTimeoutMs }: AllKvOptions,
): Promise<void> {
  try {
    memberlist?.hasten();
    await memberlist?.leave({ timeoutMs: Math.max(0, leaveTimeoutMs) });
  } catch (err) {
    runtime.log.warn({ err }, 'leaving did not reach everyone');
  }
}
