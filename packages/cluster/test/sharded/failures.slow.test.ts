import { sleep } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import { hostOf } from '../../src/sharded/host.ts';
import { DialFirewall } from '../support/dial-firewall.ts';
import { Fleet } from '../support/fleet.ts';
import { warningsOf } from '../support/world.ts';

const KEYS = Array.from({ length: 60 }, (_, at) => `key-${at}`);

/** Processes with a sharded map in which each key has a value. */
async function filled(hosts, options = {}, more = {}) {
  const firewall = new DialFirewall();
  const fleet = new Fleet({
    once: () => undefined,
    firewall,
    onStart: ({ cluster }) => cluster.shardedMap('keys', options),
    ...more,
  });
  firewall.runtime = fleet.runtime;
  const old = await fleet.coldStart(hosts);
  const mapOf = (process) => process.cluster.shardedMap('keys');
  const forAll = (process, call) =>
    fleet.runtime.settle(Promise.all(KEYS.map((key) => call(mapOf(process), key))));
  const count = async (process = fleet.living[0]) =>
    (await forAll(process, (map, key) => map.has(key))).filter(Boolean).length;
  await fleet.wait(2);
  await forAll(old[0], (map, key) => map.set(key, 1));
  return { fleet, firewall, old, mapOf, forAll, count };
}

/** Starts a replica that refuses every handover, until `end` is aborted. */
async function startRefusingEntries(fleet, end?: AbortSignal) {
  const { onStart } = fleet.options;
  fleet.options.onStart = (process) => {
    const { messages } = hostOf(process.cluster, 'test');
    const handle = messages.handle.bind(messages);
    messages.handle = (topic, handler) =>
      handle(topic, (...args) =>
        !end?.aborted && topic.startsWith('@ml/store/handover') ? false : handler(...args),
      );
    onStart(process);
  };
  const [replica] = await fleet.start(1);
  fleet.options.onStart = onStart;
  return replica;
}

describe('the keys survive a deploy', () => {
  test.each(['dial out', 'be dialled'])(
    'and are served while one replica cannot %s',
    async (what) => {
      const { fleet, firewall, old, count } = await filled(3);
      firewall.block((from, to) => (what === 'dial out' ? from : to) === old[2].host, true);
      await fleet.wait(5);
      const [next] = await fleet.start(2);
      await fleet.wait(2);
      await fleet.stop(old.slice(0, 2));
      expect([await count(next), await count(old[2])]).toEqual([60, 60]);
    },
  );

  test.each([1, 0])('with %i backups while a new replica takes no entries', async (backups) => {
    const { fleet, old, count } = await filled(2, { backups });
    const broken = await startRefusingEntries(fleet);
    await fleet.start(2);
    await fleet.stop(old);
    broken.kill();
    expect([
      await count(),
      old.flatMap(warningsOf).filter((text) => text.includes('keys')),
    ]).toEqual([60, []]);
  });

  test('while a replica crashes in a loop, faster than a handover', async () => {
    const { fleet, old, count } = await filled(2);
    fleet.network.setLink(old[0].host, '10.2.0.1', { latencyMs: [150, 150] });
    fleet.network.setLink(old[1].host, '10.2.0.1', { latencyMs: [150, 150] });
    await fleet.start(['10.2.0.1', '10.2.0.1']);
    const leaving = old.map((process) => process.stop());
    while (old.some(({ isAlive }) => isAlive)) {
      const [looping] = await fleet.start(['10.3.0.1']);
      await fleet.wait(0.2);
      looping.kill();
    }
    await fleet.runtime.settle(Promise.all(leaving));
    expect(await count()).toBe(60);
  });

  test('while a replica runs only for a moment each second', async () => {
    const { fleet, old, count } = await filled(3);
    const [slow, next] = await fleet.start(3);
    const leaving = old.map((process) => process.stop());
    while (old.some(({ isAlive }) => isAlive)) {
      slow.pause();
      await fleet.wait(1.3);
      slow.resume();
      await fleet.wait(0.002);
    }
    await fleet.runtime.settle(Promise.all(leaving));
    slow.kill();
    expect(await count(next)).toBe(60);
  });
});

test('the last replica says how many keys it takes along', async () => {
  const { fleet, old } = await filled(1);
  const before = old[0].log.lines.length;
  await fleet.stop(old);
  expect(old[0].log.lines.slice(before).filter(({ level }) => level === 'warn')).toMatchObject([
    { fields: { stores: ['sharded/keys'], keys: [60] } },
  ]);
});

describe('the loss of one of two machines', () => {
  test.each([
    ['hosts', ['10.1.0.1', '10.1.0.2', '10.1.0.1', '10.1.0.2'], {}],
    ['zones', 4, { zoneOf: ({ name }) => `node-${Number(name.slice(1)) % 2}` }],
  ])('loses no key, by %s', async (_unit, hosts, more) => {
    const { old, count } = await filled(hosts, {}, more);
    expect([old[0].cluster.status().reasons, old[0].cluster.members[1].meta]).toEqual([[], {}]);
    for (const process of [old[1], old[3]]) process.lose();
    expect(await count()).toBe(60);
  });

  test('is reported if only one has the map', async () => {
    const { fleet, old } = await filled(['10.1.0.1', '10.1.0.1']);
    expect(old[0].cluster.status().reasons).toEqual([]);
    fleet.options.onStart = undefined;
    await fleet.start(['10.1.0.2']);
    await fleet.wait(1);
    expect(old[0].cluster.status().reasons).toEqual([
      { code: 'backups', message: expect.stringContaining('the loss of 10.1.0.1 would lose keys') },
    ]);
  });
});

describe('after a partition, a map that evicts', () => {
  async function partitioned(meanwhile) {
    const all = await filled(3, { evict: true, maxBytes: 40_000 });
    const cut = all.fleet.isolate([all.old[2]]);
    await all.fleet.wait(5);
    await all.fleet.runtime.settle(meanwhile(all.mapOf(all.old[0]), all.mapOf(all.old[2])));
    cut[Symbol.dispose]();
    await all.fleet.wait(15);
    return all;
  }

  test('has all keys but the deleted ones', async () => {
    const { count } = await partitioned((one, other) =>
      Promise.all([one.delete(KEYS[0]), other.delete(KEYS[1]), other.set('new', 1)]),
    );
    expect(await count()).toBe(58);
  });

  test('has no value whose replacement was evicted', async () => {
    const { old, forAll } = await partitioned(async (_one, other) => {
      for (const key of KEYS) await other.set(key, 2);
      await other.set('large', 'x'.repeat(39_000));
      await other.delete('large');
    });
    expect(await forAll(old[0], (map, key) => map.get(key))).not.toContain(1);
  });
});

test('counters take the same memory after each deploy', async () => {
  const { fleet, forAll } = await filled(2);
  const sizes = new Set();
  for (let deploy = 1; deploy <= 6; deploy++) {
    const old = fleet.living;
    const [next] = await fleet.start(2);
    await fleet.stop(old);
    const counts = await forAll(next, (map, key) => map.increment(key));
    await fleet.wait(0.2);
    expect(new Set(counts.map(({ value }) => value))).toEqual(new Set([1 + deploy]));
    const client = hostOf(next.cluster, 'test').stores.singleton('sharded/keys', () => undefined);
    sizes.add(client.store.usage.bytes);
  }
  expect(sizes.size).toBe(1);
});

test('in a stalled handover, an increment waits for the earlier hits', async () => {
  const { fleet, old, forAll } = await filled(2);
  const stall = new AbortController();
  await startRefusingEntries(fleet, stall.signal);
  await fleet.wait(10);
  fleet.runtime.timers.after(8000, () => stall.abort());
  const counts = await forAll(old[0], (map, key) => map.increment(key));
  expect(new Set(counts.map(({ value }) => value))).toEqual(new Set([2]));
  await fleet.wait(2);
  expect(new Set(await forAll(old[0], (map, key) => map.get(key)))).toEqual(new Set([2]));
});

test('an increment whose answer is lost with its owner counts once', async () => {
  const { fleet, old, mapOf, forAll } = await filled(3);
  fleet.network.setLink(old[1].host, old[0].host, { latencyMs: [500, 500] });
  const counting = Promise.all(KEYS.map((key) => mapOf(old[0]).increment(key)));
  await fleet.wait(0.2);
  old[1].lose();
  await fleet.runtime.settle(counting);
  expect(new Set(await forAll(old[0], (map, key) => map.get(key)))).toEqual(new Set([2]));
});

test.each([
  ['a row', 'row', {}],
  ['a missing row', undefined, {}],
  ['a row that finds no room', 'x'.repeat(50_000), { maxBytes: 40_000 }],
])('fill loads %s once, while members come and go', async (_name, value, options) => {
  const { fleet, old, mapOf } = await filled(3, options);
  const loads: string[] = [];
  const keys = KEYS.slice(0, 12).map((key) => `row ${key}`);
  const fill = (process) =>
    [...keys, ...keys].map((key) =>
      mapOf(process).fill(key, async () => {
        loads.push(key);
        await sleep(fleet.runtime, 4000);
        return value;
      }),
    );
  const early = old.slice(0, 2).flatMap(fill);
  const added = await fleet.start(2);
  await fleet.stop([old[2]]);
  const results = await fleet.runtime.settle(Promise.all([...early, ...added.flatMap(fill)]));
  expect([new Set(results), loads.length]).toEqual([new Set([value]), keys.length]);
});

test('after a partition, a member does not wait for a dial that began during it', async () => {
  const { fleet, old } = await filled(3);
  // Timeouts grow while a link is broken between live members.
  const broken = fleet.network.partition([old[0].host], [old[1].host]);
  await fleet.wait(7);
  const cut = fleet.isolate([old[0]]);
  await fleet.wait(5);
  for (const fault of [broken, cut]) fault[Symbol.dispose]();
  while (old.some(({ cluster }) => cluster.members.length < 3)) await fleet.wait(0.01);
  await fleet.wait(0.7);
  expect(old.flatMap(({ cluster }) => cluster.status().reasons)).toEqual([]);
});
