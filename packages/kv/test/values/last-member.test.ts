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
  'a member that has never reached its seed stops with %s, and warns: %s',
  async (_, warns, write, valuesFile) => {
    const cluster = new TestCluster();
    const node = await cluster.start({
      config: { joinMembers: [`10.0.0.9:${PORT}`] },
      more: { valuesFile },
    });
    await cluster.settle(write(cluster, node));
    await cluster.settle(node.kv.shutdown());
    expect(cluster.log.lines.some(({ message }) => message.includes('may be lost'))).toBe(warns);
  },
);
