import { type ClusterConfig, clusterSection } from '@ml/cluster/config';
import {
  durationMs,
  int,
  mount,
  oneOf,
  option,
  orAuto,
  type SectionOf,
  section,
  string,
  stringList,
} from '@ml/config';
import { type RingFlags, ringSection } from '@ml/ring/config';
import { isRecord } from '@ml/runtime';
import { healthCheckSection } from '@ml/server/internal';

/** What a simulated node can be configured with. */
export interface SimConfig extends ClusterConfig {
  readonly ring: RingFlags;
  readonly server: {
    readonly httpListenAddress: string;
    readonly httpListenPort: number;
    readonly allowedHosts: readonly string[];
    readonly adminListenAddress: string;
    readonly adminTokenFile: string;
    readonly logFormat: 'logfmt' | 'json';
    readonly logLevel: 'debug' | 'info' | 'warn' | 'error';
  };
  readonly metrics: { readonly namespace: string; readonly memberlistPrefix: string };
  readonly secret: { readonly file: string };
  readonly values: { readonly filePath: string; readonly joinWaitMs: number };
  readonly healthCheck: {
    readonly url: string;
    readonly intervalMs: number;
    readonly timeoutMs: number;
    readonly failures: number;
    readonly passes: number;
  };
}

const help = 'As in ml-server. A simulated node serves no pages, log or metrics.';

const serverSection = section({
  httpListenAddress: option(string(), { flag: 'server.http-listen-address', default: '', help }),
  httpListenPort: option(int({ min: 0, max: 65535 }), {
    flag: 'server.http-listen-port',
    default: 4040,
    help,
  }),
  allowedHosts: option(stringList({ splitCommas: true }), {
    flag: 'server.allowed-hosts',
    default: [],
    help,
  }),
  adminListenAddress: option(string(), { flag: 'server.admin-listen-address', default: '', help }),
  adminTokenFile: option(string(), { flag: 'server.admin-token-file', default: '', help }),
  logFormat: option(oneOf('logfmt', 'json'), { flag: 'log.format', default: 'logfmt', help }),
  logLevel: option(oneOf('debug', 'info', 'warn', 'error'), {
    flag: 'log.level',
    default: 'info',
    help,
  }),
});

const metricsSection = section({
  namespace: option(string(), { flag: 'metrics.namespace', default: 'pyroscope', help }),
  memberlistPrefix: option(string(), { flag: 'metrics.memberlist-prefix', default: '', help }),
});

const valuesSection = section({
  filePath: option(string(), { flag: 'values.file-path', default: '', help }),
  joinWaitMs: option(orAuto(durationMs({ min: 0 })), {
    flag: 'values.join-wait',
    default: -1,
    help,
  }),
});

const secretSection = section({
  file: option(string(), {
    flag: 'secret.file',
    default: '',
    help: 'As in ml-server. Simulated gossip is not encrypted.',
  }),
});

/** The blocks of ml-server's configuration that a scenario may contain. */
export const simSection: SectionOf<SimConfig> = section({
  ...clusterSection,
  ring: mount(ringSection, { yaml: 'ring' }),
  server: mount(serverSection, { yaml: 'server' }),
  metrics: mount(metricsSection, { yaml: 'metrics' }),
  secret: mount(secretSection, { yaml: 'secret' }),
  values: mount(valuesSection, { yaml: 'values' }),
  healthCheck: mount(healthCheckSection, { yaml: 'health_check' }),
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
