import type { VerdictPeriod } from './schema/history.ts';

/** For this long the alerts on writes and queries outlast a failure. */
const RELAPSE_MS = 90_000;

/**
 * The first period of the outage that the failing period at `position` belongs to. A part that fails again within
 * {@link RELAPSE_MS}, as in a crash loop, continues its outage.
 */
export function outageStart(
  periods: readonly VerdictPeriod[],
  position: number,
): VerdictPeriod | undefined {
  let start = periods[position];
  const parts = new Set(start?.causes.map(({ name }) => name));
  for (const period of periods.slice(0, position).reverse()) {
    const gapMs = (start?.from ?? Number.POSITIVE_INFINITY) - (period.to ?? 0);
    if (gapMs > RELAPSE_MS) break;
    if (
      period.state !== 'fail' ||
      (gapMs > 0 && !period.causes.some(({ name }) => parts.has(name)))
    )
      continue;
    for (const { name } of period.causes) parts.add(name);
    start = period;
  }
  return start;
}
