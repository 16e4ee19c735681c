import { expect, test } from 'vitest';
import { sourceOf, started } from './world.ts';

const TENANTS = Array.from({ length: 40 }, (_, at) => `tenant-${at}`);
const dayAt = (days) => Temporal.PlainDate.from('2024-01-01').add({ days }).toString();

// Without the clean-up, the store would refuse new counters on the 248th day.
test('after a year of daily counters, the last week is exact, and the earlier days are gone', async () => {
  const { sim, call } = await started(sourceOf('usage'));
  const names = sim.replicas.map(({ name }) => name);
  for (let day = 1; day <= 365; day++) {
    // Nothing happens at night, so the wall clocks skip it.
    await sim.clockSkew(names, '24h');
    for (const replica of sim.replicas)
      await Promise.all(TENANTS.map((tenant) => replica.call('record', tenant, day)));
    await sim.advance('3s');
    await sim.replicas[day % 3].call('deleteOldDays');
  }
  await sim.advance('5s');
  for (let day = 358; day <= 365; day++)
    expect(await call('usageOn', dayAt(day))).toEqual(
      Object.fromEntries(TENANTS.map((tenant) => [tenant, 3 * day])),
    );
  for (const day of [1, 357]) expect(await call('usageOn', dayAt(day))).toEqual({});
});
