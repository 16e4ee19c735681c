import type { JoinState } from '@ml/gossip';
import { sleep } from '@ml/runtime';
import { EXPLAIN_MS } from '../base/waits.ts';
import type { FeatureContext } from '../peers/context.ts';
import type { ClusterStatus } from './status.ts';

const REPEAT_MS = 30_000;

/** Logs what a member waits for, if it is not ready soon after its start. Never rejects. */
export async function explainSlowStart(
  { runtime, signal }: FeatureContext,
  status: () => ClusterStatus,
  joinState: () => JoinState,
): Promise<void> {
  for (let waitMs = EXPLAIN_MS; ; waitMs = REPEAT_MS) {
    await sleep(runtime, waitMs, { signal }).catch((_closed) => {});
    if (signal.aborted) return;
    const {
      ready,
      reasons: [reason],
    } = status();
    if (ready || reason?.code === 'stopping') return;
    const state = joinState();
    // Every cold start has this wait. It ends by itself, and gossip logs it.
    if (state.type === 'unknown' && state.cause === 'onlyItself') continue;
    runtime.log.warn({ reason: reason?.message }, 'this member is not ready yet');
  }
}
