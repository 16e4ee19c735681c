import { seconds } from '../format.ts';
import { shutdownErrors } from '../report/program-warnings.ts';
import { progressBar } from '../report/progress.ts';
import { refusalText } from '../world/program/refusal-text.ts';
import type { Simulation } from '../world/program/simulation.ts';
import type { LiveOutput } from './live-output.ts';

/** Follows one run of about `stepsOf(sim)` steps. It prints each step, the first refusal and the first failure. */
export function followRun(
  output: LiveOutput,
  stepsOf: (sim: Simulation) => number,
): (sim: Simulation) => void {
  const pending = new Set([firstRefusal, firstFailure]);
  let printed = 0;
  return (sim) => {
    const { faults } = sim.journal;
    for (const { startMs, label } of faults.slice(printed))
      output.line(`${seconds(startMs).padStart(9)}  ${label}`);
    printed = faults.length;
    for (const find of pending) {
      const text = find(sim);
      if (text === undefined) continue;
      pending.delete(find);
      output.line(`${seconds(sim.now).padStart(9)}  ${text}`);
    }
    const share = printed / (Math.max(printed, stepsOf(sim)) + 1);
    output.status(`${progressBar(share)} ${seconds(sim.now)} of virtual time`);
  };
}

function firstRefusal({ journal }: Simulation): string | undefined {
  const [first] = journal.refusals;
  return first && refusalText(first);
}

function firstFailure(sim: Simulation): string | undefined {
  const request =
    sim.hasFailedRequests && sim.record().traffic?.problems.find(({ excused }) => !excused);
  const text = request ? request.text : shutdownErrors({ lives: sim.journal.lives, logs: [] });
  return text && `First failure: ${text}`;
}
