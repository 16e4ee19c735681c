import { expect, test } from 'vitest';
import { Cluster } from '../cluster.ts';

test('a push/pull with itself does not count as the state of the cluster, G-79', async () => {
  await using cluster = new Cluster();
  const calls = [];
  const joining = {
    isComplete: true,
    onState: () => calls.push('state'),
    onCompleteAnswer: () => calls.push('complete'),
  };
  const node = await cluster.add('node', { options: { joining } });
  const other = await cluster.add('other');
  const join = async (from, seed) => {
    await cluster.join(from, seed);
    await cluster.runFor(100);
    return calls.splice(0);
  };
  expect(await join(node, node)).toEqual([]);
  expect(await join(node, other)).toEqual(['state', 'complete']);
  expect(await join(other, node)).toEqual(['state']);
});
