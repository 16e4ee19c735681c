import { expect, test } from 'vitest';
import { World } from '../support/world.ts';

test('a job gets its context only if it declares a parameter without a default value', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { join: [] });
  const once = a.cluster.once({ voters: 1 });
  await world.runtime.runFor(10_000);
  const due = new Date(a.cluster.kv.runtime.clock.unixMs());
  const seen = [];
  await world.runtime.settle(once.run('plain', due, ({ attempt }) => seen.push(attempt)));
  await world.runtime.settle(once.run('preset', due, (dryRun = false) => seen.push(dryRun)));
  expect(seen).toEqual([1, false]);
});
