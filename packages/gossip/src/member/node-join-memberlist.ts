import type { Resolver } from '@ml/dns-discovery';
import type { PromRegistry, Registerer } from '@ml/metrics';
import {
  callHandler,
  errorMessage,
  type Logger,
  type LogOption,
  type Optional,
  type OptionNames,
  optionRules,
  throwIfAborted,
  warnOfArgument,
} from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import type { Sender } from '@ml/transport';
import { type ListenOptions, listenOptions } from '@ml/transport/node';
import { toBytes } from '@ml/wire';
import type { Memberlist } from '../api.ts';
import type { Delegate } from '../delegate.ts';
import { GossipConfigError, MemberlistClosedError } from '../errors.ts';
import type { Member } from '../events.ts';
import { keepJoined } from '../join/keep-joined.ts';
import { listenToJoin } from '../join/node-listen.ts';
import { normaliseJoinOptions } from '../join/node-options.ts';
import { Seeds, seedLookups } from '../join/seeds.ts';
import { type GossipConfig, withLanDefaults } from '../settings/config.ts';
import type { NetworkOptions } from '../settings/keys.ts';
import { Broadcaster, type BroadcastOptions } from './broadcaster.ts';
import { createMemberlist } from './create-memberlist.ts';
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
   * Receives what others send and broadcast. It must not block. A broadcast arrives several times: call `relay` the first
   * time, to broadcast it on. Default: messages are dropped.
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
  meta: [(value: unknown) => value === null || typeof value === 'function', 'a function'],
  onMessage: true,
  gossip: true,
  log: true,
  resolver: true,
  metrics: true,
  signal: optionRules.withMethod('addEventListener', 'an AbortSignal'),
};

const NOTHING = new Uint8Array(0);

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
  const { transport, resolver, join, metrics, keyring } = await listenToJoin(given, runtime);
  const { dns, resolveHost } = seedLookups({ resolver, runtime });
  try {
    const config = withLanDefaults(given.gossip);
    const { defaultPort, retransmitFactor } = config;
    let memberlist: Memberlist | undefined;
    const members = (): number => memberlist?.memberCount ?? 1;
    const broadcaster = new Broadcaster({ retransmitFactor, members });
    const broadcast: JoinedMemberlist['broadcast'] = (message, how) => {
      if (memberlist?.closed.aborted) throw new MemberlistClosedError('a broadcast');
      broadcaster.add(message, how);
      memberlist?.wakeGossip();
    };
    const name = uniqueName(given.name, runtime.random);
    const delegate = delegateOf(options, broadcaster, broadcast, runtime.log);
    const parts = { name, config, runtime, transport, keyring, delegate, resolveHost, metrics };
    const seeds = new Seeds({ entries: join, defaultPort, dns, resolveHost, runtime });
    const joined = await keepJoined(
      async (hooks) => {
        memberlist = await createMemberlist({ ...parts, ...hooks });
        return memberlist;
      },
      { name, runtime, seeds, retransmitFactor, signal: given.signal },
    );
    return Object.assign(joined, { broadcast });
  } catch (error) {
    await transport[Symbol.asyncDispose]();
    throw error;
  }
}

function delegateOf(
  { meta, onMessage }: JoinMemberlistOptions,
  { queue }: Broadcaster,
  broadcast: JoinedMemberlist['broadcast'],
  log: Logger,
): Delegate {
  const receive = typeof onMessage === 'function' ? onMessage : undefined;
  if (onMessage && receive === undefined) {
    warnOfArgument('onMessage is ignored: use a function', {}, log);
  }
  return {
    localMeta: () => metaOf(meta?.() ?? NOTHING, log),
    onMessage: (bytes, from) => receive?.(bytes, from, (how) => broadcast(bytes, how)),
    toleratesLoss: receive === undefined,
    broadcasts: (overheadBytes, maxBytes) => queue.take(overheadBytes, maxBytes),
    broadcastQueues: [queue],
    localState: () => NOTHING,
    mergeRemoteState: () => {},
  };
}

/** Released programs run with a result that is no bytes, such as an object or a promise. */
function metaOf(result: unknown, log: Logger): Uint8Array {
  try {
    return toBytes(result, 'the result of meta()');
  } catch (error) {
    callHandler(
      () => result,
      (err) => log.error({ call: 'meta', err }, 'the delegate threw an error'),
    );
    warnOfArgument('this member announces no metadata', { err: errorMessage(error) }, log);
    return NOTHING;
  }
}
