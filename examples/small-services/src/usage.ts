import { kv } from './member.ts';

export const record = (tenant: string, units: number): Promise<void> =>
  kv.counter(`usage/${tenant}`).add(units);
export const usageOf = (tenant: string): Promise<number> => kv.counter(`usage/${tenant}`).value();
