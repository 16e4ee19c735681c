import { expect, test } from 'vitest';
import { gossipPortOf } from '../../src/internal.ts';
import { Cluster, seen } from '../cluster.ts';

/** Grows 30 clusters without push/pulls, and counts those in which a member has missed a join. */
async function incompleteClusters(config) {
  let incomplete = 0;
  for (let seed = 1; seed <= 30; seed++) {
    await using cluster = new Cluster({ seed, config: { pushPullIntervalMs: 0, ...config } });
    const first = await cluster.add('first');
    for (let at = 1; at < 9; at++) {
      await cluster.join(await cluster.add(`${seed}-${at}`), first);
      await cluster.runFor(2000);
    }
    if (cluster.nodes.some((node) => seen(node).length < 9)) incomplete += 1;
  }
  return incomplete;
}

test('a join reaches every member through the cycle of neighbours, G-59', async () => {
  expect(await incompleteClusters({})).toBe(0);
});

test('with random targets only, as in memberlist, some members miss a join', async () => {
  expect(await incompleteClusters({ newsAtOnce: false })).toBeGreaterThan(0);
});

test.each([
  ['a refutation', (node, other) => gossipPortOf(other.memberlist).declareDead(node.name)],
  ['new metadata', (node) => node.memberlist.updateMeta()],
])('%s reaches every member through the cycle of neighbours, G-59', async (_, cause) => {
  let [raised, missed] = [0, 0];
  for (let seed = 1; seed <= 30; seed++) {
    await using cluster = new Cluster({ seed, config: { pushPullIntervalMs: 0 } });
    const first = await cluster.add('first');
    for (let at = 1; at < 9; at++) {
      await cluster.join(await cluster.add(`${seed}-${at}`), first);
      await cluster.runFor(2000);
    }
    const before = first.memberlist.self.incarnation;
    await Promise.all([cause(first, cluster.nodes[1]), cluster.runFor(3000)]);
    const { incarnation } = first.memberlist.self;
    const known = cluster.nodes.map(({ memberlist }) => memberlist.member('first')?.incarnation);
    raised += Number(incarnation > before);
    missed += known.filter((one) => one !== incarnation).length;
  }
  expect(raised).toBeGreaterThan(25);
  expect(missed).toBe(0);
});
