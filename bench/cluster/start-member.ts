import { resolveConfig } from '@ml/config/internal';
import { nodeResolver } from '@ml/dns-discovery/node';
import type { MemberlistKv } from '@ml/kv';
import { promRegisterer } from '@ml/metrics/prom';
import { nodeRuntime } from '@ml/runtime/node';
import { createTcpTransport } from '@ml/transport/node';
import { Registry } from 'prom-client';
import { tcpTransportOptions } from '../../apps/server/src/config/flags/cluster.ts';
import { serverSection } from '../../apps/server/src/config/server-config.ts';
import { ServerMember } from '../../apps/server/src/member/member.ts';

export interface BenchMember {
  readonly kv: MemberlistKv;
  /** The sum over all series of a metric. */
  sum(metric: string): Promise<number>;
}

/** Starts the gossip and the store of an ml-server with default flags, on loopback. For `bench/cluster/main.ts`. */
export async function startMember(
  hostname: string,
  joinMembers: readonly string[],
): Promise<BenchMember> {
  const config = resolveConfig(serverSection, {
    memberlist: {
      joinMembers,
      randomizeNodeName: false,
      bindAddresses: ['127.0.0.1'],
      bindPort: 0,
    },
  });
  const runtime = nodeRuntime();
  const registry = new Registry();
  const metrics = promRegisterer(registry);
  const { kv } = new ServerMember({
    config,
    hostname,
    runtime,
    metrics,
    version: '0.0.0',
    transport: await createTcpTransport({ ...tcpTransportOptions(config), runtime, metrics }),
    resolver: nodeResolver({ random: runtime.random }),
  });
  await kv.start();
  const sum = async (metric: string): Promise<number> => {
    const { values = [] } = (await registry.getSingleMetric(metric)?.get()) ?? {};
    return values.reduce((total, { value }) => total + value, 0);
  };
  return { kv, sum };
}
