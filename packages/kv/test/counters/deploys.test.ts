import { afterEach, beforeEach, expect, test } from 'vitest';
import { counterCodec } from '../../src/index.ts';
import { PORT, TestCluster } from '../support/cluster.ts';

let cluster: TestCluster;
let running = [];
let added = 0;
beforeEach(() => {
  [cluster, running, added] = [new TestCluster(), [], 0];
});
afterEach(() => cluster.close());

/** Starts a replica that counts as soon as its start has resolved. */
async function start() {
  const node = await cluster.start({ config: { join: running.map(({ ip }) => `${ip}:${PORT}`) } });
  await node.kv.counter('starts').add();
  added += 1;
  running.push(node);
  await cluster.runtime.runFor(1000);
}
const stop = (count) =>
  cluster.settle(Promise.all(running.splice(0, count).map(({ kv }) => kv.shutdown())));
const times = async (count, step) => {
  for (let n = 0; n < count; n++) await step();
};

const deploys = {
  'one by one, the new replica first': () => times(3, () => start().then(() => stop(1))),
  'one by one, the old replica first': () => times(3, () => stop(1).then(start)),
  'two at a time': () => times(2, () => stop(2).then(() => times(2, start))),
  'all at once': () => times(3, start).then(() => stop(3)),
};

test.each(Object.keys(deploys))('deploys of three replicas, %s, add no shares', async (kind) => {
  const counter = () => running[0].kv.client(counterCodec).get('starts');
  await times(3, start);
  await times(2, deploys[kind]);
  const early = (await counter()).shares.size;
  await times(8, deploys[kind]);
  const { shares, total } = await counter();
  expect([shares.size, total]).toEqual([early, added]);
});

test("a share's new writer goes on from amounts that gossip has not brought it", async () => {
  const gossip = { gossipIntervalMs: 0, newsAtOnce: true };
  const [leaver, heir] = await cluster.startMany(2, { more: { gossip } });
  await leaver.kv.counter('late').add(1);
  await cluster.runtime.runFor(65_000);
  await leaver.kv.counter('late').add(100);
  const leaving = leaver.kv.shutdown();
  await cluster.runtime.runFor(50);
  expect(await heir.kv.counter('late').value()).toBe(1);
  await heir.kv.counter('late').add(1);
  await cluster.settle(leaving);
  const { shares, total } = await heir.kv.client(counterCodec).get('late');
  expect([shares.size, total]).toEqual([1, 102]);
});
