import { expect, test } from 'vitest';
import { World } from './support/world.ts';

test('await using leaves the cluster within 2 s, and hands the last writes over', async () => {
  const world = new World();
  const [stays, goes] = await world.start(['a', 'b']);
  const startedAt = world.runtime.now;
  {
    await using cluster = goes.cluster;
    await cluster.kv.values().set('last', 1);
  }
  expect(world.runtime.now - startedAt).toBeLessThan(2000);
  await world.runtime.runFor(10);
  const { kv } = stays.cluster;
  expect(kv.memberlist.member(goes.cluster.kv.name).state).toBe('left');
  expect(await kv.values().get('last')).toBe(1);
});
