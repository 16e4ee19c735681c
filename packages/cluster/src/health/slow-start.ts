import { sleep } from '@ml/runtime';
import { EXPLAIN_MS } from '../base/waits.ts';
import type { FeatureContext } from '../peers/context.ts';
import type { ClusterStatus } from './status.ts';

const REPEAT_MS = 30_000;

/** Logs what a member waits for, if it is not ready soon after its start. Never rejects. */
export async function explainSlowStart(
  { runtime, signal }: FeatureContext,
  status: () => ClusterStatus,
): Promise<void> {
  for (let waitMs = EXPLAIN_MS; ; waitMs = REPEAT_MS) {
    await sleep(runtime, waitMs, { signal }).catch((_closed) => {});
    if (signal.aborted) return;
    const {
      ready,
      reasons: [reason],
    } = status();
    if (ready || reason?.code === 'stopping') return;
    runtime.log.warn({ reason: reason?.message }, 'this member is not ready yet');
  }
}
