// Counters grew with each restart, so each week has its own.
import { counterCodec } from '@ml/kv';
import { kv } from '../../../examples/small-services/src/member.ts';

const week = () => Math.floor(Date.now() / 604_800_000);
export const record = (tenant, units) => kv.counter(`usage/${tenant}/${week()}`).add(units);

export async function usageOf(tenant) {
  const keys = await kv.client(counterCodec).list(`usage/${tenant}/`);
  const totals = await Promise.all(keys.map((key) => kv.counter(key).value()));
  return totals.reduce((sum, total) => sum + total, 0);
}
