import { hostname } from 'node:os';
import { tcpTransportOptions } from '@ml/cluster/config';
import { type PartialConfig, resolveConfig } from '@ml/config';
import { nodeResolver } from '@ml/dns-discovery/node';
import { tokensFile } from '@ml/ring/node';
import { checkOptions, type Logger, type OptionNames, withoutUndefined } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import { createTcpTransport } from '@ml/transport/node';
import { type ClusterNode, type NodeOptions, type StartOptions, startNode } from './node.ts';
import {
  checkServerConfig,
  clusterConfigOf,
  type ServerConfig,
  serverConfig,
} from './server-config.ts';

export type { ClusterNode };

/** @deprecated See {@link createNode}. */
export interface CreateNodeOptions
  extends StartOptions,
    Partial<Pick<NodeOptions, 'codecs' | 'registerer' | 'resolver'>> {
  readonly name?: string;
  readonly join?: readonly string[];
  readonly clusterLabel?: string;
  readonly bindAddress?: string;
  readonly bindPort?: number;
  readonly mode?: 'member' | 'observer';
  /** All other settings. The options above take precedence. */
  readonly config?: PartialConfig<ServerConfig>;
  readonly log?: Logger;
}

const OPTIONS: OptionNames<CreateNodeOptions> = {
  name: true,
  join: true,
  clusterLabel: true,
  bindAddress: true,
  bindPort: true,
  mode: true,
  config: true,
  log: true,
  codecs: true,
  registerer: true,
  resolver: true,
  instanceAddress: true,
  signal: true,
};

/** Starts a member of a cluster and its ring over TCP. @deprecated Use `joinCluster` of `@ml/cluster` and `joinRing` of `@ml/ring`. */
export async function createNode(options: CreateNodeOptions = {}): Promise<ClusterNode> {
  const { log, registerer, codecs = [], instanceAddress, signal } = options;
  checkOptions('createNode', options, OPTIONS, log);
  const config = configOf(options);
  checkServerConfig(config);
  const runtime = nodeRuntime(log && { log });
  const { tokensFilePath } = config.ring;
  const tcp = tcpTransportOptions(clusterConfigOf(config));
  return await startNode({
    config,
    runtime,
    codecs,
    transport: await createTcpTransport({
      ...tcp,
      runtime,
      ...(registerer && { metrics: registerer }),
    }),
    resolver: options.resolver ?? nodeResolver({ random: runtime.random.fork('dns') }),
    hostname: hostname(),
    ...(tokensFilePath !== '' && { tokensStore: tokensFile(tokensFilePath) }),
    ...(registerer && { registerer }),
    ...(instanceAddress && { instanceAddress }),
    ...(signal && { signal }),
  });
}

function configOf(options: CreateNodeOptions): ServerConfig {
  const { name, join, clusterLabel, bindAddress, bindPort, mode, config = {} } = options;
  const { memberlist, ring } = config;
  const bindAddrs = bindAddress === undefined ? undefined : [bindAddress];
  return resolveConfig(serverConfig, {
    ...config,
    memberlist: {
      ...memberlist,
      kv: {
        ...memberlist?.kv,
        ...withoutUndefined({ nodeName: name, joinMembers: join, clusterLabel }),
      },
      transport: { ...memberlist?.transport, ...withoutUndefined({ bindAddrs, bindPort }) },
    },
    ring: { minReadyDurationMs: 0, ...ring, ...withoutUndefined({ instanceId: name, mode }) },
  });
}
