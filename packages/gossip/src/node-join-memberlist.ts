import { hostname } from 'node:os';
import type { Resolver } from '@ml/dns-discovery';
import type { PromRegistry, Registerer } from '@ml/metrics';
import { type LogOption, loggerOf, unknownOption, withoutUndefined } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import type { Sender } from '@ml/transport';
import { type ListenOptions, listenFault, listenOptions } from '@ml/transport/node';
import { type GossipConfig, gossipPresets } from './config.ts';
import type { Delegate } from './delegate.ts';
import { GossipConfigError } from './errors.ts';
import { keepJoined } from './join/keep-joined.ts';
import { listenToJoin } from './join/node-listen.ts';
import { Seeds, seedLookups } from './join/seeds.ts';
import { joinFault } from './join/validate.ts';
import { type NetworkOptions, networkKeysFault } from './keys.ts';
import { createMemberlist, type Memberlist } from './memberlist.ts';
import { uniqueName } from './unique-name.ts';

/** Options of {@link joinMemberlist}. All are optional. */
export interface JoinMemberlistOptions extends ListenOptions, NetworkOptions {
  /** A human-readable name. A random suffix makes it unique: `web-1f0c9a2b`. Default: the host name. */
  readonly name?: string;
  /**
   * Seed addresses: `10.0.0.1:7946`, `host:port`, `dns+host:port` for all addresses of a name, or `dnssrv+name` for SRV
   * records. They may include this member. Default: none, so others must join this one.
   */
  readonly join?: string | readonly string[];
  /** Name of the cluster. Members with another label are ignored. Default: none. */
  readonly label?: string;
  /** This member's metadata, at most 512 bytes. Called at startup and by `updateMeta`. Default: nothing. */
  readonly meta?: () => Uint8Array;
  /**
   * Receives what others send with `sendReliable` and `sendBestEffort`. It must not block. Default: messages are dropped.
   */
  readonly onMessage?: (bytes: Uint8Array, from: Sender) => void;
  /** Settings that differ from `gossipPresets.lan`, or another preset such as `gossipPresets.wan`. With Go members, use their settings. */
  readonly gossip?: Partial<Omit<GossipConfig, 'label'>>;
  /** `console`, or a logger such as pino. `false`: no log. Default: warnings and errors go to `console`. */
  readonly log?: LogOption;
  /** Resolves the names in `join`. Default: the system's resolver. */
  readonly resolver?: Resolver;
  /** A prom-client `Registry`, or a registerer. Default: no metrics. */
  readonly metrics?: Registerer | PromRegistry;
}

/** All options. The compiler makes sure that none is missing. */
const OPTIONS: Readonly<Record<keyof JoinMemberlistOptions, true>> = {
  ...listenOptions,
  network: true,
  keys: true,
  name: true,
  join: true,
  label: true,
  meta: true,
  onMessage: true,
  gossip: true,
  log: true,
  resolver: true,
  metrics: true,
};

const NOTHING = new Uint8Array(0);

/**
 * Makes this process a member of a cluster. Resolves when it has tried to join the others. If nobody answers it starts
 * alone. It keeps joining the addresses in `join` that are not members. The process stays alive until the memberlist is closed.
 *
 * @throws {GossipConfigError} when an option is unknown or wrong @throws {BindError} when the port is in use
 * @throws {AdvertiseError} when there is no address that others could dial @throws {TlsConfigError}
 * @throws {MetaTooLongError}
 */
export async function joinMemberlist(options: JoinMemberlistOptions = {}): Promise<Memberlist> {
  check(options);
  const { name, label = '', log } = options;
  const runtime = nodeRuntime({ log: loggerOf(log) });
  const { transport, resolver, join, metrics, keyring } = await listenToJoin(options, runtime);
  const { dns, resolveHost } = seedLookups({ resolver, runtime });
  try {
    const config = { ...gossipPresets.lan, ...withoutUndefined(options.gossip ?? {}), label };
    const memberlist = await createMemberlist({
      name: uniqueName(name || hostname(), runtime.random),
      config,
      runtime,
      transport,
      keyring,
      delegate: delegateOf(options),
      resolveHost,
      metrics,
    });
    if (join.length > 0) {
      const { defaultPort, retransmitFactor } = config;
      const seeds = new Seeds({ entries: join, defaultPort, dns, resolveHost, runtime });
      await keepJoined(memberlist, { runtime, seeds, retransmitFactor });
    }
    return memberlist;
  } catch (error) {
    await transport[Symbol.asyncDispose]();
    throw error;
  }
}

function delegateOf({ meta, onMessage }: JoinMemberlistOptions): Delegate {
  return {
    localMeta: () => meta?.() ?? NOTHING,
    onMessage: (bytes, from) => onMessage?.(bytes, from),
    broadcasts: () => [],
    localState: () => NOTHING,
    mergeRemoteState: () => {},
  };
}

/** @throws {GossipConfigError} */
function check(options: JoinMemberlistOptions): void {
  const validationError =
    unknownOption(options, Object.keys(OPTIONS)) ??
    unknownOption(options.gossip ?? {}, Object.keys(gossipPresets.lan)) ??
    listenFault(options) ??
    networkKeysFault(options) ??
    joinFault(options.join);
  if (validationError !== undefined) throw new GossipConfigError([validationError]);
}
