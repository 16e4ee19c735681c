import type { Resolver } from '@ml/dns-discovery';
import type { PromRegistry, Registerer } from '@ml/metrics';
import { type LogOption, type Optional, throwIfAborted } from '@ml/runtime';
import { type OptionNames, optionRules } from '@ml/runtime/internal';
import { nodeRuntime } from '@ml/runtime/node';
import type { Sender } from '@ml/transport';
import { listenOptions } from '@ml/transport/internal/node';
import type { ListenOptions } from '@ml/transport/node';
import type { Memberlist } from '../api.ts';
import { GossipConfigError } from '../errors.ts';
import type { Member } from '../events.ts';
import { listenToJoin } from '../join/node-listen.ts';
import { normaliseJoinOptions } from '../join/node-options.ts';
import { type GossipConfig, withLanDefaults } from '../settings/config.ts';
import type { NetworkOptions } from '../settings/keys.ts';
import type { BroadcastOptions } from './broadcaster.ts';
import { startMemberlist } from './create-memberlist.ts';
import { messagingOf } from './messaging.ts';
import { uniqueName } from './unique-name.ts';

/** Options of {@link joinMemberlist}. All are optional. */
export interface JoinMemberlistOptions extends ListenOptions, NetworkOptions {
  /** A human-readable name. A random suffix makes it unique: `web-1f0c9a2b`. Default: the host name. */
  readonly name?: string | undefined;
  /**
   * Seed addresses: `10.0.0.1:7946`, `host:port`, `dns+host:port` for all addresses of a name, or `dnssrv+name` for SRV
   * records. They may include this member. Default: none, so others must join this one.
   */
  readonly join?: string | readonly string[] | undefined;
  /** Name of the cluster. Members with another label are ignored. Default: none. */
  readonly label?: string | undefined;
  /** This member's metadata, at most 512 bytes. Called at startup and by `updateMeta`. Default: nothing. */
  readonly meta?: (() => Uint8Array | string) | undefined;
  /**
   * Receives what others send and broadcast. It must not block. A broadcast arrives several times: call `relay` the
   * first time, to pass it on to other members. Default: messages are dropped.
   */
  readonly onMessage?:
    | ((bytes: Uint8Array, from: Sender, relay: (options?: BroadcastOptions) => void) => void)
    | undefined;
  /** Settings that differ from `gossipPresets.lan`, or another preset such as `gossipPresets.wan`. With Go members, use their settings. */
  readonly gossip?: Optional<Omit<GossipConfig, 'label'>> | undefined;
  /** `console`, or a logger such as pino. `false`: no log. Default: warnings and errors go to `console`. */
  readonly log?: LogOption | undefined;
  /** Resolves the names in `join`. Default: the system's resolver. */
  readonly resolver?: Resolver | undefined;
  /** A prom-client `Registry`, or a registerer. Default: no metrics. */
  readonly metrics?: Registerer | PromRegistry | undefined;
  /** Aborts the start. It has no effect after that. */
  readonly signal?: AbortSignal | undefined;
}

/** A member that {@link joinMemberlist} has started. */
export interface JoinedMemberlist extends Memberlist {
  /**
   * Gossips a message of at most 1 MiB; a string is sent as UTF-8. This member sends it
   * `retransmitFactor × ceil(log10(members + 1))` times, so it reaches everybody only if the receivers relay it. It has no
   * order and no delivery guarantee. While this member is alone, it stays queued.
   * @throws {RangeError} when the message is too long, or 4096 messages or 32 MiB are queued
   */
  broadcast(message: Uint8Array | string, options?: BroadcastOptions): void;
  sendBestEffort(to: Member, message: Uint8Array | string): void;
  sendReliable(
    to: Member,
    message: Uint8Array | string,
    options?: { readonly signal?: AbortSignal },
  ): Promise<void>;
}

/** All options. The compiler makes sure that none is missing. */
const OPTIONS: OptionNames<JoinMemberlistOptions> = {
  ...listenOptions,
  network: true,
  keys: true,
  persistentConnections: optionRules.boolean,
  name: true,
  join: true,
  label: true,
  meta: optionRules.function,
  onMessage: optionRules.function,
  gossip: true,
  log: true,
  resolver: true,
  metrics: true,
  signal: true,
};

/**
 * Makes this process a member of a cluster, in which it sees who else is running, and can send them messages. It shares no
 * data: for that use `joinKv()` of `@ml/kv/node`.
 *
 * The call resolves when the member has tried the addresses in `join`, its seeds. If none answers, it starts alone, and keeps
 * trying them. The process stays alive until the memberlist is closed.
 *
 * @example
 * ```ts
 * import { joinMemberlist } from '@ml/gossip/node';
 *
 * const memberlist = await joinMemberlist({ join: 'dns+workers:7946' });
 * console.log(memberlist.members().map((member) => member.name));
 * await memberlist.leave();
 * await memberlist.close();
 * ```
 * @throws {GossipConfigError} when an option is unknown or wrong @throws {BindError} when the port is in use
 * @throws {AdvertiseError} when there is no address that others could dial @throws {TlsConfigError}
 * @throws {MetaTooLongError} @throws {AbortedError} when `signal` aborts
 */
export async function joinMemberlist(
  options: JoinMemberlistOptions = {},
): Promise<JoinedMemberlist> {
  const given = normaliseJoinOptions('joinMemberlist', options, OPTIONS, {
    refuse: (message) => new GossipConfigError([message]),
  });
  throwIfAborted(given.signal, 'the start');
  const runtime = nodeRuntime({ log: given.log });
  const parts = await listenToJoin(given, runtime);
  try {
    const config = withLanDefaults(given.gossip);
    const name = uniqueName(given.name, runtime.random);
    const { delegate, broadcast, attach } = messagingOf(options, config);
    const own = { name, config, runtime, delegate, signal: given.signal };
    return Object.assign(await startMemberlist({ ...parts, ...own }, attach), { broadcast });
  } catch (error) {
    await parts.transport[Symbol.asyncDispose]();
    throw error;
  }
}
