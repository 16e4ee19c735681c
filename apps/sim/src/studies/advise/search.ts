import { choose, contenders, type Limits } from './choose.ts';
import type { Settings } from './knobs.ts';
import type { SeriesResult } from './measure-settings.ts';
import type { Plan } from './plan.ts';

/** Measures settings with the seeds from 1 to `seeds`. Idle threads can start on `likelyNext`, which the caller may ask for next. */
export type Measure = (
  settings: readonly Settings[],
  seeds: number,
  likelyNext?: readonly Settings[],
) => Promise<SeriesResult>;

/**
 * Screens all settings of a plan with few seeds, then measures the current settings and the leader with more. A leader that was
 * only lucky falls back, and the next one gets its turn, until the advice rests on confirmed settings alone.
 */
export async function search(
  plan: Pick<Plan, 'settings' | 'seeds' | 'finalSeeds'>,
  limits: Limits,
  measure: Measure,
): Promise<SeriesResult> {
  let { rows, complete } = await measure(plan.settings, plan.seeds);
  const confirmed = new Set<Settings>();
  while (complete && plan.finalSeeds > plan.seeds) {
    const advice = choose(rows, limits);
    const open = new Set(advice && contenders(advice).map(({ settings }) => settings));
    const settings = [...open].filter((each) => !confirmed.has(each));
    if (settings.length === 0) break;
    const again = await measure(settings, plan.finalSeeds);
    for (const each of settings) confirmed.add(each);
    rows = rows.map((row) => again.rows.find((each) => each.settings === row.settings) ?? row);
    complete = again.complete;
  }
  return { rows, complete };
}
