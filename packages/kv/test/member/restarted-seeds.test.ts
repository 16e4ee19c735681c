import { expect, test } from 'vitest';
import { TestCluster } from '../support/cluster.ts';

const ips = (...hosts) => hosts.map((host) => `10.0.0.${host}`);
const BY_DNS = { join: ['dns+seeds:7946'] };

async function startAll(cluster, addresses, more) {
  const nodes = addresses.map((ip) => cluster.prepare({ more: { mayBeSeed: true, ...more } }, ip));
  await cluster.settle(Promise.all(nodes.map(({ kv }) => kv.start())));
  return nodes;
}
const ready = (cluster, nodes) => cluster.settle(Promise.all(nodes.map(({ kv }) => kv.ready())));
const read = (cluster, nodes) =>
  cluster.settle(Promise.all(nodes.map(({ kv }) => kv.values().get('rate'))));

/** Three members that hold a value, after all their seeds have stopped. */
async function withoutSeeds(seed, { seeds, ofSeeds, ofOthers, isCrash, awayMs = 2000 }) {
  const cluster = new TestCluster(seed);
  cluster.setSeeds(...seeds);
  const old = await startAll(cluster, seeds, ofSeeds);
  const others = await startAll(cluster, ips(11, 12, 13), ofOthers);
  await cluster.settle(others[0].kv.values().set('rate', 500));
  await cluster.runtime.runFor(20_000 + 1300 * seed);
  cluster.setSeeds();
  await cluster.settle(Promise.all(old.map(({ kv }) => (isCrash ? kv.close() : kv.shutdown()))));
  await cluster.runtime.runFor(awayMs);
  return cluster;
}

const FIXED = { join: ips(1, 2) };
const situations = [1, 2, 3].flatMap((seed) => [false, true].map((isCrash) => ({ seed, isCrash })));

test.each(situations)('seeds that restart together read the values (%j)', async (given) => {
  // This network has no persistent connections, so only probes notice a crash.
  const awayMs = given.isCrash ? 20_000 : 2000;
  const setUp = { seeds: ips(1, 2), ofSeeds: FIXED, ofOthers: FIXED, awayMs, ...given };
  const cluster = await withoutSeeds(given.seed, setUp);
  expect(await read(cluster, await startAll(cluster, ips(1, 2), FIXED))).toEqual([500, 500]);
});

test.each(situations)('so do seeds at new addresses, and a newcomer (%j)', async (given) => {
  const setUp = { seeds: ips(1, 2), ofSeeds: BY_DNS, ofOthers: BY_DNS, ...given };
  const cluster = await withoutSeeds(given.seed, setUp);
  cluster.setSeeds(...ips(21, 22));
  const nodes = await startAll(cluster, ips(21, 22, 31), BY_DNS);
  expect(await read(cluster, nodes)).toEqual([500, 500, 500]);
});

test.each(situations)('so do a seed without join and a newcomer (%j)', async (given) => {
  const setUp = { seeds: ips(1), ofSeeds: {}, ofOthers: BY_DNS, ...given };
  const cluster = await withoutSeeds(given.seed, setUp);
  cluster.setSeeds(...ips(21));
  const nodes = [
    ...(await startAll(cluster, ips(21), {})),
    ...(await startAll(cluster, ips(31), BY_DNS)),
  ];
  expect(await read(cluster, nodes)).toEqual([500, 500]);
});

/** The sole seed has left, and `awayMs` have passed. DNS still lists it. */
async function withLostSeed(awayMs, join = BY_DNS) {
  const cluster = new TestCluster();
  cluster.setSeeds(...ips(1));
  const [old] = await startAll(cluster, ips(1), join);
  const holders = await startAll(cluster, ips(11, 12), join);
  await cluster.settle(holders[0].kv.values().set('rate', 500));
  await cluster.runtime.runFor(20_000);
  await cluster.settle(old.kv.shutdown());
  await cluster.runtime.runFor(awayMs);
  return { cluster, holders };
}

test('members that a deploy stops hand over to a new seed that a DNS cache hides for 30 s', async () => {
  const { cluster, holders } = await withLostSeed(0);
  cluster.runtime.timers.after(30_000, () => cluster.setSeeds(...ips(21)));
  const seeds = await startAll(cluster, ips(21), { join: ips(21) });
  await ready(cluster, seeds);
  expect(seeds[0].kv.joinState.type).toBe('alone');
  for (const { kv } of holders) await cluster.settle(kv.shutdown());
  expect(await read(cluster, seeds)).toEqual([500]);
});

test.each([
  ['has just left', 2000, BY_DNS, [0, 2000]],
  ['has a fixed address', 20_000, { join: ips(1) }, [0, 2000]],
  ['is not replaced', 20_000, BY_DNS, [17_000, 19_000]],
])('the time that a shutdown takes if the sole seed %s', async (_, awayMs, join, [min, max]) => {
  const { cluster, holders } = await withLostSeed(awayMs, join);
  const startedAt = cluster.runtime.now;
  await cluster.settle(holders[0].kv.shutdown());
  expect(cluster.runtime.now - startedAt).toSatisfy((ms) => ms >= min && ms < max);
});

test('a shutdown with a short timeout ends the wait for a new seed, and still hands over', async () => {
  const { cluster, holders } = await withLostSeed(20_000);
  const left = holders[0].kv.leave({ strict: true });
  await cluster.runtime.runFor(1000);
  await cluster.settle(holders[0].kv.shutdown({ timeoutMs: 5000 }));
  await expect(left).resolves.toBeUndefined();
});

test('no member waits for a new seed once the old one is back', async () => {
  const { cluster, holders } = await withLostSeed(20_000);
  await ready(cluster, await startAll(cluster, ips(1), BY_DNS));
  await cluster.runtime.runFor(2000);
  const startedAt = cluster.runtime.now;
  await cluster.settle(holders.at(-1).kv.shutdown());
  expect(cluster.runtime.now - startedAt).toBeLessThan(2000);
});

test('a restarted seed that hangs through its wait reads the values', async () => {
  const setUp = { seeds: ips(1), ofSeeds: BY_DNS, ofOthers: BY_DNS };
  const cluster = await withoutSeeds(1, setUp);
  cluster.setSeeds(...ips(21));
  const [seed] = await startAll(cluster, ips(21), BY_DNS);
  const rate = seed.kv.values().get('rate');
  await cluster.runtime.runFor(10);
  expect(seed.kv.joinState.type).toBe('unknown');
  {
    using _held = cluster.network.pause(seed.ip);
    seed.virtual.pause();
    await cluster.runtime.runFor(35_000);
    seed.virtual.resume();
    await cluster.runtime.runFor(10);
  }
  expect(await cluster.settle(rate)).toBe(500);
});

test('a cold start takes 15 s and says why, and a later join takes no time', async () => {
  const cluster = new TestCluster();
  cluster.setSeeds(...ips(1, 2, 3));
  await ready(cluster, await startAll(cluster, ips(1, 2, 3), BY_DNS));
  expect(cluster.runtime.now).toSatisfy((ms) => ms >= 15_000 && ms < 15_500);
  expect(cluster.log.lines).toContainEqual(
    expect.objectContaining({
      message: 'waiting to join',
      fields: expect.objectContaining({ reason: expect.stringContaining('starting too') }),
    }),
  );
  const [late] = await startAll(cluster, ips(4), BY_DNS);
  expect(late.kv.waitingFor).toBeUndefined();
});

test('members that wait compare digests, and send no further full states', async () => {
  const cluster = new TestCluster();
  const all = ips(1, 2, 3, 4, 5, 6);
  cluster.setSeeds(...all);
  const nodes = await startAll(cluster, all, { ...BY_DNS, gossip: { compression: false } });
  await nodes[0].kv.values().setDefault('large', 'x'.repeat(50_000));
  await cluster.runtime.runFor(4000);
  const before = cluster.network.totalTraffic().streamBytes;
  await cluster.runtime.runFor(10_000);
  expect(nodes.map(({ kv }) => kv.joinState.type)).toEqual(all.map(() => 'unknown'));
  expect(cluster.network.totalTraffic().streamBytes - before).toBeLessThan(50_000);
});

test('a call that waits while nothing advances virtual time rejects with the reason', async () => {
  const cluster = new TestCluster();
  const [{ kv }] = await startAll(cluster, ips(1, 2), FIXED);
  const calls = await Promise.allSettled([kv.values().set('rate', 1), kv.ready()]);
  const reason = expect.objectContaining({
    code: 'ML_SIMULATION_STALLED',
    message: expect.stringMatching(/settle\(\).*starting too/),
  });
  expect(calls).toEqual(Array(2).fill({ status: 'rejected', reason }));
  await cluster.settle(kv.values().set('rate', 1));
});
