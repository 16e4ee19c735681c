import { kv } from './member.ts';

const KEPT_DAYS = 7;
const daysAgo = (days: number): string =>
  new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10);

export const record = (tenant: string, units: number): Promise<void> =>
  kv.counter(`usage/${daysAgo(0)}/${tenant}`).add(units);

/** The usage of each tenant on a day, such as `2027-01-31`. */
export async function usageOn(day: string): Promise<Record<string, number>> {
  const prefix = `usage/${day}/`;
  const counters = await kv.counters({ prefix });
  return Object.fromEntries(counters.map(({ key, total }) => [key.slice(prefix.length), total]));
}

/** Counters do not expire. Every process may do this, since a second delete changes nothing. */
export async function deleteOldDays(): Promise<void> {
  const oldestKept = `usage/${daysAgo(KEPT_DAYS)}/`;
  for (const { key } of await kv.counters({ prefix: 'usage/' }))
    if (key < oldestKept) await kv.counter(key).delete();
}
setInterval(() => deleteOldDays().catch(console.error), 3_600_000).unref();
