// Reads the sum of both forms. It adds to the old one in step 1, and to the new one in step 2.
import * as after from '../../../examples/small-services/src/usage.ts';
import * as before from './usage.mjs';

export const { record } = process.env.STEP === '1' ? before : after;
export const usageOf = async (tenant) =>
  (await before.usageOf(tenant)) + (await after.usageOf(tenant));

/** Call it once, in one process, after step 2. */
export async function carryOver(tenant) {
  const total = await before.usageOf(tenant);
  await Promise.all([before.record(tenant, -total), after.record(tenant, total)]);
}
