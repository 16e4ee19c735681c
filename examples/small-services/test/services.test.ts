import { expect, test } from 'vitest';
import { logTraffic, sourceOf, started, startedPollers } from './world.ts';

test('the pollers repeat nothing in a deploy, skip nothing in faults, and restart a feed that is added again', async () => {
  const { sim, call, delivered, repeated, skipped } = await startedPollers(sourceOf('pollers'));
  await sim.deploy();
  expect([delivered.size, repeated(), skipped()]).toEqual([9, 0, 0]);

  await sim.pause(sim.replicas[0].name, '20s');
  await sim.kill(sim.replicas[1].name);
  await sim.advance('30s');
  expect(skipped()).toBe(0);
  expect(repeated()).toBeLessThanOrEqual(9 * 4);

  await call('removeFeed', 'feed-0');
  await sim.advance('2s');
  delivered.clear();
  await call('addFeed', 'feed-0', 'http://feeds');
  await sim.advance('2s');
  expect([delivered.size, delivered.get('feed-0')[0]]).toEqual([9, 1]);
});

test('the registry lists the processes that run, and a token outlives its issuer until it expires', async () => {
  const { sim, call } = await started(sourceOf('registry'));
  const listed = async () => (await call('lookUp', 'api')).length;
  await sim.deploy();
  await sim.advance('1s');
  expect(await listed()).toBe(3);

  const [first, second] = sim.replicas;
  await Promise.all([first.call('issue', 'kept', 'ann'), first.call('issue', 'revoked', 'bob')]);
  await sim.advance('1s');
  await second.call('revoke', 'revoked');
  await sim.kill(first.name);
  await sim.until(async () => (await listed()) === 2, { within: '15s' });
  expect([await call('userOf', 'kept'), await call('userOf', 'revoked')]).toEqual([
    'ann',
    undefined,
  ]);
  await sim.advance('1m');
  expect(await call('userOf', 'kept')).toBeUndefined();
});

test('the usage counters are exact after deploys and a partition', async () => {
  const { sim, call } = await started(sourceOf('usage'));
  let added = 0;
  const adding = sim.every('1s', async () => {
    await call('record', 'acme', 2);
    added += 2;
  });
  await sim.deploy();
  const partition = await sim.partition([sim.replicas[2].name]);
  await sim.advance('20s');
  await partition.heal();
  await sim.advance('40s');
  await sim.deploy();
  await adding.stop();
  await sim.advance('2s');
  expect(await sim.replicas[0].call('usageOn', '2024-01-01')).toEqual({ acme: added });
  expect(added).toBeGreaterThan(120);
});

test('the log misses no line through a deploy, a scale-up and a crash', async () => {
  const world = await started(sourceOf('logs'));
  const { counts, stop } = logTraffic(world);
  await world.sim.deploy({ inPlace: true });
  await world.sim.scale(6);
  await world.sim.advance('20s');
  await world.sim.kill('node-1');
  await world.sim.advance('20s');
  await stop();
  expect(counts.wrong).toBe(0);
  expect(counts.reads).toBeGreaterThan(10 * counts.failed);
});
