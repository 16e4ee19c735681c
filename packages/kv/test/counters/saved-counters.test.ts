import { afterEach, beforeEach, expect, test } from 'vitest';
import { counterCodec } from '../../src/index.ts';
import { PORT, TestCluster } from '../support/cluster.ts';
import { memoryFile } from '../support/memory-file.ts';

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.close());

const IPS = ['10.0.0.1', '10.0.0.2'];
const config = { join: IPS.map((ip) => `${ip}:${PORT}`) };

/** Starts a member for each file, in this order of their indexes. */
async function startAll(files, order = [0, 1]) {
  const stores = [];
  for (const at of order)
    stores[at] = (await cluster.start({ config, more: { valuesFile: files[at] } }, IPS[at])).kv;
  await cluster.settle(Promise.all(stores.map((kv) => kv.ready())));
  return stores;
}
const stop = (...stores) => cluster.settle(Promise.all(stores.map((kv) => kv.shutdown())));
const totals = (stores) => Promise.all(stores.map((kv) => kv.counter('visits').value()));

test('a counter survives a stop of all members, and no share counts twice', async () => {
  const files = [memoryFile(), memoryFile()];
  for (const expected of [5, 10, 15]) {
    const stores = await startAll(files);
    await stores[0].counter('visits').add(2);
    await stores[1].counter('visits').add(3);
    await cluster.runtime.runFor(2000);
    expect(await totals(stores)).toEqual([expected, expected]);
    await stop(...stores);
  }
});

test.each([[[0, 1]], [[1, 0]]])(
  "a deleted counter does not return with another member's old file (order %j)",
  async (order) => {
    const files = [memoryFile(), memoryFile()];
    const [a, b] = await startAll(files);
    await a.counter('visits').add(500);
    await cluster.runtime.runFor(2000);
    await stop(b);
    await a.client(counterCodec).delete('visits');
    await cluster.runtime.runFor(600_000);
    await stop(a);
    const stores = await startAll(files, order);
    expect(await totals(stores)).toEqual([0, 0]);
    await stores[1].counter('visits').add(1);
    await cluster.runtime.runFor(2000);
    expect(await totals(stores)).toEqual([1, 1]);
  },
);
