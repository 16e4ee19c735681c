import { describe, expect, test } from 'vitest';
import { buildPackets, encodeMessage, type PacketMessage } from '../src/wire/index.ts';
import { Cluster, type ClusterNode, seen, stateOf } from './cluster.ts';

const MAX = 0xffff_ffff;

/** Sends this message to all members from an address that is not a member. */
function forge(cluster: Cluster, message: PacketMessage): void {
  const stranger = cluster.network.transport({ host: '10.66.6.6', port: 1 });
  const options = { label: '', compress: false, crc: false };
  for (const { host } of cluster.nodes) {
    for (const bytes of buildPackets([encodeMessage(message)], options)) {
      stranger.sendPacket({ host, port: 7946 }, bytes);
    }
  }
  void stranger[Symbol.asyncDispose]();
}

async function clusterOf(count: number): Promise<{ cluster: Cluster; victim: ClusterNode }> {
  const cluster = new Cluster();
  const victim = (await cluster.grow(count)).at(-1);
  if (victim === undefined) throw new RangeError('no node');
  return { cluster, victim };
}

describe('forged accusations of a member', () => {
  test.each([
    ['dead', MAX - 1],
    ['dead', MAX],
    ['suspect', MAX - 1],
    ['suspect', MAX],
  ] as const)(
    '%s with incarnation %i do not remove it from any list',
    async (type, incarnation) => {
      const { cluster, victim } = await clusterOf(5);
      await using _cluster = cluster;
      for (let i = 0; i < 3; i++) {
        forge(cluster, { type, node: victim.name, from: 'node-0', incarnation });
        await cluster.runFor(20_000);
        for (const node of cluster.nodes) expect(seen(node)).toHaveLength(5);
      }
    },
  );

  test('do not prevent that its real death is detected', async () => {
    const { cluster, victim } = await clusterOf(5);
    await using _cluster = cluster;
    forge(cluster, { type: 'dead', node: victim.name, from: 'node-0', incarnation: MAX - 1 });
    await cluster.runFor(5000);
    expect(cluster.nodes[0]?.memberlist.member(victim.name)?.incarnation).toBe(MAX);
    cluster.crash(victim);
    await cluster.until(() => cluster.nodes.every((node) => stateOf(node, victim.name) === 'dead'));
    await cluster.runFor(60_000);
    for (const node of cluster.nodes) expect(seen(node)).toHaveLength(4);
  });
});
