import { isRecord } from '@ml/runtime';
import { CLOCK_SKEW_MS } from '../consensus/core/configuration.ts';
import { keyOf, type RunId } from '../jobs/core/run.ts';
import type { JobsBridge, JobsBridgeTarget } from '../jobs/switchover.ts';

/** Release f3c18ef rebroadcasts a run for 5 s, so it makes up for a shorter gap. */
const REPEATED_MS = 3000;
/** Longer than a call can wait. */
const REMEMBER_MS = 600_000;

/**
 * Release f3c18ef announces its runs to everyone who has greeted it. A run that none of its processes has announced by the
 * time that they have all left did not start, and can start late.
 */
export function jobsBridge({ context, switchover, onAbandoned }: JobsBridgeTarget): JobsBridge {
  const announced = new Map<string, RunId & { done: boolean }>();
  switchover.watch(() => {
    if (switchover.isYielding) return;
    for (const run of announced.values()) {
      if (!run.done) onAbandoned(run);
      run.done = true;
    }
  });
  return {
    // Its greeting, without voters.
    hello: { type: 'voters', voters: [] },
    isAnnounced: (run) => announced.has(keyOf(run)),
    hear({ type, runs }, from) {
      const unixMs = context.runtime.clock.unixMs();
      // It has called `once()` after our greeting, which it therefore has to get again.
      if (switchover.peers.get(from)?.version === 'none') switchover.peers.probe(from);
      // It also greets a member that it had lost, and had stopped informing.
      if (type === 'voters') switchover.markUnobserved(unixMs - REPEATED_MS - CLOCK_SKEW_MS);
      for (const run of Array.isArray(runs) ? runs : []) {
        const { job, at, done } = isRecord(run) ? run : { job: 0, at: 0, done: 0 };
        if (typeof job !== 'string' || typeof at !== 'number') continue;
        announced.set(keyOf({ job, at }), { job, at, done: done === true });
      }
      for (const [key, { at, done }] of announced) {
        if (at > unixMs - REMEMBER_MS) break;
        if (done) announced.delete(key);
      }
    },
  };
}
