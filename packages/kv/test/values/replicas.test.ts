import { expect, test } from 'vitest';
import { PORT, TestCluster } from '../support/cluster.ts';

const WAIT = { waitForReplicas: true };
/** Without gossip and push/pulls, a write can arrive only by its own exchange. */
const gossip = { gossipNodes: 0, pushPullIntervalMs: 0 };

async function started(count: number, more = {}) {
  const cluster = new TestCluster();
  const join = Array.from({ length: count }, (_, at) => `10.0.0.${at + 1}:${PORT}`);
  const nodes = await cluster.startMany(count, { config: { join }, more });
  await cluster.runtime.runFor(15_000);
  return { cluster, nodes };
}

test.each([
  ['plain', (kv) => kv.values()],
  ['ephemeral', (kv) => kv.ephemeral({ ttlMs: 60_000 })],
])('every member has a write of a %s value when it resolves', async (_, viewOf) => {
  const { cluster, nodes } = await started(4, { gossip });
  const views = nodes.map(({ kv }) => viewOf(kv));
  const seen = (key) => Promise.all(views.map((view) => view.get(key)));
  await cluster.settle(views[0].set('k', 1, WAIT));
  expect(await seen('k')).toEqual([1, 1, 1, 1]);
  await cluster.settle(views[1].setDefault('d', 2, WAIT));
  expect(await seen('d')).toEqual([2, 2, 2, 2]);
  expect(await cluster.settle(views[2].delete('k', WAIT))).toBe(true);
  expect(await seen('k')).toEqual(Array(4).fill(undefined));
});

test('overlapping writes share exchanges, whose size does not depend on the store', async () => {
  const { cluster, nodes } = await started(3, { gossip: { ...gossip, compression: false } });
  const values = nodes[0].kv.values();
  const bytesOf = async (count, prefix) => {
    const before = cluster.network.totalTraffic().streamBytes;
    const writes = Array.from({ length: count }, (_, n) => values.set(`${prefix}${n}`, n, WAIT));
    await cluster.settle(Promise.all(writes));
    return cluster.network.totalTraffic().streamBytes - before;
  };
  const one = await bytesOf(1, 'a');
  expect(await bytesOf(2000, 'b')).toBeLessThan((2000 * one) / 2);
  expect(await bytesOf(1, 'c')).toBeLessThan(one + 50);
  expect(await nodes[2].kv.values().list()).toHaveLength(2002);
});

test('a write that loses against a later one is confirmed', async () => {
  const { cluster, nodes } = await started(2, { gossip });
  const [a, b] = nodes.map(({ kv }) => kv.values());
  await b.set('k', 'real');
  await cluster.settle(a.setDefault('k', 'default', WAIT));
  expect([await a.get('k'), await b.get('k')]).toEqual(['real', 'real']);
});

test('a member that is cut off is named after the timeout, and the write stands', async () => {
  const { cluster, nodes } = await started(3);
  const values = nodes[0].kv.values();
  cluster.network.partition([nodes[0].ip, nodes[1].ip], [nodes[2].ip]);
  const write = cluster.settle(values.set('k', 1, { ...WAIT, timeoutMs: 3000 }));
  await expect(write).rejects.toMatchObject({
    code: 'ML_TIMEOUT',
    message: expect.stringContaining(`to ${nodes[2].kv.name} did not finish within 3000 ms`),
  });
  expect(await nodes[1].kv.values().get('k')).toBe(1);
  await cluster.settle(values.set('k', 2, { ...WAIT, timeoutMs: 0 }));
  expect(nodes[0].kv.memberlist.member(nodes[2].kv.name)?.state).toBe('dead');
});

test('a write waits through a short partition', async () => {
  const { cluster, nodes } = await started(2, { gossip });
  const cut = cluster.network.partition([nodes[0].ip], [nodes[1].ip]);
  const write = nodes[0].kv.values().set('k', 1, WAIT);
  await cluster.runtime.runFor(3000);
  cut[Symbol.dispose]();
  await cluster.settle(write);
  expect(await nodes[1].kv.values().get('k')).toBe(1);
});

test('neither a stopped process nor a member without values is waited for', async () => {
  const { cluster, nodes } = await started(3);
  await cluster.startMany(1, { more: { refusesValues: true } });
  await cluster.settle(nodes[2].kv.close());
  const startedAt = cluster.runtime.clock.now();
  await cluster.settle(nodes[0].kv.values().set('k', 1, WAIT));
  expect(cluster.runtime.clock.now() - startedAt).toBeLessThan(100);
});

test('a member without room does not confirm', async () => {
  const { cluster, nodes } = await started(1);
  await cluster.startMany(1, { more: { maxBytes: 1000, capacity: { bytes: 1000, keys: 10 } } });
  const write = nodes[0].kv.values().set('k', 'x'.repeat(2000), WAIT);
  await expect(cluster.settle(write)).rejects.toHaveProperty('code', 'ML_TIMEOUT');
});

test('an abort or a close ends the wait', async () => {
  const { cluster, nodes } = await started(2);
  const values = nodes[0].kv.values();
  cluster.network.partition([nodes[0].ip], [nodes[1].ip]);
  const abort = new AbortController();
  const writes = [values.set('a', 1, { ...WAIT, signal: abort.signal }), values.set('b', 1, WAIT)];
  const codes = Promise.all(writes.map((write) => write.catch(({ code }) => code)));
  await cluster.runtime.runFor(500);
  abort.abort();
  await cluster.settle(nodes[0].kv.close());
  expect(await cluster.settle(codes)).toEqual(['ML_ABORTED', 'ML_KV_CLOSED']);
});

test('options that would have no effect are refused before the write', async () => {
  const { nodes } = await started(1, { syncMessages: false });
  const values = nodes[0].kv.values();
  await expect(values.set('k', 1, { timeoutMs: 5 })).rejects.toThrow('needs waitForReplicas');
  await expect(values.set('k', 1, WAIT)).rejects.toThrow('needs sync messages');
  await expect(nodes[0].kv.counter('c').add(1, WAIT)).rejects.toThrow('waitForReplicas');
  expect(await values.list()).toEqual([]);
});

test('a member that has just joined at another seed has the write too', async () => {
  const cluster = new TestCluster();
  const [, writer] = await cluster.startMany(2);
  for (let round = 0; round < 5; round++) {
    await cluster.runtime.runFor(1000);
    const [{ kv }] = await cluster.startMany(1);
    await cluster.settle(writer.kv.values().set('k', round, WAIT));
    expect(await kv.values().get('k')).toBe(round);
  }
});

test('the wait ends when a silent member is declared dead, even in the middle of an exchange', async () => {
  const { cluster, nodes } = await started(3, { gossip: { streamTimeoutMs: 300_000 } });
  const [writer, , silent] = nodes;
  cluster.network.partition([nodes[0].ip, nodes[1].ip], [silent.ip]);
  const { memberlist } = writer.kv;
  while (memberlist.member(silent.kv.name)?.state !== 'suspect') await cluster.runtime.runFor(100);
  const writes = [];
  while (memberlist.member(silent.kv.name)?.state === 'suspect') {
    const write = writer.kv.values().set('k', 1, { ...WAIT, timeoutMs: 500 });
    writes.push(write.catch(({ message }) => message));
    await cluster.runtime.runFor(200);
  }
  expect(await cluster.settle(writes.at(-1))).toBeUndefined();
});

test('a default that is written before the join waits for the members that the join finds', async () => {
  const { cluster, nodes } = await started(1);
  const partition = cluster.network.partition(['10.0.0.1'], ['10.0.0.2']);
  const late = await cluster.start({ config: { join: [`10.0.0.1:${PORT}`] } });
  cluster.runtime.timers.after(3000, () => partition[Symbol.dispose]());
  await cluster.settle(late.kv.values().setDefault('k', 1, WAIT));
  expect(await nodes[0].kv.values().get('k')).toBe(1);
});
