import { seconds } from '../format.ts';
import type { Problem } from './problem.ts';
import type { ScenarioText } from './schema.ts';

/** Every entry of the timeline that would begin when the run is over, with a message. */
export function lateEntries({ timeline, duration }: ScenarioText): readonly Problem[] {
  return timeline.flatMap(({ at, every = 0, times = 1 }, index) => {
    const lastMs = at + (times - 1) * every;
    if (lastMs < duration) return [];
    const what = times > 1 ? 'the last repetition' : 'this';
    const message = `${what} would be at ${seconds(lastMs)}, but the run ends after ${seconds(duration)}`;
    return [{ path: ['timeline', index, 'at'], message }];
  });
}
