import { type ClusterConfig, clusterSection } from '@ml/cluster/config';
import { int, mount, oneOf, option, type SectionOf, section, string } from '@ml/config';
import { type RingFlags, ringSection } from '@ml/ring/config';
import { isRecord } from '@ml/runtime';

/** What a simulated node can be configured with. */
export interface SimConfig extends ClusterConfig {
  readonly ring: RingFlags;
  readonly server: {
    readonly httpListenAddress: string;
    readonly httpListenPort: number;
    readonly logFormat: 'logfmt' | 'json';
    readonly logLevel: 'debug' | 'info' | 'warn' | 'error';
  };
  readonly metrics: { readonly namespace: string };
}

const help = 'As in ml-server. A simulated node serves no pages, log or metrics.';

const serverSection = section({
  httpListenAddress: option(string(), { flag: 'server.http-listen-address', default: '', help }),
  httpListenPort: option(int({ min: 0, max: 65535 }), {
    flag: 'server.http-listen-port',
    default: 4040,
    help,
  }),
  logFormat: option(oneOf('logfmt', 'json'), { flag: 'log.format', default: 'logfmt', help }),
  logLevel: option(oneOf('debug', 'info', 'warn', 'error'), {
    flag: 'log.level',
    default: 'info',
    help,
  }),
});

const metricsSection = section({
  namespace: option(string(), { flag: 'metrics.namespace', default: 'pyroscope', help }),
});

/** The blocks of ml-server's configuration that a scenario may contain. */
export const simSection: SectionOf<SimConfig> = section({
  ...clusterSection,
  ring: mount(ringSection, { yaml: 'ring' }),
  server: mount(serverSection, { yaml: 'server' }),
  metrics: mount(metricsSection, { yaml: 'metrics' }),
});

/** `over` laid over `base`, block by block. Lists are replaced as a whole, and what is undefined changes nothing. */
export function overlaid<T extends object>(base: T, over: T): T {
  const merged: T = { ...base };
  for (const key in over) {
    const above = over[key];
    const below = merged[key];
    if (above === undefined) continue;
    merged[key] = isRecord(above) && isRecord(below) ? overlaid(below, above) : above;
  }
  return merged;
}
