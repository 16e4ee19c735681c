import { clusterOptions } from '@ml/cluster/config';
import { prepareCluster } from '@ml/cluster/core';
import { resolveConfig } from '@ml/config';
import type { DnsProvider, Resolver } from '@ml/dns-discovery';
import type { GossipConfig, LegacyMemberlist, MemberPool } from '@ml/gossip';
import { type AnyMergeable, type Codec, gossipConfigOf, type MemberlistKv } from '@ml/kv';
import { noMetrics, type Registerer } from '@ml/metrics';
import {
  type BasicLifecycler,
  type JoinedRing,
  joinRing,
  type Lifecycler,
  legacyLifecycler,
  type Ring,
  ringCodec,
} from '@ml/ring';
import {
  instanceOf,
  observedRingsOf,
  ownRingOf,
  type RingFlags,
  ringSection,
} from '@ml/ring/config';
import type { TokensStore } from '@ml/ring/lifecycle';
import {
  assert,
  Closer,
  checkOptions,
  type OptionNames,
  type Runtime,
  sleep,
  throwIfAborted,
} from '@ml/runtime';
import type { Address, Transport } from '@ml/transport';
import { serviceState } from '../member/member.ts';
import { withNamespace } from '../member/metric-names.ts';
import { checkServerConfig, clusterConfigOf, type ServerConfig } from './server-config.ts';

/** @deprecated Use `ClusterOptions` of `@ml/cluster/core`. */
export interface NodeOptions {
  readonly config: ServerConfig;
  readonly runtime: Runtime;
  readonly transport: Transport;
  readonly resolver: Resolver;
  readonly registerer?: Registerer;
  readonly hostname?: string;
  readonly codecs?: readonly Codec<AnyMergeable>[];
  readonly tokensStore?: TokensStore;
  readonly gossip?: Partial<GossipConfig>;
  readonly pool?: MemberPool;
}

/** @deprecated Use `JoinRingOptions` of `@ml/ring`. */
export interface StartOptions {
  readonly instanceAddress?: Address;
  readonly signal?: AbortSignal;
}

/** @deprecated Use `Ring` of `@ml/ring`. */
export interface NodeRing {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly key: string;
  readonly heartbeatTimeoutMs: number;
}

/** @deprecated Use `kv.state`. */
export interface ServiceStatus {
  readonly name: string;
  readonly state: 'New' | 'Starting' | 'Running' | 'Stopping' | 'Terminated' | 'Failed';
}

const STAGES = ['start', 'dns', 'join', 'ring', 'stopping', 'failed'] as const;

/** @deprecated Use `JoinStage` of `@ml/cluster/core`. */
export type Stage = (typeof STAGES)[number];

/** @deprecated Use `JoinReadiness` of `@ml/cluster/core`. */
export type Readiness =
  | { readonly type: 'ready' }
  | { readonly type: 'waiting'; readonly stage: Stage; readonly reason: string };

/** @deprecated See {@link prepareNode}. */
export interface NodeStatus {
  readonly kv: { readonly memberlist: LegacyMemberlist | undefined } & MemberlistKv;
  readonly dns: DnsProvider;
  readonly gossipAddress: Address;
  readonly ownRing: NodeRing;
  rings(): readonly NodeRing[];
  services(): readonly ServiceStatus[];
  readiness(): Promise<Readiness>;
}

/** @deprecated See {@link prepareNode}. */
export interface PreparedNode extends NodeStatus, AsyncDisposable {
  start(options?: StartOptions): Promise<ClusterNode>;
  leave(): Promise<void>;
  close(): Promise<void>;
}

/** @deprecated Use `Cluster` of `@ml/cluster` and `JoinedRing` of `@ml/ring`. */
export interface ClusterNode extends Omit<PreparedNode, 'start'> {
  readonly ring: Ring;
  readonly observedRings: readonly Ring[];
  readonly lifecycler: Lifecycler | BasicLifecycler | undefined;
  ready(options?: { readonly signal?: AbortSignal }): Promise<void>;
}

const OPTIONS: OptionNames<NodeOptions> = {
  config: true,
  runtime: true,
  transport: true,
  resolver: true,
  registerer: true,
  hostname: true,
  codecs: true,
  tokensStore: true,
  gossip: true,
  pool: true,
};

/** @deprecated Use `prepareCluster` of `@ml/cluster/core`, then `joinRing` of `@ml/ring`. */
export function prepareNode(options: NodeOptions): PreparedNode {
  checkOptions('prepareNode', options, OPTIONS, options.runtime.log);
  checkServerConfig(options.config);
  return new RingNode(options);
}

/** @deprecated Use `startCluster` of `@ml/cluster/core`, then `joinRing` of `@ml/ring`. */
export async function startNode(options: NodeOptions & StartOptions): Promise<ClusterNode> {
  const { instanceAddress, signal, ...rest } = options;
  return await prepareNode(rest).start({
    ...(instanceAddress && { instanceAddress }),
    ...(signal && { signal }),
  });
}

class RingNode implements PreparedNode, ClusterNode {
  readonly kv: NodeStatus['kv'];
  readonly dns: DnsProvider;
  readonly gossipAddress: Address;
  readonly ownRing: NodeRing;
  readonly observedRings: Ring[] = [];
  lifecycler: ClusterNode['lifecycler'];
  readonly #options: NodeOptions;
  readonly #flags: RingFlags;
  readonly #metrics: Registerer;
  readonly #cluster: ReturnType<typeof prepareCluster>;
  readonly #closer = new Closer('the node');
  #joined: JoinedRing | undefined;
  #leaving: Promise<void> | undefined;

  constructor(options: NodeOptions) {
    const { config, runtime, transport, resolver, pool, hostname = 'localhost' } = options;
    this.#options = options;
    this.#flags = resolveConfig(ringSection, config.ring);
    this.#metrics = withNamespace(options.registerer ?? noMetrics, config.metrics.namespace);
    const { bindPort } = gossipConfigOf(config.memberlist.kv);
    const settings = clusterOptions(clusterConfigOf(config), hostname);
    const gossip = { ...settings.gossip, bindPort, ...options.gossip };
    const codecs = [ringCodec, ...(options.codecs ?? [])];
    this.#cluster = this.#closer.use(
      prepareCluster({
        ...settings,
        gossip,
        codecs,
        runtime,
        transport,
        resolver,
        metrics: this.#metrics,
        ...(pool && { pool }),
      }),
    );
    // The old setting `bindPort` selects the old types of member events.
    this.kv = this.#cluster.kv as NodeStatus['kv'];
    this.dns = this.#cluster.dns;
    this.gossipAddress = this.#cluster.address;
    const own = this.#describe(ownRingOf(this.#flags).key);
    const { mode, observe, name } = this.#flags;
    const isObserved = mode === 'observer' && observe.length > 0;
    this.ownRing = { ...own, name: isObserved ? own.name : name, aliases: [own.name, own.key] };
  }

  get ring(): Ring {
    assert(this.#joined !== undefined, 'the node has been started');
    return this.#joined.ring;
  }

  async start(options: StartOptions = {}): Promise<ClusterNode> {
    const { config, runtime, tokensStore, hostname = 'localhost' } = this.#options;
    const { instanceAddress, signal } = options;
    checkOptions('start', options, { instanceAddress, signal }, runtime.log);
    const address = instanceAddress ?? {
      ...this.gossipAddress,
      port: config.server.httpListenPort,
    };
    const common = { kv: this.kv, metrics: this.#metrics, ...(signal && { signal }) };
    try {
      await this.#cluster.start(signal && { signal });
      for (const observed of observedRingsOf(this.#flags)) {
        const joined = await joinRing({ ...common, ...observed, name: observed.key });
        this.observedRings.push(this.#closer.use(joined).ring);
      }
      const instance = instanceOf(this.#flags, { name: hostname, address });
      const own = { ...ownRingOf(this.#flags), name: this.ownRing.name, instance };
      this.#joined = this.#closer.use(
        await joinRing({ ...common, ...own, ...(tokensStore && { tokensStore }) }),
      );
    } catch (error) {
      if (signal?.aborted === true) void this.kv.leave();
      else await this.close();
      throw error;
    }
    this.lifecycler = legacyLifecycler(this.#joined, runtime);
    // `minReadyDurationMs` counts from the first check, so check even if nobody asks.
    const timer = runtime.timers.every(1000, async () => {
      if ((await this.readiness()).type !== 'ready') return;
      timer[Symbol.dispose]();
      runtime.log.info({ node: this.kv.name }, 'ready');
    });
    this.#closer.use(timer);
    return this;
  }

  rings(): readonly NodeRing[] {
    const others = this.kv.keysOf(ringCodec).filter((key) => key !== this.ownRing.key);
    return [this.ownRing, ...others.sort().map((key) => this.#describe(key))];
  }

  services(): readonly ServiceStatus[] {
    const kv = serviceState(this.kv.state);
    const ring = kv === 'Running' && this.#joined === undefined ? 'Starting' : kv;
    const lifecycler: ServiceStatus['state'] =
      ring === 'Running' && this.#leaving !== undefined ? 'Stopping' : ring;
    const states = {
      memberlist_kv: kv,
      ring,
      ...(this.#flags.mode === 'member' && { lifecycler }),
    };
    return Object.entries(states).map(([name, state]) => ({ name, state }));
  }

  async readiness(): Promise<Readiness> {
    if (this.#leaving !== undefined)
      return { type: 'waiting', stage: 'stopping', reason: 'the node is leaving' };
    const cluster = this.#cluster.readiness();
    if (cluster.type !== 'ready') {
      return { ...cluster, stage: STAGES.find((stage) => stage === cluster.stage) ?? 'join' };
    }
    const reason = await (this.#joined?.waitingFor() ?? 'the ring is being read');
    return reason === undefined ? cluster : { type: 'waiting', stage: 'ring', reason };
  }

  async ready(options: { readonly signal?: AbortSignal } = {}): Promise<void> {
    checkOptions('ready', options, { signal: true }, this.#options.runtime.log);
    while ((await this.readiness()).type !== 'ready') {
      throwIfAborted(this.#closer.signal, 'waiting for the node to be ready');
      await sleep(this.#options.runtime, 100, options);
    }
  }

  leave(): Promise<void> {
    this.#leaving ??= Promise.resolve(this.#joined?.leave()).finally(() => this.#cluster.leave());
    return this.#leaving;
  }

  close(): Promise<void> {
    return this.#closer.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #describe(key: string): NodeRing {
    const { prefix, heartbeatTimeoutMs } = this.#flags;
    const name = (key.startsWith(prefix) && key.slice(prefix.length)) || key;
    return { name, aliases: [key], key, heartbeatTimeoutMs };
  }
}
