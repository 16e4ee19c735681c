import { setImmediate as nextTurn } from 'node:timers/promises';
import { WorkerPool } from '../../node-worker-pool.ts';
import type { Conditions } from './conditions.ts';
import { expectedOldestMs } from './expected-age.ts';
import { type Settings, settingsOf, valuesOf } from './knobs.ts';
import { type Measured, summarize } from './measure.ts';
import { type ModelFigures, type ModelRun, runModel } from './model/model.ts';
import type { Plan } from './plan.ts';
import type { Measure } from './search.ts';

/**
 * Measures settings in the model. A seed that a setting has had before is not run again.
 * @param workers the number of threads, which changes no result. With 1, the model runs on the thread of the caller.
 */
export function modelMeasure(
  conditions: Conditions,
  { window, durationMs }: Plan,
  signal: AbortSignal,
  workers = 1,
): Measure & AsyncDisposable {
  const pool = new WorkerPool<ModelRun, ModelFigures>({
    workers,
    script: new URL('./node-model-worker.js', import.meta.url),
    name: ({ seed, settings }) => `seed ${seed} with ${settingsOf(settings).join(' ')}`,
  });
  const runs = new Map<string, Promise<ModelFigures>[]>();
  const start = async (run: ModelRun): Promise<ModelFigures> =>
    workers > 1 ? await pool.run(run) : runModel(run);
  const runsOf = (settings: Settings, seeds: number): readonly Promise<ModelFigures>[] => {
    const started = runs.get(settings.join()) ?? [];
    runs.set(settings.join(), started);
    while (started.length < seeds) {
      const seed = started.length + 1;
      const run = start({ conditions, settings: valuesOf(settings), seed, window, durationMs });
      run.catch((_thrownWhereItIsAwaited) => {});
      started.push(run);
    }
    return started;
  };
  const measure: Measure = async (all, seeds, likelyNext = []) => {
    const ahead =
      workers > 1 ? [...all, ...likelyNext.slice(0, Math.floor((workers - 1) / seeds))] : [];
    for (const settings of ahead) runsOf(settings, seeds);
    const rows: Measured[] = [];
    for (const settings of all) {
      for (let seed = 1; seed <= seeds; seed++) {
        // Lets Ctrl-C through.
        await nextTurn();
        if (signal.aborted) return { rows, complete: false };
        await runsOf(settings, seed)[seed - 1];
      }
      const figures = await Promise.all(runsOf(settings, seeds));
      const overflows = figures.reduce((sum, each) => sum + each.overflows, 0);
      const measured = { ...summarize(settings, figures), overflows };
      rows.push({ ...measured, oldestMs: expectedOldestMs(conditions, measured) });
    }
    return { rows, complete: true };
  };
  return Object.assign(measure, { [Symbol.asyncDispose]: () => pool[Symbol.asyncDispose]() });
}
