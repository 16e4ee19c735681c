import { fileURLToPath } from 'node:url';
import type { PartialConfig } from '@ml/config';
import { resolveConfig } from '@ml/config/internal';
import { StaticResolver } from '@ml/dns-discovery/testing';
import { noMetrics } from '@ml/metrics';
import { type CatalogEntry, catalog } from '@ml/metrics/internal';
import { nodeRuntime } from '@ml/runtime/node';
import { createTcpTransport } from '@ml/transport/node';
import { tcpTransportOptions } from '../../src/config/flags/cluster.ts';
import { type ServerConfig, serverSection } from '../../src/config/server-config.ts';
import { baseServer } from '../../src/http/base-server.ts';
import { measureRequests } from '../../src/http/metrics.ts';
import { ServerMember } from '../../src/member/member.ts';
import { monitorVerdicts } from '../../src/verdicts/monitor.ts';
import { ClusterWatch } from '../../src/watch/cluster-watch.ts';

const certificates = new URL('../../../../packages/transport/test/fixtures/tls/', import.meta.url);
const file = (name: string) => fileURLToPath(new URL(name, certificates));

/** Every metric that a node of this build can show, from nodes that really run, on loopback. */
export async function metricCatalog(): Promise<readonly CatalogEntry[]> {
  const metrics = catalog(noMetrics);
  for (const config of [
    configOf({ ring: { lifecycler: 'classic', minReadyDurationMs: 0 } }),
    configOf({ ring: { lifecycler: 'basic' } }),
  ]) {
    const runtime = nodeRuntime();
    const transport = await createTcpTransport({
      ...tcpTransportOptions(config),
      runtime,
      metrics,
    });
    const resolver = new StaticResolver({ random: runtime.random });
    await using member = new ServerMember({
      config,
      hostname: 'localhost',
      runtime,
      transport,
      resolver,
      metrics,
      version: '1.2.3',
      valuesFile: { path: 'values', read: async () => undefined, write: async () => {} },
    });
    monitorVerdicts(new ClusterWatch(member), member.metrics);
    measureRequests(baseServer(), member.metrics, runtime.clock);
    await member.start({
      address: { host: '127.0.0.1', port: 4040 },
      probe: async () => undefined,
    });
  }
  return metrics.entries();
}

function configOf(given: PartialConfig<ServerConfig>): ServerConfig {
  return resolveConfig(serverSection, {
    ...given,
    memberlist: {
      bindAddresses: ['127.0.0.1'],
      bindPort: 0,
      zoneAwareRouting: { enabled: true, zone: 'a' },
      propagationDelayTracker: { enabled: true },
      tlsEnabled: true,
      tlsCertPath: file('member.pem'),
      tlsKeyPath: file('member-key.pem'),
    },
  });
}
