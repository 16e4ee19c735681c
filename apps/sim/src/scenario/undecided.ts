import type { Verdict } from '../checks/watch.ts';
import { described } from '../faults/describe.ts';
import type { TimelineEntry } from '../faults/timeline.ts';
import { seconds } from '../format.ts';

/** What the run of a scenario cannot tell, a line for each. */
export function undecidedOf(
  verdicts: readonly Verdict[],
  unfinished: readonly TimelineEntry[],
): readonly string[] {
  return [
    ...[...new Set(unfinished)].map(
      (entry) =>
        `Cannot tell what follows "${described(entry)}" at ${seconds(entry.at)}: it did not finish within the run; raise duration`,
    ),
    ...verdicts.flatMap(({ text, doubt }) =>
      doubt === undefined ? [] : `Cannot tell whether "${text}" holds: ${doubt}`,
    ),
  ];
}
