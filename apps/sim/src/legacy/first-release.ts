// The shapes that SimCluster and SimNode took and returned in the first release. Both classes still serve them.

import type { JoinStage, prepareCluster } from '@ml/cluster/core';
import type { PartialConfig } from '@ml/config';
import type { DnsProvider } from '@ml/dns-discovery';
import { type MemberlistKv, type MemberlistKvConfig, memberlistKvConfig } from '@ml/kv';
import {
  type BasicLifecycler,
  type JoinedRing,
  type Lifecycler,
  legacyLifecycler,
  type Ring,
  ringCodec,
} from '@ml/ring';
import { withoutUndefined } from '@ml/runtime';
import { type Address, type TcpTransportConfig, tcpTransportConfig } from '@ml/transport';
import type { SimConfig } from '../world/servers/config.ts';
import type { SimEvent } from '../world/servers/events.ts';

type Cluster = ReturnType<typeof prepareCluster>;

interface Nested {
  /** @deprecated Its keys are directly in `memberlist`. */
  readonly kv: MemberlistKvConfig;
  /** @deprecated Its keys are directly in `memberlist`. */
  readonly transport: TcpTransportConfig & { readonly bindAddrs: readonly string[] };
}

/** A configuration whose `memberlist` block can also be read in its two former parts. */
export type NodeConfig = SimConfig & { readonly memberlist: Nested };

const RENAMED: Readonly<Record<string, string>> = {
  advertiseAddr: 'advertiseAddress',
  bindAddrs: 'bindAddresses',
  clusterLabel: 'label',
  clusterLabelVerificationDisabled: 'labelVerificationDisabled',
};

/** Moves the keys of `memberlist.kv` and `memberlist.transport` up. */
export function flattened(config: PartialConfig<NodeConfig>): PartialConfig<SimConfig> {
  // The spread leaves out what `withNested` has added.
  const { kv, transport, ...flat } = { ...config.memberlist };
  if (kv === undefined && transport === undefined) return config;
  const moved = Object.entries(withoutUndefined({ ...kv, ...transport })).map(([key, value]) => [
    RENAMED[key] ?? key,
    value,
  ]);
  return { ...config, memberlist: { ...flat, ...Object.fromEntries(moved) } };
}

/** Adds `memberlist.kv` and `memberlist.transport` as getters that are not enumerable. */
export function withNested(config: SimConfig): NodeConfig {
  const flat: Record<string, unknown> = { ...config.memberlist };
  const part = (section: object): PropertyDescriptor => ({
    get: () =>
      Object.fromEntries(Object.keys(section).map((key) => [key, flat[RENAMED[key] ?? key]])),
  });
  const parts = { kv: part(memberlistKvConfig), transport: part(tcpTransportConfig) };
  // The compiler does not follow defineProperties.
  const memberlist = Object.defineProperties(
    { ...config.memberlist },
    parts,
  ) as NodeConfig['memberlist'];
  return { ...config, memberlist };
}

/** Options that only programs of the first release pass. */
export type FirstOptions =
  | { readonly checkPlain: boolean }
  | {
      readonly config: {
        readonly memberlist: { readonly kv: object } | { readonly transport: object };
      };
    };

/** Whether the options of a cluster are {@link FirstOptions}. */
export function areFirstOptions(options: {
  readonly checkPlain?: boolean;
  readonly config?: PartialConfig<NodeConfig>;
}): boolean {
  const { checkPlain, config = {} } = options;
  return checkPlain !== undefined || flattened(config) !== config;
}

/** @deprecated Use the events `suspected` and `died`, with `by` for `from`. */
export type FirstEvent =
  | Exclude<SimEvent, { type: 'suspected' | 'confirmed' | 'died' }>
  | ({ readonly atMs: number; readonly node: string; readonly member: string } & (
      | { readonly type: 'suspect' | 'confirmed'; readonly from: string }
      | { readonly type: 'dead'; readonly suspectMs: number | undefined }
    ));

/** An event under its former names. */
export function firstEventOf(event: SimEvent): FirstEvent {
  if (!('by' in event)) return event;
  if (event.type === 'died')
    return {
      ...event,
      type: 'dead',
      suspectMs: event.by === undefined ? event.suspectMs : undefined,
    };
  return { ...event, type: event.type === 'suspected' ? 'suspect' : 'confirmed', from: event.by };
}

interface NodeRing {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly key: string;
  readonly heartbeatTimeoutMs: number;
}

/** @deprecated Use `kv` and `ring` of the `SimNode`, and its event `ready`. */
export interface RunningNode extends AsyncDisposable {
  readonly kv: MemberlistKv;
  readonly dns: DnsProvider;
  readonly gossipAddress: Address;
  readonly ring: Ring;
  readonly observedRings: readonly Ring[];
  readonly lifecycler: Lifecycler | BasicLifecycler | undefined;
  readonly ownRing: NodeRing;
  rings(): readonly NodeRing[];
  services(): readonly {
    readonly name: string;
    readonly state: Capitalize<MemberlistKv['state']['type']>;
  }[];
  readiness(): Promise<
    | { readonly type: 'ready' }
    | { readonly type: 'waiting'; readonly stage: JoinStage | 'ring'; readonly reason: string }
  >;
  ready(options?: { readonly signal?: AbortSignal }): Promise<void>;
  leave(): Promise<void>;
  close(): Promise<void>;
}

const STATES = {
  new: 'New',
  starting: 'Starting',
  running: 'Running',
  stopping: 'Stopping',
  terminated: 'Terminated',
  failed: 'Failed',
} as const;

/** The cluster and the rings of a process as one object. */
export function runningNode(
  cluster: Cluster,
  joined: JoinedRing,
  observedRings: readonly Ring[],
  { prefix, heartbeatTimeoutMs }: SimConfig['ring'],
): RunningNode {
  const { kv, dns, address: gossipAddress } = cluster;
  const { ring } = joined;
  const describe = (key: string): NodeRing => ({
    name: key.startsWith(prefix) ? key.slice(prefix.length) : key,
    aliases: [key],
    key,
    heartbeatTimeoutMs,
  });
  const own = describe(ring.key);
  const ownRing = { ...own, name: ring.name, aliases: [own.name, own.key] };
  const parts = ['memberlist_kv', 'ring', ...(joined.lifecycler ? ['lifecycler'] : [])];
  const close = (): Promise<void> => joined.close().finally(() => cluster.close());
  return {
    kv,
    dns,
    gossipAddress,
    ring,
    observedRings,
    ownRing,
    lifecycler: legacyLifecycler(joined, kv.runtime),
    rings: () => [
      ownRing,
      ...kv
        .keysOf(ringCodec)
        .filter((key) => key !== ring.key)
        .map(describe),
    ],
    services: () => parts.map((name) => ({ name, state: STATES[kv.state.type] })),
    readiness: async () => {
      const readiness = cluster.readiness();
      const reason = readiness.type === 'ready' ? await joined.waitingFor() : undefined;
      return reason === undefined ? readiness : { type: 'waiting', stage: 'ring', reason };
    },
    ready: async (options) => {
      for (const part of [cluster, joined]) await part.ready({ ...options, timeoutMs: 0 });
    },
    leave: () => joined.leave().finally(() => cluster.leave()),
    close,
    [Symbol.asyncDispose]: close,
  };
}
