// Little memory, bursts, races and wrong clocks.
import { memoryMetrics } from '@ml/metrics';
import Keyv from 'keyv';
import { describe, expect, test } from 'vitest';
import { keyvStore } from '../src/adapters/keyv.ts';
import { Interval } from '../src/jobs/interval.ts';
import { Fleet } from './support/fleet.ts';
import { World } from './support/world.ts';

const DAY_MS = 86_400_000;
const range = (length: number) => Array.from({ length }, (_, at) => String(at));
const codesOf = ({ cluster }) => cluster.status().reasons.map(({ code }) => code);

describe('with a memory budget', () => {
  const memory = { maxBytes: 1_000_000 };
  const fill = async (map, prefix = '') => {
    const results = await Promise.allSettled(
      range(2000).map((key) => map.set(prefix + key, 'x'.repeat(740))),
    );
    return results.filter(({ status }) => status === 'fulfilled').length;
  };

  test('a cache gives way to a map, which then refuses writes but not deletes', async () => {
    const world = new World();
    const [a] = await world.start(['a'], { memory, join: [] });
    const cache = new Keyv({ store: keyvStore(a.cluster) });
    const map = a.cluster.map('sessions');
    await fill(cache);
    expect(await fill(map)).toSatisfy((count) => count > 880 && count <= 900);
    await world.runtime.runFor(1000);
    const cached = (await cache.get(range(2000))).filter(Boolean);
    expect(cached.length).toSatisfy((count) => count > 50 && count < 110);
    expect(codesOf(a)).toEqual(['memory']);
    await expect(a.cluster.map('other').set('a', 'x'.repeat(2000))).rejects.toThrow(
      'memory.maxBytes',
    );
    await Promise.all(range(200).map((key) => map.delete(key)));
    await map.set('more', 'x'.repeat(2000));
    expect(codesOf(a)).toEqual([]);
  });

  test('the full sides of a partition keep their own items, and converge when there is room', async () => {
    const world = new World();
    const metrics = memoryMetrics();
    const [a] = await world.start(['a'], { memory, metrics });
    const [b] = await world.start(['b'], { memory });
    const [left, right] = [a, b].map(({ cluster }) => cluster.map('sessions'));
    const cut = world.network.partition([a.host], [b.host]);
    await world.runtime.runFor(5000);
    const [ofLeft] = [await fill(left, 'left'), await fill(right, 'right')];
    cut[Symbol.dispose]();
    await world.runtime.runFor(20_000);
    const held = metrics.value('ml_cluster_map_items', { map: 'sessions' });
    expect(held).toSatisfy((size) => size > ofLeft && size <= 1200);
    await expect(left.size()).rejects.toThrow('do not fit memory.maxBytes');
    for (const key of range(2000)) await right.delete(`right${key}`);
    await world.runtime.runFor(20_000);
    expect([await left.size(), await right.size()]).toEqual([ofLeft, ofLeft]);
  });
});

test('churn in one map costs another none of its tombstones', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b'], { maps: { maxTombstoneBytes: 30_000 } });
  await world.runtime.settle(a.cluster.map('sessions').set('ann', 1, { waitForReplicas: true }));
  const cut = world.network.partition([a.host], [b.host]);
  await world.runtime.runFor(5000);
  await a.cluster.map('sessions').delete('ann');
  await world.runtime.runFor(10);
  for (const key of range(1000)) await a.cluster.map('churn').delete(key);
  cut[Symbol.dispose]();
  await world.runtime.runFor(20_000);
  expect(await b.cluster.map('sessions').has('ann')).toBe(false);
});

test('an import into one map does not hold up a write to another', async () => {
  const world = new World(1, { latencyMs: 5 });
  const [{ cluster }] = await world.start(['a', 'b']);
  for (const key of range(20_000)) void cluster.map('import').set(key, 1);
  const from = world.runtime.now;
  await world.runtime.settle(cluster.map('sessions').set('ann', 1, { waitForReplicas: true }));
  expect(world.runtime.now - from).toBeLessThan(35);
});

test('a burst beyond 16 MiB fits the budget of the queues, and flush() waits for it', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b'], { memory: { maxQueueBytes: 30e6 } });
  let received = 0;
  b.cluster.handle('digest', () => (received += 1));
  const part = new Uint8Array(1e6);
  const sent = range(40).filter(() => a.cluster.send(b.cluster.self, 'digest', part));
  await world.runtime.settle(a.cluster.flush());
  expect([sent.length, received]).toEqual([29, 29]);
  b.freeze();
  await expect(world.runtime.settle(a.cluster.flush({ timeoutMs: 500 }))).rejects.toThrow(
    b.cluster.self.id,
  );
});

describe('touch', () => {
  test.each(['set', 'delete'])('never undoes a concurrent %s', async (method) => {
    const world = new World();
    const [writer, toucher] = (await world.start(['a', 'b'])).map(({ cluster }) =>
      cluster.map('orders'),
    );
    await world.runtime.settle(
      writer.set('order', 'pending', { ttlMs: 9000, waitForReplicas: true }),
    );
    await (method === 'set' ? writer.set('order', 'done') : writer.delete('order'));
    for (const _ of range(50)) await toucher.touch('order', 60_000);
    await world.runtime.runFor(100);
    expect(await toucher.get('order')).toBe(method === 'set' ? 'done' : undefined);
  });

  test('outlives the expiry on the other side of a partition, and can shorten a TTL', async () => {
    const world = new World();
    const [a, b] = await world.start(['a', 'b']);
    const [left, right] = [a, b].map(({ cluster }) => cluster.map('sessions'));
    await world.runtime.settle(left.set('ann', 1, { ttlMs: 6000, waitForReplicas: true }));
    const cut = world.network.partition([a.host], [b.host]);
    await left.touch('ann', 600_000);
    await world.runtime.runFor(10_000);
    cut[Symbol.dispose]();
    await world.runtime.runFor(15_000);
    expect(await right.touch('ann', 1000)).toBe(true);
    await world.runtime.runFor(1100);
    expect(await left.has('ann')).toBe(false);
  });
});

describe('a cache', () => {
  async function filled() {
    const world = new World();
    const processes = await world.start(['a', 'b', 'c']);
    const caches = processes.map(({ cluster }) => new Keyv({ store: keyvStore(cluster) }));
    await world.runtime.settle(Promise.all(range(60).map((key) => caches[0].set(key, 1))));
    const count = async (cache) =>
      (await world.runtime.settle(cache.get(range(60)))).filter(Boolean).length;
    return { world, processes, caches, count };
  }

  test('keeps all values through a partition without a write', async () => {
    const { world, processes, caches, count } = await filled();
    const cut = world.network.partition(
      [processes[0].host],
      [processes[1].host, processes[2].host],
    );
    await world.runtime.runFor(6000);
    cut[Symbol.dispose]();
    await world.runtime.runFor(15_000);
    expect(await count(caches[0])).toBe(60);
  });

  test('brings back no deleted value, although all who knew of the delete end during a pause', async () => {
    const { world, processes, caches, count } = await filled();
    const frozen = processes[0].freeze();
    await world.runtime.runFor(4000);
    await world.runtime.settle(caches[1].delete(range(60)));
    for (const process of processes.slice(1)) process.kill();
    frozen[Symbol.dispose]();
    await world.runtime.runFor(5000);
    expect(await count(caches[0])).toBe(0);
  });
});

describe.each([DAY_MS, -DAY_MS, 365 * DAY_MS, -365 * DAY_MS])(
  'after clocks were off by %i ms',
  (skewMs) => {
    test.each([
      ['one', 1, 30],
      ['all', 3, 30],
      ['all, from the start,', 3, 0],
    ])(
      'on %s, jobs run within a minute and no atMostOnce run repeats',
      async (_which, count, afterS) => {
        const starts: number[] = [];
        const fleet = new Fleet({
          once: () => ({ atMostOnce: true }),
          onStart: ({ once, node }) =>
            new Interval({
              runtime: node,
              name: 'tick',
              intervalMs: 5000,
              onSkipped: () => {},
              run: (due) => once.run('tick', new Date(due), () => starts.push(due / 5000)),
            }),
        });
        const processes = await fleet.start(3);
        await fleet.wait(afterS);
        for (const { node } of processes.slice(0, count)) node.setSkewMs(skewMs);
        await fleet.wait(70);
        for (const { node } of processes) node.setSkewMs(0);
        await fleet.wait(60);
        const from = starts.length;
        // Long enough for the records of that time to be pruned.
        for (const { node } of processes) node.setSkewMs(2 * Math.abs(skewMs));
        await fleet.wait(11);
        for (const { node } of processes) node.setSkewMs(0);
        await fleet.wait(10);
        const before = starts.length;
        await fleet.wait(20);
        expect(starts.length - before).toBe(4);
        expect(Math.abs(starts[from - 1] * 5000 - (fleet.unixMs - 41_000))).toBeLessThan(6000);
        expect(new Set(starts).size).toBe(starts.length);
      },
    );
  },
);

test('while a clock is off, the status of every member and a metric name it', async () => {
  const world = new World();
  const metrics = memoryMetrics();
  const processes = [
    ...(await world.start(['a'], { metrics })),
    ...(await world.start(['b', 'c'])),
  ];
  const { id } = processes[1].cluster.self;
  processes[1].setSkewMs(-DAY_MS);
  await world.runtime.runFor(6000);
  for (const { cluster } of processes) {
    expect(cluster.status().reasons).toEqual([
      { code: 'clock', message: expect.stringContaining(`the clock of ${id} is 86400.0 s behind`) },
    ]);
  }
  expect(metrics.value('ml_cluster_clock_skew_seconds', { member: id })).toBeCloseTo(-86_400, 1);
  processes[1].setSkewMs(0);
  await world.runtime.runFor(6000);
  expect(processes.flatMap(codesOf)).toEqual([]);
});
