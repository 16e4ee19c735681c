import type { KvClient } from '@ml/kv';
import { ringCodec } from '@ml/ring';
import { InstanceDesc, RingDesc, Tokens } from '@ml/ring/model';
import { seededRandom } from '@ml/runtime';
import { SimCluster, type SimMember } from '../../apps/server/test/support/cluster.ts';

export const KEY = 'collectors/ml-ring';

/** A node that observes a ring with 128 tokens an instance, and another one that writes it, in virtual time. */
export async function observer(
  size: number,
): Promise<{ cluster: SimCluster; member: SimMember; writer: KvClient<RingDesc> }> {
  const cluster = new SimCluster();
  const ring = { zoneAwarenessEnabled: true, replicationFactor: 3, mode: 'observer' } as const;
  const member = cluster.add('a', { config: { ring } });
  const other = cluster.add('b', { config: { ring } });
  await cluster.start(2000);
  const random = seededRandom(1);
  const heartbeatUnixS = Math.floor(cluster.runtime.clock.unixMs() / 1000);
  const instances = Array.from({ length: size }, (_, i) => {
    const zone = `zone-${'abc'[i % 3]}`;
    const tokens = Tokens.of(Array.from({ length: 128 }, () => random.int(2 ** 32)));
    return InstanceDesc.of({ id: `ingester-${zone}-${i}`, zone, heartbeatUnixS, tokens });
  });
  const writer = other.kv.client(ringCodec);
  await writer.cas(KEY, () => RingDesc.of(instances));
  await cluster.runtime.runFor(2000);
  return { cluster, member, writer };
}

export function cpuMs(since?: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(since);
  return (user + system) / 1000;
}
