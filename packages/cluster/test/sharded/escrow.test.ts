import { expect, test } from 'vitest';
import { rateLimitStore } from '../../src/adapters/rate-limit.ts';
import { World, warningsOf } from '../support/world.ts';

const WINDOW_MS = 10_000;

async function setUp(limit: unknown = 100) {
  const world = new World(1, { latencyMs: 1 });
  const processes = await world.start(['a', 'b', 'c']);
  const open = ({ cluster }, options = { escrow: true }) => {
    const store = rateLimitStore(cluster, options);
    void store.init({ windowMs: WINDOW_MS, limit });
    return store;
  };
  const stores = processes.map((process) => open(process));
  const run = (work) => world.runtime.settle(work);
  const hit = async (store, key = 'ann') => (await run(store.increment(key))).totalHits;
  const warmUp = async (all) => {
    await world.runtime.runFor(3000);
    for (const store of all) for (const key of 'abcdefgh') await hit(store, key);
    await world.runtime.runFor(200);
  };
  await warmUp(stores);
  const ownerAt = processes.findIndex(({ cluster }) => cluster.isMine('ann'));
  const [owner, second, third] = [0, 1, 2].map((at) => stores[(ownerAt + at) % 3]);
  const allowedOf = async (count, all = stores) => {
    const hits = Array.from({ length: count }, (_, at) => all[at % all.length].increment('ann'));
    return (await run(Promise.all(hits))).filter(({ totalHits }) => totalHits <= 100).length;
  };
  const freezeOwner = () => processes[ownerAt].freeze();
  return {
    world,
    processes,
    stores,
    owner,
    second,
    third,
    open,
    warmUp,
    run,
    hit,
    allowedOf,
    freezeOwner,
  };
}

test('a share is spent while the owner is blocked, and counted afterwards', async () => {
  const { world, owner, second, hit, run, freezeOwner } = await setUp();
  const frozen = freezeOwner();
  const startedAt = world.runtime.now;
  for (let count = 1; count <= 12; count += 1) expect(await hit(second)).toBe(count);
  expect(world.runtime.now).toBe(startedAt);
  const thirteenth = second.increment('ann');
  await world.runtime.runFor(1000);
  frozen[Symbol.dispose]();
  await run(thirteenth);
  await world.runtime.runFor(100);
  expect(await run(owner.get('ann'))).toMatchObject({ totalHits: 13 });
});

test('beyond 5,000 keys with unsettled hits, a hit waits for its owner', async () => {
  const { world, processes, stores } = await setUp();
  const [[{ cluster }], [store]] = [processes, stores];
  const keys = Array.from({ length: 9000 }, (_, at) => `${at}`).filter(
    (key) => !cluster.isMine(key),
  );
  let allowed = 0;
  const hits = keys.map((key) => store.increment(key).then(() => (allowed += 1)));
  await world.runtime.runFor(0);
  expect(allowed).toBe(5000);
  await world.runtime.settle(Promise.all(hits));
  expect(allowed).toBe(keys.length);
});

test('near the limit, the unsettled hits of other members count first', async () => {
  const { owner, second, allowedOf } = await setUp();
  expect(await allowedOf(75, [owner])).toBe(75);
  expect(await allowedOf(5, [second])).toBe(5);
  expect(await allowedOf(50, [owner])).toBe(20);
  expect(await allowedOf(30)).toBe(0);
});

test('no share is refilled above the threshold', async () => {
  const { world, second, third, allowedOf } = await setUp();
  let allowed = 0;
  for (let round = 0; round < 30; round += 1) {
    allowed += await allowedOf(4, [second, third]);
    await world.runtime.runFor(60);
  }
  expect(allowed).toBe(100);
});

test('a hit just before the end of a window does not count in the next one', async () => {
  const { world, owner, second, hit, allowedOf } = await setUp();
  await hit(owner);
  await world.runtime.runFor(WINDOW_MS - 20);
  await hit(second);
  await world.runtime.runFor(100);
  expect(await allowedOf(150)).toBe(100);
});

test('a window begins with its first hit, not with the settlement', async () => {
  const { world, second, hit, allowedOf } = await setUp();
  const endsAt = world.runtime.now + WINDOW_MS;
  await hit(second);
  await world.runtime.runFor(100);
  expect(await allowedOf(150)).toBe(99);
  await world.runtime.runFor(endsAt - 10 - world.runtime.now);
  expect(await allowedOf(3)).toBe(0);
  await world.runtime.runFor(15);
  expect(await allowedOf(150)).toBe(100);
});

test('a member whose clock runs fast keeps a key closed to the end of its window', async () => {
  const { world, processes, owner, allowedOf } = await setUp();
  for (const { cluster } of processes.filter((each) => !each.cluster.isMine('ann'))) {
    const { clock } = cluster.kv.runtime;
    const [now, startedAt] = [clock.now.bind(clock), clock.now()];
    clock.now = () => startedAt + (now() - startedAt) * 1.01;
  }
  expect(await allowedOf(101, [owner])).toBe(100);
  await world.runtime.runFor(WINDOW_MS - 50);
  expect(await allowedOf(6)).toBe(0);
});

test.each(['resetKey', 'resetAll'])('%s also removes unsettled hits', async (method) => {
  const { world, second, third, hit, run, allowedOf } = await setUp();
  await hit(second);
  await run(third[method]('ann'));
  await world.runtime.runFor(100);
  expect(await allowedOf(150)).toBe(100);
});

test('an unsettled hit can be read and taken back', async () => {
  const { second, hit, run } = await setUp();
  await hit(second);
  await run(second.decrement('ann'));
  await hit(second);
  expect(await run(second.get('ann'))).toMatchObject({ totalHits: 1 });
});

test('a hit that is unsettled on one member can be taken back on another', async () => {
  const { world, owner, second, third, hit, run, allowedOf } = await setUp();
  for (const other of [owner, third]) {
    await hit(second);
    await run(other.decrement('ann'));
  }
  await world.runtime.runFor(100);
  expect(await allowedOf(150)).toBe(100);
});

test('a new member learns which keys are used up', async () => {
  const { world, open, warmUp, allowedOf } = await setUp();
  expect(await allowedOf(150)).toBe(100);
  const newcomers = (await world.start(['d', 'e'])).map((process) => open(process));
  await warmUp(newcomers);
  expect(await allowedOf(10, newcomers)).toBe(0);
});

test('nothing is spent while a member counts without escrow', async () => {
  const { world, owner, second, third, open, warmUp, hit } = await setUp();
  open((await world.start(['d']))[0], { escrow: false });
  await warmUp([owner, second, third]);
  expect([await hit(owner), await hit(second), await hit(third)]).toEqual([1, 2, 3]);
});

test('a member that leaves settles first', async () => {
  const { processes, owner, second, third, hit, run } = await setUp();
  for (const store of [second, third]) await hit(store);
  const others = processes.filter(({ cluster }) => !cluster.isMine('ann'));
  await run(Promise.all(others.map(({ cluster }) => cluster.leave())));
  expect(await run(owner.get('ann'))).toMatchObject({ totalHits: 2 });
});

test.each([
  [() => 100, 'the limit is a function'],
  [7, 'the limit is below four hits for each other member'],
])('the limit %s is counted at the owner, with a warning', async (limit, reason) => {
  const { processes, second, third, hit } = await setUp(limit);
  expect([await hit(second), await hit(third)]).toEqual([1, 2]);
  expect(warningsOf(processes[0])).toEqual([expect.stringContaining(reason)]);
});
