import { afterEach, beforeEach, expect, test } from 'vitest';
import { CounterShares, counterCodec } from '../../src/codecs/counter.ts';
import { portOf } from '../../src/internal.ts';
import { TestCluster } from '../support/cluster.ts';
import { memoryFile } from '../support/memory-file.ts';

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.close());

const run = (ms) => cluster.runtime.runFor(ms);
const range = (length) => Array.from({ length }, (_, at) => at);
/** Long keys reach the limits, which count bytes, with fewer counters. */
const keysOf = (count) => range(count).map((at) => `usage/${at}`.padEnd(1000, '.'));
const sumAt = async ({ kv }) => (await kv.counters()).reduce((sum, { total }) => sum + total, 0);
const resetsAt = ({ kv }) => portOf(kv).entry('ml/counter-resets').value.mergeContent().length;
const refusalOf = (call) =>
  call.then(() => undefined).catch(({ code, message }) => `${code}: ${message}`);

/** Gives a counter the shares that crashes of its writers would have left. */
const abandon = ({ kv }, key, count) =>
  kv.client(counterCodec).cas(key, () => {
    const shares = range(count).map((life) => [
      `life${life}.${Number.parseInt(key.slice(6), 10) + 1}`,
      { added: 1, taken: 0 },
    ]);
    return new CounterShares(new Map(shares));
  });

test.each([0, 86_400_000, -86_400_000])(
  'additions that cross a delete of all counters count, if the deleting clock is off by %i ms',
  async (skewMs) => {
    const nodes = await cluster.startMany(3);
    const [biller, ...writers] = nodes;
    const keys = keysOf(1000);
    for (const { kv } of nodes) for (const key of keys) await kv.counter(key).add(1);
    await run(35_000);
    biller.virtual.setSkewMs(skewMs);
    const cut = cluster.network.partition(
      [biller.ip],
      writers.map(({ ip }) => ip),
    );
    for (const key of keys) await biller.kv.counter(key).delete();
    await run(200_000);
    for (const { kv } of writers) for (const key of keys) await kv.counter(key).add(2);
    cut[Symbol.dispose]();
    await run(70_000);
    expect(await Promise.all(nodes.map(sumAt))).toEqual([4000, 4000, 4000]);
    await run(420_000);
    expect(await Promise.all(nodes.map(sumAt))).toEqual([4000, 4000, 4000]);
    for (const node of nodes) expect(resetsAt(node)).toBeLessThan(1000);
  },
);

test.each([
  { ofDeleter: -600_000, ofRestarted: 0 },
  { ofDeleter: 0, ofRestarted: 600_000 },
])('they also count if a member restarts from its file, with clocks off by %j', async (skewsMs) => {
  const [biller, writer] = await cluster.startMany(2);
  const withFile = { more: { valuesFile: memoryFile(), join: [biller.ip] } };
  const old = await cluster.start(withFile);
  const keys = keysOf(700);
  for (const { kv } of [biller, writer]) for (const key of keys) await kv.counter(key).add(1);
  await run(5000);
  biller.virtual.setSkewMs(skewsMs.ofDeleter);
  const cut = cluster.network.partition([biller.ip, old.ip], [writer.ip]);
  for (const key of keys) await biller.kv.counter(key).delete();
  for (const key of keys) await writer.kv.counter(key).add(2);
  await run(5000);
  await cluster.settle(old.kv.shutdown());
  const restarted = cluster.prepare(withFile, old.ip);
  restarted.virtual.setSkewMs(skewsMs.ofRestarted);
  await cluster.settle(restarted.kv.start());
  cut[Symbol.dispose]();
  await run(70_000);
  expect(await Promise.all([biller, writer, restarted].map(sumAt))).toEqual([1400, 1400, 1400]);
});

/** Deletes so many other shares that the amounts of earlier deletes are forgotten. */
async function forgetAmounts(member) {
  await run(1000);
  for (const key of keysOf(20)) {
    await abandon(member, key, 100);
    await member.kv.counter(key).delete();
  }
  await run(420_000);
}

test.each([
  ['counter', ({ kv }) => kv.counter('usage').delete()],
  ['client', ({ kv }) => kv.client(counterCodec).delete('usage')],
])(
  'an old file does not bring back an addition that has crossed one delete, but not the next by a %s',
  async (_by, deleteAt) => {
    const [biller, writer] = await cluster.startMany(2);
    const withFile = { more: { valuesFile: memoryFile(), join: [biller.ip] } };
    const old = await cluster.start(withFile);
    await writer.kv.counter('usage').add(1);
    await run(1000);
    await biller.kv.counter('usage').delete();
    await writer.kv.counter('usage').add(16);
    await run(5000);
    expect(await sumAt(old)).toBe(16);
    await cluster.settle(old.kv.shutdown());
    await deleteAt(biller);
    await run(120_000);
    await forgetAmounts(biller);
    const restarted = await cluster.start(withFile);
    await run(5000);
    expect(await Promise.all([biller, writer, restarted].map(sumAt))).toEqual([0, 0, 0]);
  },
);

/** Writes shares as another process would have, from `[added, taken]` by name. */
async function putShares({ kv }, amounts) {
  const shares = Object.entries(amounts).map(([name, [added, taken]]) => [name, { added, taken }]);
  await kv.client(counterCodec).cas('usage', () => new CounterShares(new Map(shares)));
  await run(5000);
}

test('an old file does not bring back a share of 0.11.0 that has crossed one delete, but not the next', async () => {
  const [biller, writer] = await cluster.startMany(2);
  const withFile = { more: { valuesFile: memoryFile(), join: [biller.ip] } };
  const old = await cluster.start(withFile);
  await putShares(writer, { 'web-1-1700000000000': [5, 2] });
  await biller.kv.counter('usage').delete();
  await putShares(writer, { 'web-1-1700000000000': [21, 2] });
  expect(await sumAt(old)).toBe(16);
  await cluster.settle(old.kv.shutdown());
  await biller.kv.counter('usage').delete();
  await run(120_000);
  await forgetAmounts(biller);
  const restarted = await cluster.start(withFile);
  await run(5000);
  expect(await Promise.all([biller, writer, restarted].map(sumAt))).toEqual([0, 0, 0]);
});

test('an old file does not bring back a share whose offset has since cancelled it', async () => {
  const [biller, writer] = await cluster.startMany(2);
  const withFile = { more: { valuesFile: memoryFile(), join: [biller.ip] } };
  const old = await cluster.start(withFile);
  await putShares(writer, { 'web.1': [5, 0], '~web.1': [0, 3] });
  expect(await sumAt(old)).toBe(2);
  await cluster.settle(old.kv.shutdown());
  await putShares(writer, { 'web.1': [5, 0], '~web.1': [0, 5] });
  await writer.kv.counter('usage').add(1);
  await writer.kv.counter('usage').delete();
  await run(120_000);
  await forgetAmounts(biller);
  const restarted = await cluster.start(withFile);
  await run(5000);
  expect(await Promise.all([biller, writer, restarted].map(sumAt))).toEqual([0, 0, 0]);
});

test('an addition stays after it has crossed the delete of a share that its offset had cancelled', async () => {
  const [biller, writer] = await cluster.startMany(2);
  await writer.kv.counter('usage').add(1);
  await putShares(writer, { 'web.1': [5, 0], '~web.1': [0, 5] });
  await biller.kv.counter('usage').delete();
  await putShares(writer, { 'web.1': [21, 0] });
  await forgetAmounts(biller);
  const newcomer = await cluster.start({ more: { join: [biller.ip] } });
  await run(65_000);
  expect(await Promise.all([biller, writer, newcomer].map(sumAt))).toEqual([16, 16, 16]);
});

test.each([
  { name: 'web-1-1700000000000', deletes: 1 },
  { name: 'web-1-1700000000000', deletes: 2 },
  { name: 'web.1', deletes: 2 },
])(
  'an addition to $name stays after it has crossed $deletes deletes',
  async ({ name, deletes }) => {
    const [biller, writer] = await cluster.startMany(2);
    const grow = (added) => putShares(writer, { [name]: [added, 0] });
    await grow(1);
    for (const at of range(deletes)) {
      await biller.kv.counter('usage').delete();
      await grow(17 + 16 * at);
    }
    await forgetAmounts(biller);
    const newcomer = await cluster.start({ more: { join: [biller.ip] } });
    await run(65_000);
    expect(await Promise.all([biller, writer, newcomer].map(sumAt))).toEqual([16, 16, 16]);
  },
);

test('additions that cross deletes take no room from the record of writers', async () => {
  const [biller, writer] = await cluster.startMany(2);
  for (const round of range(3)) {
    for (const at of range(50)) await writer.kv.counter(`usage/${at}`).add(1 + at + 100 * round);
    await run(1000);
    for (const at of range(50)) await biller.kv.counter(`usage/${at}`).delete();
    for (const at of range(50)) await writer.kv.counter(`usage/${at}`).add(1);
    await run(2000);
  }
  await forgetAmounts(biller);
  const [[, ...writers]] = portOf(biller.kv).entry('ml/counter-resets').value.dead.toJson();
  expect(writers.filter(([name]) => !name.startsWith('life'))).toHaveLength(1);
});

test('a burst of deletes reaches the other members within a second', async () => {
  const [a, b] = await cluster.startMany(2);
  for (const at of range(6000)) await a.kv.counter(`${at}`).add(1);
  await run(65_000);
  expect(await sumAt(b)).toBe(6000);
  for (const at of range(6000)) await a.kv.counter(`${at}`).delete();
  await run(1000);
  expect(await b.kv.counters()).toEqual([]);
});

test('at the limit of shares, a new one is refused, and every total survives the cure', async () => {
  const [node] = await cluster.startMany(1);
  const keys = keysOf(100);
  for (const key of keys) await abandon(node, key, 99);
  expect(await refusalOf(node.kv.counter(keys[0]).add(1))).toMatch(
    /^ML_KV_STORE_FULL.*add the total again/,
  );
  for (const { key, total } of await node.kv.counters()) {
    await node.kv.counter(key).delete();
    await node.kv.counter(key).add(total);
  }
  await node.kv.counter(keys[0]).add(1);
  expect(await sumAt(node)).toBe(100 * 99 + 1);
});

test('beyond the limit of recent deletes, a delete is refused until they have aged', async () => {
  const [node] = await cluster.startMany(1);
  const keys = keysOf(130);
  for (const key of keys) await abandon(node, key, 100);
  const refusals = [];
  for (const key of keys) refusals.push(await refusalOf(node.kv.counter(key).delete()));
  const refused = refusals.filter(Boolean);
  expect(refused[0]).toMatch(/^ML_KV_STORE_FULL.*try again in six minutes/);
  expect(await sumAt(node)).toBe(100 * refused.length);
  await run(360_000);
  for (const key of keys) await node.kv.counter(key).delete();
  expect(await sumAt(node)).toBe(0);
});

test('a script that runs for seconds forgets the amounts of old deletes too', async () => {
  const valuesFile = memoryFile();
  for (const life of range(3)) {
    const node = await cluster.start({ more: { valuesFile } });
    const keys = keysOf(20).map((key) => `${key}${life}`);
    if (life > 0) expect(resetsAt(node)).toBeLessThan(1100);
    for (const key of keys) await abandon(node, key.replace('/', `/${life + 1}0`), 100);
    for (const { key } of await node.kv.counters()) await node.kv.counter(key).delete();
    await cluster.settle(node.kv.shutdown());
    await run(600_000);
  }
});
