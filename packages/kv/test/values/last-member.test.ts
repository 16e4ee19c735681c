import { expect, test } from 'vitest';
import { PORT, put, TestCluster } from '../support/cluster.ts';
import { memoryFile } from '../support/memory-file.ts';

const set = (_cluster, { kv }) => kv.values().set('k', 1);

test.each([
  ['saved values', false, set, memoryFile()],
  [
    'only deleted values',
    false,
    (cluster, node) => set(cluster, node).then(() => node.kv.values().delete('k')),
  ],
  ['values without a file', true, set],
  [
    'a key that its file lacks',
    true,
    (cluster, node) => put(cluster, node, 'map', 'k', 1),
    memoryFile(),
  ],
])(
  'a first member that has never reached its other seed stops with %s, and warns: %s',
  async (_, warns, write, valuesFile) => {
    const cluster = new TestCluster();
    const node = await cluster.start({
      config: { join: [`10.0.0.1:${PORT}`, `10.0.0.9:${PORT}`] },
      more: { valuesFile },
    });
    await cluster.settle(write(cluster, node));
    await cluster.settle(node.kv.shutdown());
    expect(cluster.log.lines.some(({ message }) => message.includes('may be lost'))).toBe(warns);
    await expect(node.kv.leave({ strict: true })).rejects.toHaveProperty('mayLoseData', warns);
  },
);

test.each([
  [0, true],
  [3, false],
])('beside %i silent peers, a leaver says that the values are lost: %s', async (count, isLost) => {
  const cluster = new TestCluster();
  const [leaver, ...peers] = await cluster.startMany(1 + count);
  await cluster.settle(set(cluster, leaver));
  await cluster.runtime.runFor(5000);
  for (const { ip } of peers) cluster.network.kill(ip);
  await cluster.settle(leaver.kv.shutdown({ timeoutMs: 3000 }));
  const said = (text) => cluster.log.lines.some(({ message }) => message.includes(text));
  expect([said('they are lost'), said('may be lost')]).toEqual([isLost, !isLost]);
});

test.each([0, 50, 400])(
  'members with values files that stop %i ms apart warn of no loss',
  async (apartMs) => {
    const cluster = new TestCluster();
    const start = (join) => cluster.start({ config: { join }, more: { valuesFile: memoryFile() } });
    const first = await start([]);
    await cluster.settle(first.kv.ready());
    const seeds = [`${first.ip}:${PORT}`];
    const nodes = [first, await start(seeds), await start(seeds)];
    for (const { kv } of nodes) {
      await cluster.settle(kv.values().set(kv.name, true));
      await cluster.settle(kv.counter('hits').add(1));
    }
    await cluster.runtime.runFor(5000);
    const stops = [];
    for (const { kv } of nodes) {
      stops.push(kv.shutdown());
      await cluster.runtime.runFor(apartMs);
    }
    await cluster.settle(Promise.all(stops));
    expect(cluster.log.lines.filter(({ message }) => message.includes('lost'))).toEqual([]);
  },
);

test('a write after leave() says that the store has left', async () => {
  const cluster = new TestCluster();
  const node = await cluster.start();
  await cluster.settle(node.kv.leave());
  await expect(set(cluster, node)).rejects.toThrow('has left its cluster');
});
