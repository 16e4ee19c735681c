import type { PartialConfig } from '@ml/config';
import { describe, expect, test } from 'vitest';
import type { ServerConfig } from '../src/config/server-config.ts';
import { decodeSettings } from '../src/member/shared-settings.ts';
import { SimCluster, type SimMember } from './support/cluster.ts';

/** Starts two nodes, and returns how many packets took a connection of their own in a minute after that. */
async function singlePackets(
  cluster: SimCluster,
  config: PartialConfig<ServerConfig>,
): Promise<number> {
  cluster.add('a', { canKeepConnections: true });
  cluster.add('b', { canKeepConnections: true, config });
  await cluster.start();
  const before = cluster.network.totalTraffic().sentPackets;
  await cluster.runtime.runFor(60_000);
  return cluster.network.totalTraffic().sentPackets - before;
}

const states = ({ member }: SimMember): readonly string[] =>
  member.cluster
    .members()
    .map(({ name, state }) => `${name} ${state}`)
    .sort();

describe('persistent connections, S-50', () => {
  test('carry all gossip between two nodes, also behind the metadata of a zone', async () => {
    await using cluster = new SimCluster();
    const memberlist = { zoneAwareRouting: { enabled: true, zone: 'a', role: 'bridge' } };
    expect(await singlePackets(cluster, { memberlist })).toBe(0);
    for (const node of cluster.members) {
      expect(states(node)).toEqual(['a alive', 'b alive']);
      const [one, other] = node.member.cluster.members().map(({ meta }) => decodeSettings(meta));
      expect(one).toContain('1.2.3');
      expect(one?.slice(0, -1)).toEqual(other?.slice(0, -1));
    }
  });

  test('are not checked while there is no gossip', async () => {
    await using cluster = new SimCluster();
    const config = { ring: { mode: 'observer' } } as const;
    const gossip = { probeIntervalMs: 0, pushPullIntervalMs: 0 };
    for (const name of ['a', 'b']) cluster.add(name, { canKeepConnections: true, config, gossip });
    await cluster.start(60_000);
    const before = cluster.network.totalTraffic();
    await cluster.runtime.runFor(600_000);
    expect(cluster.network.totalTraffic()).toEqual(before);
  });

  test.each([{ cluster: { persistentConnections: false } }, { compat: { strict: true } }])(
    'are not used with a node that has %j',
    async (config) => {
      await using cluster = new SimCluster();
      expect(await singlePackets(cluster, config)).toBeGreaterThan(40);
      expect(cluster.members.flatMap(states)).toEqual(['a alive', 'b alive', 'a alive', 'b alive']);
    },
  );

  test('are back after a partition that outlasts the failure detector', async () => {
    await using cluster = new SimCluster();
    await singlePackets(cluster, {});
    {
      using _partition = cluster.network.partition(['10.0.0.1'], ['10.0.0.2']);
      await cluster.runtime.runFor(120_000);
      expect(cluster.members.flatMap(states)).toEqual(['a alive', 'b alive']);
    }
    await cluster.runtime.runFor(120_000);
    const before = cluster.network.totalTraffic().sentPackets;
    await cluster.runtime.runFor(60_000);
    expect(cluster.network.totalTraffic().sentPackets).toBe(before);
    expect(cluster.members.flatMap(states)).toEqual(['a alive', 'b alive', 'a alive', 'b alive']);
  });
});
