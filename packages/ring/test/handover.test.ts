import { portOf } from '@ml/kv/internal';
import { memoryMetrics } from '@ml/metrics';
import { describe, expect, test, vi } from 'vitest';
import { aborted, consumers, SHARDS } from './support/consumers.ts';
import { cluster, hostOf, seeds } from './support/stores.ts';
import { workers } from './support/workers.ts';

const idle = (_, { signal }) => aborted(signal);

describe('a deploy', () => {
  async function deploy(options) {
    const world = consumers(options);
    for (const [at, old] of (await world.grow(3)).entries()) {
      await world.start(at + 4, at + 3);
      await world.runtime.runFor(600 * at);
      await world.runtime.settle(old.kv.shutdown());
    }
    await world.runtime.runFor(4000);
    expect(world.served()).toBe(SHARDS.length);
    return world;
  }

  test('keeps the order without any option', async () => {
    const { faults } = await deploy({ handover: undefined });
    expect(faults.filter((fault) => fault.endsWith('overlaps'))).toEqual([]);
  });

  test.each([
    ['the defaults', {}, 500],
    ['balance', { balance: true }, 500],
    ['tasks that end at once', { drainMs: 0 }, 500],
    [
      'checkpoints larger than a packet',
      { link: { mode: 'datagram' }, padding: 'x'.repeat(3000) },
      500,
    ],
    ['10 % packet loss', { link: { mode: 'datagram', loss: 0.1 } }, 1500],
  ])('keeps the order with %s', async (_, options, limitMs) => {
    const { faults, gaps } = await deploy(options);
    expect(faults).toEqual([]);
    expect(gaps.length).toBeGreaterThanOrEqual(SHARDS.length);
    expect(Math.max(...gaps)).toBeLessThan(limitMs);
  });
});

test('two newcomers that do not know each other keep the order', async () => {
  const { runtime, openStore } = cluster(1, { latencyMs: [20, 20] });
  const quiet = {
    gossip: { gossipIntervalMs: 3_600_000, probeIntervalMs: 0, pushPullIntervalMs: 0 },
  };
  await runtime.settle(openStore(1, [], quiet));
  const stores = await runtime.settle(
    Promise.all([2, 3].map((at) => openStore(at, seeds(1), quiet))),
  );
  const started = [];
  const holds = stores.map(({ kv }) => {
    const known = kv.memberlist.members().filter(({ address }) => address.host === hostOf(1));
    vi.spyOn(kv.memberlist, 'members').mockReturnValue(known);
    const hold = portOf(kv).tasks.hold({
      key: 'k',
      checkpointKey: '',
      timeoutMs: 9000,
      hasExpired: () => false,
      onHeldBy: vi.fn(),
    });
    hold.acquire(() => started.push(hold));
    return hold;
  });
  await runtime.runFor(3000);
  expect(started).toHaveLength(1);
  started[0][Symbol.dispose]();
  await runtime.runFor(100);
  expect(new Set(started)).toEqual(new Set(holds));
});

test('of several that ask for one key at once, one starts at a time', async () => {
  const { runtime, grow } = cluster();
  const started = [];
  for (const { kv } of await grow(3)) {
    const hold = portOf(kv).tasks.hold({
      key: 'k',
      checkpointKey: '',
      timeoutMs: 9000,
      hasExpired: () => false,
      onHeldBy: vi.fn(),
    });
    hold.acquire(() => started.push({ id: kv.identity.id, hold }));
  }
  for (const ids of [['i1'], ['i1', 'i2'], ['i1', 'i2', 'i3']]) {
    await runtime.runFor(600);
    expect(started.map(({ id }) => id)).toEqual(ids);
    started.at(-1).hold[Symbol.dispose]();
  }
});

test('a task shows for whom it waits, and whom it passes over at the timeout', async () => {
  const world = consumers({ drainMs: 60_000, handover: { timeoutMs: 5000 } });
  const { kv } = await world.start(1);
  await world.runtime.runFor(100);
  const metrics = memoryMetrics();
  const { tasks } = await world.start(2, 1, { metrics });
  await world.runtime.runFor(4900);
  const { length } = tasks.list();
  expect(tasks.list()[0]).toMatchObject({
    state: 'waiting',
    waitingFor: [kv.name],
    passedOver: [],
  });
  expect(tasks.owned).toEqual([]);
  expect(metrics.value('ml_ring_tasks', { name: 'workers', state: 'waiting' })).toBe(length);
  await world.runtime.runFor(500);
  expect(tasks.list()[0]).toMatchObject({
    state: 'running',
    waitingFor: [],
    passedOver: [kv.name],
  });
  const labels = { name: 'workers', reason: 'timeout' };
  expect(metrics.value('ml_ring_task_passed_over_total', labels)).toBe(length);
  expect(world.log.lines.filter(({ message }) => message.startsWith('a task '))).toMatchObject([
    { level: 'info', fields: { member: kv.name } },
    { level: 'warn', fields: { member: kv.name } },
  ]);
});

test.each([
  ['answers without a ring', {}, false, [0, 100]],
  ['has no sync messages', { syncMessages: false }, true, [0, 100]],
  ['is 0.6.0', { gossip: { delegateVersions: { min: 0, current: 0, max: 109 } } }, true, [0, 100]],
  ['is silent', {}, true, [2000, 2300]],
])('the gap beside a member that %s', async (_, options, isPaused, [least, most]) => {
  const { runtime, grow, openStore, gaps, faults } = consumers({ drainMs: 0 });
  const [, second] = await grow(2);
  const bystander = await runtime.settle(openStore(9, seeds(1), options));
  await runtime.runFor(1000);
  if (isPaused) bystander.pause();
  gaps.length = 0;
  await runtime.settle(second.ring.leave());
  await runtime.runFor(3000);
  expect(faults).toEqual([]);
  expect(gaps[0]).toBeGreaterThanOrEqual(least);
  expect(Math.max(...gaps)).toBeLessThan(most);
});

test('a pause of the asker passes nobody over', async () => {
  const { runtime, grow, start, faults, served } = consumers({ drainMs: 5000 });
  await grow(1);
  const second = await start(2, 1);
  await runtime.runFor(300);
  const resume = second.pause();
  await runtime.runFor(3000);
  resume();
  await runtime.runFor(3000);
  expect([faults, served()]).toEqual([[], SHARDS.length]);
});

test('the keys of a crashed worker move with its heartbeat timeout', async () => {
  const { runtime, grow, served, faults } = consumers({ balance: true, drainMs: 0 });
  (await grow(2))[1].crash();
  expect(served()).toBe(6);
  await runtime.runFor(11_500);
  expect([faults, served()]).toEqual([[], SHARDS.length]);
});

test('a call waits for the tasks of a closed call in the same process', async () => {
  const { runtime, grow, faults, gaps } = consumers();
  const [{ tasks, run }] = await grow(1);
  void tasks.close();
  run();
  await runtime.runFor(2000);
  expect([faults, gaps.length]).toEqual([[], SHARDS.length]);
});

test('a restart after an error or a new value asks nobody', async () => {
  const { runtime, grow, openStore } = cluster();
  const [{ kv, ring }] = await grow(1);
  const bystander = await runtime.settle(openStore(2, seeds(1)));
  const sites = kv.values({ prefix: 'sites/' });
  await sites.set('a', 1);
  const task = vi.fn(() => Promise.reject(new Error('down')));
  ring.runPerKey(sites, task, { onError: vi.fn() });
  await runtime.runFor(50);
  bystander.pause();
  await runtime.runFor(200);
  await sites.set('a', 2);
  await runtime.runFor(10);
  expect(task.mock.calls.map(([, { value }]) => value)).toEqual([1, 1, 2]);
});

describe('refusals', () => {
  test.each([
    [true, 'handover is the boolean true; use an object'],
    [{ timeout: 1 }, 'did you mean "timeoutMs"'],
    [{ timeoutMs: 0 }, 'timeoutMs is 0'],
    [{ name: 'a\nb' }, 'without control characters'],
    [{ checkpointPrefix: 'at/' }, 'Pass checkpoints: kv.values({ prefix: "at/" })'],
    [{ name: 'taken' }, 'give each call its own handover.name'],
  ])('%j', async (handover, message) => {
    const { ring } = await cluster().start(1, []);
    ring.runPerKey(SHARDS, idle, { handover: { name: 'taken' } });
    expect(() => ring.runPerKey(SHARDS, idle, { handover })).toThrow(message);
  });

  test('a store without sync messages', async () => {
    const message = 'handover needs a gossip store with sync messages';
    await expect(consumers().start(1, 0, { syncMessages: false })).rejects.toThrow(message);
    const ring = await workers().start('a');
    expect(() => ring.runPerKey(SHARDS, idle, { handover: {} })).toThrow(message);
  });
});

test('a member whose seed is silent runs no task', async () => {
  const { grow, start, runtime, served } = consumers();
  const [seed] = await grow(1);
  seed.crash();
  await start(2, 1);
  await runtime.runFor(120_000);
  expect(served()).toBe(0);
});

describe.each(['dns+workers:7946', 'workers:7946'])('while DNS has no address for %s', (name) => {
  test('workers that start together run no key twice', async () => {
    const { start, runtime, dns, faults, served } = consumers();
    for (const at of [1, 2, 3]) await start(at, 0, { join: [name] });
    await runtime.runFor(30_000);
    dns.answer = [1, 2, 3].map(hostOf);
    await runtime.runFor(15_000 + 20_000);
    expect([faults, served()]).toEqual([[], SHARDS.length]);
  });

  test.each([
    ['by default', {}, {}],
    ['beyond joinWaitMs', {}, { joinWaitMs: 20_000 }],
    ['beyond handover.timeoutMs', { timeoutMs: 5000 }, {}],
  ])('tasks wait %s', async (_, handover, store) => {
    const { start, runtime, dns, served } = consumers({ handover });
    await start(1, 0, { join: [name], ...store });
    await runtime.runFor(70_000);
    expect(served()).toBe(0);
    dns.answer = [hostOf(1)];
    await runtime.runFor(60_000);
    expect(served()).toBe(SHARDS.length);
  });
});
