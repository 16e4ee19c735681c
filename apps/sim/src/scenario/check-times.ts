import { lastMs } from '../faults/timeline.ts';
import { seconds } from '../format.ts';
import type { Problem } from './problem.ts';
import type { ScenarioText } from './schema.ts';

/** Every entry of the timeline that would begin when the run is over, with a message. */
export function lateEntries({ timeline, duration }: ScenarioText): readonly Problem[] {
  return timeline.flatMap((entry, index) => {
    if (lastMs(entry) < duration) return [];
    const what = (entry.times ?? 1) > 1 ? 'the last repetition' : 'this';
    const message = `${what} would be at ${seconds(lastMs(entry))}, but the run ends after ${seconds(duration)}`;
    return [{ path: ['timeline', index, 'at'], message }];
  });
}
