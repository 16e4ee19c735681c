import { afterEach, beforeEach, expect, test } from 'vitest';
import { CounterShares, counterCodec } from '../../src/codecs/counter.ts';
import { portOf } from '../../src/internal.ts';
import { utf8 } from '../support/bytes.ts';
import { PORT, TestCluster } from '../support/cluster.ts';
import { memoryFile } from '../support/memory-file.ts';
import { RawPeer } from '../support/raw-peer.ts';

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.close());

const run = (ms) => cluster.runtime.runFor(ms);
const start = async (more = {}) => {
  const join = cluster.nodes.filter(({ kv }) => kv.state.type === 'running').map(({ ip }) => ip);
  return await cluster.start({ config: { join: join.map((ip) => `${ip}:${PORT}`) }, more });
};
const totals = (...nodes) => Promise.all(nodes.map(({ kv }) => kv.counter('quota').value()));
const ways = {
  'delete()': (kv) => kv.counter('quota').delete(),
  'a client': (kv) => kv.client(counterCodec).delete('quota'),
};

test('delete() frees the key everywhere, and the counter can be used again at once', async () => {
  const [a, b] = [await start(), await start()];
  for (const { kv } of [a, b]) await kv.counter('quota').add(5);
  await run(1000);
  const watch = b.kv.counter('quota').watch();
  expect((await watch.next()).value).toBe(10);
  expect([await a.kv.counter('quota').delete(), await a.kv.counter('quota').delete()]).toEqual([
    true,
    false,
  ]);
  expect((await cluster.settle(watch.next())).value).toBe(0);
  expect([portOf(a.kv).keysOf(counterCodec), portOf(b.kv).keysOf(counterCodec)]).toEqual([[], []]);
  for (const { kv } of [a, b]) await kv.counter('quota').add(1);
  await run(1000);
  expect(await totals(a, b)).toEqual([2, 2]);
});

test('what a cut-off member adds and subtracts after a delete counts exactly', async () => {
  const [a, b] = [await start(), await start()];
  for (const amount of [100, -98]) await b.kv.counter('quota').add(amount);
  await run(1000);
  const cut = cluster.network.partition([a.ip], [b.ip]);
  await a.kv.counter('quota').delete();
  for (const amount of [5, -8]) await b.kv.counter('quota').add(amount);
  await run(120_000);
  cut[Symbol.dispose]();
  await run(60_000);
  expect(await totals(a, b, await start())).toEqual([-3, -3, -3]);
  await b.kv.counter('quota').delete();
  await run(1000);
  expect([await totals(a, b), portOf(a.kv).keysOf(counterCodec)]).toEqual([[0, 0], []]);
});

test.each(Object.keys(ways))(
  'a newcomer learns of a reset by %s, and an old file does not undo it',
  async (way) => {
    const valuesFile = memoryFile();
    const [a, old] = [await start(), await start({ valuesFile })];
    await old.kv.counter('quota').add(500, { durable: true });
    await cluster.settle(old.kv.shutdown());
    await ways[way](a.kv);
    await run(120_000);
    const heir = await start();
    await cluster.settle(a.kv.shutdown());
    await heir.kv.counter('quota').add(7);
    const back = await start({ valuesFile });
    await run(5000);
    expect(await totals(heir, back)).toEqual([7, 7]);
  },
);

test('a reset outlasts more deletes than a store keeps amounts for, also for the shares of 0.11.0', async () => {
  const valuesFile = memoryFile();
  const old = await start({ valuesFile });
  await old.kv.counter('quota').add(500);
  const value = utf8('{"pod-1-0a1b2c3d-1700000000000":[9,0]}');
  await (await RawPeer.create(cluster)).push(old, { key: 'quota', codec: 'counter', value });
  const a = await start();
  await cluster.settle(old.kv.shutdown());
  expect([await totals(a), await a.kv.counter('quota').delete()]).toEqual([[509], true]);
  for (let n = 0; n < 6000; n++) {
    const counter = a.kv.counter(`${n}`.padEnd(200));
    await counter.add();
    await counter.delete();
  }
  await run(6 * 60_000);
  expect(portOf(a.kv).entry('ml/counter-resets').value.mergeContent().length).toBeLessThan(4500);
  const back = await start({ valuesFile });
  await run(5000);
  expect(await totals(a, back)).toEqual([0, 0]);
});

test('a share that a member of 0.11.0 has cancelled is not subtracted again', async () => {
  const node = await start();
  const push = async (json) =>
    (await RawPeer.create(cluster, cluster.nextIp())).push(node, {
      key: 'quota',
      codec: 'counter',
      value: utf8(json),
    });
  await push('{"old-1":[10,0]}');
  await ways['a client'](node.kv);
  await run(120_000);
  await push('{"old-1":[12,10]}');
  expect(await totals(node)).toEqual([2]);
});

test('a backup restores a counter once, whether it was deleted or its old file returns', async () => {
  const { kv } = await start();
  const counter = kv.counter('quota');
  const backup = new CounterShares().add('gone.1', 40);
  for (const step of ['empty', 'again', 'deleted']) {
    if (step === 'deleted') await counter.delete();
    await counter.restore(40, backup);
    const value = counterCodec.encode(backup);
    await (await RawPeer.create(cluster, cluster.nextIp())).push(cluster.nodes[0], {
      key: 'quota',
      codec: 'counter',
      value,
    });
    expect(await counter.value(), step).toBe(40);
  }
});

test('a counter cannot take a key of the store itself, or one that is no string', async () => {
  const { kv } = await start();
  for (const key of ['ml/values', 'ml/ephemeral', 'ml/counter-resets'])
    expect(() => kv.counter(key)).toThrow('belongs to the store itself');
  expect(() => kv.counter(42)).toThrow('use a string');
});

test("values.delete() refuses a counter's key, and a durable add() a member without a file", async () => {
  const { kv } = await start();
  await kv.counter('quota').add(1);
  await expect(kv.values().delete('quota')).rejects.toThrow('counter(key).delete()');
  await expect(kv.counter('quota').add(1, { durable: true })).rejects.toThrow(
    'needs a values file',
  );
  expect(await kv.counter('quota').value()).toBe(1);
});

test.each([false, true])(
  'a leave succeeds although a peer has just deleted a counter (used again: %s)',
  async (isUsedAgain) => {
    const [a, b] = [await start(), await start()];
    await a.kv.counter('quota').add(5);
    await run(5000);
    // The delete's gossip is lost, so the leaving member hears of it only in its final push.
    const cut = cluster.network.partition([a.ip], [b.ip]);
    await a.kv.counter('quota').delete();
    if (isUsedAgain) await a.kv.counter('quota').add(1);
    await run(2000);
    cut[Symbol.dispose]();
    expect(await totals(b)).toEqual([5]);
    await cluster.settle(b.kv.leave({ strict: true }));
    expect(await totals(a)).toEqual([Number(isUsedAgain)]);
  },
);
