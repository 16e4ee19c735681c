import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Conditions } from './conditions.ts';
import { expectedOldestMs } from './expected-age.ts';
import { type Measured, summarize } from './measure.ts';
import { type ModelFigures, runModel } from './model/model.ts';
import type { Plan } from './plan.ts';
import type { Measure } from './search.ts';

/** Measures settings in the model. A seed that a setting has had before is not run again. */
export function modelMeasure(
  conditions: Conditions,
  { window, durationMs }: Plan,
  signal: AbortSignal,
): Measure {
  const runs = new Map<string, ModelFigures[]>();
  return async (all, seeds) => {
    const rows: Measured[] = [];
    for (const settings of all) {
      const figures = runs.get(settings.join()) ?? [];
      runs.set(settings.join(), figures);
      while (figures.length < seeds) {
        // Lets Ctrl-C through.
        await nextTurn();
        if (signal.aborted) return { rows, complete: false };
        figures.push(
          runModel({ conditions, settings, seed: figures.length + 1, window, durationMs }),
        );
      }
      const overflows = figures.reduce((sum, each) => sum + each.overflows, 0);
      const measured = { ...summarize(settings, figures), overflows };
      rows.push({ ...measured, oldestMs: expectedOldestMs(conditions, measured) });
    }
    return { rows, complete: true };
  };
}
