import { expect, test } from 'vitest';
import { World } from '../support/world.ts';

test('what a member writes while it looks for its cluster beats older values, even if a clock there was once ahead', async () => {
  const world = new World();
  const [old] = await world.start(['old']);
  old.setSkewMs(86_400_000);
  for (const key of ['set', 'deleted', 'later']) await old.cluster.map('m').set(key, 'old');
  old.setSkewMs(0);
  const cut = world.network.partition([old.host], ['10.0.0.2']);
  const [fresh] = await world.start(['fresh']);
  const [ours, theirs] = [fresh, old].map(({ cluster }) => cluster.map('m'));
  await Promise.all([ours.set('set', 'new'), ours.delete('deleted'), ours.set('later', 'new')]);
  await world.runtime.runFor(1000);
  await theirs.set('later', 'newest');
  cut[Symbol.dispose]();
  await world.runtime.runFor(30_000);
  for (const map of [ours, theirs])
    expect(Object.fromEntries(await map.entries())).toEqual({ set: 'new', later: 'newest' });
});
