import { type Limits, oldestAllowedMs } from './choose.ts';
import { flagsOf, KNOBS, type Settings, valuesOf } from './knobs.ts';
import type { Measured } from './measure.ts';
import type { Plan } from './plan.ts';
import type { Measure } from './search.ts';

/** The settings that differ from the current ones in one flag. */
export interface SingleFlags {
  readonly tried: readonly Measured[];
  /** Of those that meet the criterion, the one that sends the fewest bytes. */
  readonly cheapest: Measured | undefined;
}

/** How far the retransmit factor is raised. The other flags go to the end of their ladders. */
const FACTOR_STEPS = 6;

/** Moves each flag alone, step by step, until it meets the criterion or costs more than another. Undefined if interrupted. */
export async function trySingleFlags(
  plan: Pick<Plan, 'settings' | 'seeds' | 'finalSeeds'>,
  limits: Limits,
  measure: Measure,
): Promise<SingleFlags | undefined> {
  const meets = (row: Measured): boolean => row.oldestMs < oldestAllowedMs(limits);
  const planned = plan.settings.filter((one) => changedFlags(one, limits.current).length === 1);
  const tried = new Map<string, Measured>();
  let cheapest: Measured | undefined;
  const isCheaper = (row: Measured): boolean =>
    row.bytesS < (cheapest?.bytesS ?? Number.POSITIVE_INFINITY);
  for (const ladder of [...planned.map((one) => [one]), ...laddersFrom(limits.current)]) {
    for (const [step, settings] of ladder.entries()) {
      let [row] = (await measure([settings], plan.seeds, ladder.slice(step + 1))).rows;
      // One seed can be lucky.
      if (row && meets(row) && isCheaper(row))
        [row] = (await measure([settings], plan.finalSeeds)).rows;
      if (row === undefined) return undefined;
      tried.set(settings.join(), row);
      if (meets(row) && isCheaper(row)) cheapest = row;
      if (!isCheaper(row)) break;
    }
  }
  return { tried: [...tried.values()], cheapest };
}

/** The flags in which settings differ from the current ones. */
export function changedFlags(settings: Settings, current: Settings): readonly string[] {
  return flagsOf(settings).filter((_, at) => settings[at] !== current[at]);
}

/** For each flag, the values that gossip more than the current one, the cheapest first. */
function laddersFrom(current: Settings): readonly (readonly Settings[])[] {
  const now = valuesOf(current);
  const factors = Array.from({ length: FACTOR_STEPS }, (_, n) => `${now.retransmitFactor + n + 1}`);
  const gossipsMore = (settings: Settings): boolean => {
    const { intervalMs, fanout, pushPullMs, retransmitFactor } = valuesOf(settings);
    return (
      intervalMs < now.intervalMs ||
      fanout > now.fanout ||
      retransmitFactor > now.retransmitFactor ||
      (pushPullMs > 0 && pushPullMs < (now.pushPullMs || Number.POSITIVE_INFINITY))
    );
  };
  return KNOBS.map(({ ladder, yamlPath }, at) =>
    (yamlPath.endsWith('retransmit_factor') ? factors : ladder)
      .map((value) => current.with(at, value))
      .filter(gossipsMore),
  );
}
