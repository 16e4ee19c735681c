import { createMemberlist, gossipPresets } from '@ml/gossip';
import { gossipPortOf } from '@ml/gossip/internal';
import { expect, test } from 'vitest';
import { pairsByKey } from '../../src/codecs/full-state.ts';
import { portOf } from '../../src/internal.ts';
import { atOnce, inTurns } from '../../src/store/turns.ts';
import { parseValuesFile } from '../../src/values/file-format.ts';
import { PORT, TestCluster } from '../support/cluster.ts';
import { memoryFile } from '../support/memory-file.ts';

const COUNT = 1500;
const TEXT = 'x'.repeat(300);
const gossip = { gossipNodes: 0, pushPullIntervalMs: 0 };

/** A member with 500 kB each of plain and of ephemeral values. */
async function filled(more = {}) {
  const cluster = new TestCluster();
  const [first] = await cluster.startMany(1, { more });
  for (let n = 0; n < COUNT; n++) {
    await first.kv.values().set(`k${n}`, TEXT);
    await first.kv.ephemeral({ ttlMs: 3_600_000 }).set(`k${n}`, TEXT);
  }
  await first.kv.values().delete('k0');
  return { cluster, first };
}

const sizes = async ({ kv }) => [
  (await kv.values().list()).length,
  (await kv.ephemeral().list()).length,
];

test.each([
  [0, true],
  [112, false],
])('for a member of wire version %i, large values come in parts: %s', async (max, isSplit) => {
  const { cluster, first } = await filled();
  const peer = await createMemberlist({
    name: 'peer',
    config: { ...gossipPresets.dskit, delegateVersions: { min: 0, max, current: 0 } },
    runtime: cluster.runtime.node('peer'),
    transport: cluster.network.transport({ host: '10.1.0.1', port: PORT }),
  });
  await cluster.settle(peer.join([first.ip]));
  await cluster.runtime.runFor(100);
  await cluster.settle(peer.leave());
  const pairs = pairsByKey(
    await cluster.settle(gossipPortOf(peer).pullState(first.kv.memberlist.self)),
  );
  for (const key of ['ml/values', 'ml/ephemeral']) {
    const longest = Math.max(...pairs.get(key).map(({ bytes }) => bytes.length));
    expect(longest < 70_000).toBe(isSplit);
  }
});

test('a newcomer copies all parts, and a leave hands all of them over', async () => {
  const { cluster, first } = await filled({ gossip });
  const [second] = await cluster.startMany(1, { more: { gossip } });
  expect(await sizes(second)).toEqual([COUNT - 1, COUNT]);
  for (let n = 1; n < COUNT; n += 2) await first.kv.values().delete(`k${n}`);
  await first.kv.values().set('new', 1);
  const left = await first.kv.values().list();
  await cluster.settle(first.kv.shutdown());
  expect(await second.kv.values().list()).toEqual(left);
  expect(cluster.log.lines.filter(({ message }) => message.includes('may be lost'))).toEqual([]);
});

test('a repair sends parts in both directions', async () => {
  const { cluster, first } = await filled({ gossip });
  const [second] = await cluster.startMany(1, { more: { gossip } });
  const views = [first, second].map(({ kv }) => kv.values());
  for (let n = 0; n < 2 * COUNT; n++) await views[n % 2].set(`k${n}`, `${n}${TEXT}`);
  await cluster.settle(first.kv.memberlist.reconcile(second.kv.memberlist.self));
  await cluster.runtime.runFor(100);
  expect(await views[0].list()).toHaveLength(2 * COUNT);
  expect(await views[1].list()).toEqual(await views[0].list());
});

test('a full state has the writes that were made while its parts were encoded', async () => {
  const { cluster, first } = await filled({ gossip });
  const { states } = portOf(first.kv).store;
  const large = atOnce(states.encodeLarge());
  await first.kv.values().set('k1', 'late');
  await first.kv.values().delete('k2');
  const { kv } = await cluster.start();
  portOf(kv).delegate.mergeRemoteState(states.full([], large), false, {
    host: first.ip,
    port: PORT,
  });
  expect(await kv.values().list()).toEqual(await first.kv.values().list());
});

test('a member without room for a part does not pass the replaced values on as deleted', async () => {
  const { cluster, first } = await filled({ gossip });
  const [behind] = await cluster.startMany(1, { more: { gossip } });
  const capacity = { bytes: 1_300_000, keys: 10 };
  const [full] = await cluster.startMany(1, { more: { gossip, maxBytes: 1_300_000, capacity } });
  expect(await sizes(full)).toEqual([COUNT - 1, COUNT]);
  for (let n = 1; n < COUNT; n++) await first.kv.values().set(`k${n}`, TEXT.repeat(3));
  for (const [from, to] of [
    [first, full],
    [full, behind],
  ]) {
    await cluster.settle(gossipPortOf(to.kv.memberlist).pullState(from.kv.memberlist.self));
    await cluster.runtime.runFor(100);
  }
  await expect(full.kv.values().list()).rejects.toHaveProperty('code', 'ML_KV_INCOMPLETE');
  expect(await sizes(behind)).toEqual([COUNT - 1, COUNT]);
});

test('an observer keeps all parts through its audits', async () => {
  const { cluster } = await filled();
  const observer = cluster.prepare({ config: { join: ['10.0.0.1'] } });
  portOf(observer.kv).observe();
  await cluster.settle(observer.kv.start());
  await cluster.runtime.runFor(70_000);
  expect(await sizes(observer)).toEqual([COUNT - 1, COUNT]);
  expect(cluster.log.lines.filter(({ message }) => message.includes('dropped items'))).toEqual([]);
});

test('a file in parts opens whole, and is damaged if it is cut anywhere', async () => {
  const valuesFile = memoryFile();
  const { cluster, first } = await filled({ valuesFile });
  await cluster.settle(first.kv.close());
  const text = await valuesFile.read(Number.POSITIVE_INFINITY);
  const lines = text.split('\n');
  expect(lines.length).toBeGreaterThan(8);
  for (const cut of [`${lines.slice(0, -2).join('\n')}\n`, text.slice(0, -20)])
    expect(() => parseValuesFile(cut, { path: 'f' })).toThrow('is damaged');
  const edited = parseValuesFile(text.replaceAll('\n', ' \r\n'), { path: 'f' });
  expect(edited.values.entries()).toHaveLength(COUNT - 1);
  const { kv } = await cluster.start({ more: { valuesFile } });
  expect(await kv.values().list()).toHaveLength(COUNT - 1);
  await kv.values().setDefault('k0', 1);
  expect(await kv.values().get('k0')).toBeUndefined();
});

test('work that takes long lets the event loop turn', async () => {
  let [now, turns] = [0, 0];
  const after = (_ms, run) => {
    turns += 1;
    queueMicrotask(run);
  };
  function* work(steps: number) {
    for (let left = steps; left > 0; left--) {
      now += 5;
      yield;
    }
    return 'done';
  }
  const runtime = { clock: { now: () => now }, timers: { after } };
  expect(inTurns(runtime, work(1))).toBe('done');
  expect([await inTurns(runtime, work(20)), turns]).toEqual(['done', 10]);
});

test.each([3, 150, 400, 3000])(
  'a listing is right after %i changes since the last',
  async (count) => {
    const { first } = await filled();
    const values = first.kv.values();
    const keys = new Set((await values.list()).map(({ key }) => key));
    for (let n = 0; n < count; n++) {
      const key = `k${(n * 7919) % 2500}`;
      if (keys.delete(key)) await values.delete(key);
      else await values.set(key, keys.add(key).size);
    }
    expect((await values.list()).map(({ key }) => key)).toEqual(
      [...keys].sort((a, b) => (a < b ? -1 : 1)),
    );
  },
);

test('encoded parts are reused only while little has changed, and nothing has vanished', async () => {
  const { cluster, first } = await filled({ gossip });
  await first.kv.ephemeral({ ttlMs: 1000 }).set('brief', 1);
  const { states } = portOf(first.kv).store;
  const earlier = atOnce(states.encodeLarge());
  const reused = () =>
    [...atOnce(states.encodeLarge(earlier))]
      .filter(([key, encoded]) => encoded === earlier.get(key))
      .map(([key]) => key);
  await first.kv.values().delete('k1');
  expect(reused()).toEqual(['ml/values', 'ml/ephemeral']);
  await cluster.runtime.runFor(2000);
  expect(reused()).toEqual(['ml/values']);
  for (let n = 0; n < 300; n++) await first.kv.values().set(`k${n}`, `${TEXT}.`);
  expect(reused()).toEqual([]);
});

test('many ephemeral values are renewed a few thousand at a time, and none lapses', async () => {
  const cluster = new TestCluster();
  const [{ kv }] = await cluster.startMany(1);
  for (let n = 0; n < 5000; n++) await kv.ephemeral().set(`k${n}`, n);
  const { store } = portOf(kv);
  let [last, most] = [store.get('ml/ephemeral').value, 0];
  store.writes.addKey('ml/ephemeral', {
    changed: (key) => {
      most = Math.max(most, store.get(key).value.keysChangedSince(last).size);
      last = store.get(key).value;
    },
  });
  await cluster.runtime.runFor(1_000_000);
  expect([most, (await kv.ephemeral().list()).length]).toEqual([2000, 5000]);
});

test('a default survives the return of the deleted value that its key had before', async () => {
  const more = { tombstoneHorizon: { of: (_value, nowUnixMs) => nowUnixMs } };
  const { cluster, first } = await filled(more);
  const away = { more: { ...more, valuesFile: memoryFile() } };
  const [second] = await cluster.startMany(1, away);
  await cluster.settle(second.kv.shutdown());
  const values = first.kv.values();
  await values.delete('k1');
  await cluster.runtime.runFor(400_000);
  // A write drops the expired tombstone.
  await values.set('other', 1);
  await values.setDefault('k1', 'default');
  await cluster.runtime.runFor(5000);
  const [back] = await cluster.startMany(1, away);
  expect(await back.kv.values().get('k1')).toBe('default');
  await cluster.runtime.runFor(60_000);
  expect([await values.get('k1'), await back.kv.values().get('k1')]).toEqual([
    'default',
    'default',
  ]);
});
