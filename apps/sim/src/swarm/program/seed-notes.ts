import { refusalText } from '../../world/program/refusal-text.ts';
import type { CheckedRun } from './checks.ts';
import { lastExcusedMs } from './reruns.ts';

/** What a search keeps of each seed. It reports only one of them in full. */
export interface SeedNotes {
  /** As {@link lastExcusedMs}. */
  readonly excusedUntilMs: number;
  /** A warning for each outcome that the simulation cannot tell, by the text of its refusal. */
  readonly undecided: ReadonlyMap<string, string>;
}

export function notesOf(run: CheckedRun, seed: number): SeedNotes {
  const undecided = run.sim.journal.refusals
    .filter((each) => each.undecided)
    .map((each) => [each.text, `With seed ${seed}: ${refusalText(each)}`] as const);
  return { excusedUntilMs: lastExcusedMs(run), undecided: new Map(undecided) };
}
