import type { DnsProvider } from '@ml/dns-discovery';
import {
  type GossipConfig,
  gossipPresets,
  type MemberEvent,
  type MemberPool,
  type PingDelegate,
} from '@ml/gossip';
import type { Registerer } from '@ml/metrics';
import { type Runtime, withoutUndefined } from '@ml/runtime';
import type { Transport } from '@ml/transport';
import type { Codec } from '../codecs/codec.ts';
import type { AnyMergeable } from '../store/mergeable.ts';

/** How a gossiped store behaves. Everything has a default. Times are in milliseconds. */
export interface MemberlistKvSettings {
  /**
   * Adds a random suffix to the name, so that a restarted process counts as a new member. Default true.
   * As -memberlist.randomize-node-name in dskit.
   */
  readonly randomizeName: boolean;
  /**
   * Members to join: `host:port`, or a name to look up with `dns+`, `dnssrv+` or `dnssrvnoa+` in front. One entry may
   * hold several with commas. Default: none, then the store works alone. As -memberlist.join in dskit.
   */
  readonly join: readonly string[];
  /** Shortest wait between two attempts to join. Default 1 s. As -memberlist.min-join-backoff in dskit. */
  readonly minJoinBackoffMs: number;
  /** Longest wait between two attempts to join. Default 1 minute. As -memberlist.max-join-backoff in dskit. */
  readonly maxJoinBackoffMs: number;
  /** Attempts to join; 0 never gives up. Default 10. As -memberlist.max-join-retries in dskit. */
  readonly maxJoinRetries: number;
  /** Fail the start when no member answers. Default false. As -memberlist.abort-if-fast-join-fails in dskit. */
  readonly abortIfFastJoinFails: boolean;
  /** Stop the store when the last attempt to join fails. Default false. As -memberlist.abort-if-join-fails in dskit. */
  readonly abortIfJoinFails: boolean;
  /** Time between two joins of everybody in `join`; 0: never. Default 0. As -memberlist.rejoin-interval in dskit. */
  readonly rejoinIntervalMs: number;
  /**
   * Time between two joins of those in `join` that are not members now, so that a member that was cut off finds its
   * cluster again; 0: never. Default 0. dskit has nothing like it. K-38
   */
  readonly rejoinMissingIntervalMs: number;
  /**
   * How long a value remembers removed items, so that no member brings them back; 0: for ever. Default 5 minutes.
   * As -memberlist.left-ingesters-timeout in dskit.
   */
  readonly tombstoneTimeoutMs: number;
  /**
   * How long the store remembers deleted keys, so that no member brings them back; 0: for ever. Default 30 s.
   * As -memberlist.obsolete-entries-timeout in dskit.
   */
  readonly deletedKeyTimeoutMs: number;
  /** Tells watchers of changed keys at most this often; 0: at once. Default 0. As -memberlist.notify-interval in dskit. */
  readonly notifyIntervalMs: number;
  /** Changes that one `watchPrefix` keeps for its reader; more are dropped and counted. Default 128. */
  readonly watchPrefixBufferSize: number;
  /** How long leaving waits until own changes are sent; 0: without limit. Default 10 s. */
  readonly flushTimeoutMs: number;
  /**
   * How long leaving waits until the others know of it; 0: without limit. Default 20 s. As -memberlist.leave-timeout in
   * dskit.
   */
  readonly leaveTimeoutMs: number;
  /** Bytes of messages to keep for the status page, for each direction; 0: none. Default 0. */
  readonly historyBytes: number;
  /**
   * Keys that the store holds. When it is full, keys of members over their budget make room for new ones; if there are
   * none, new keys are refused. Keys that a program here writes or watches are never evicted. Default 10 000.
   */
  readonly maxKeys: number;
  /** The same for the bytes of all values, as they are sent. Default 16 MiB: peers refuse full states above 20 MiB. */
  readonly maxBytes: number;
  /** How much of the store one IP address may fill before its keys can be evicted, in percent. Default 1. */
  readonly maxSenderPercent: number;
}

/** The defaults of {@link MemberlistKvSettings}, as in dskit. */
export const memberlistKvDefaults: MemberlistKvSettings = {
  randomizeName: true,
  join: [],
  minJoinBackoffMs: 1000,
  maxJoinBackoffMs: 60_000,
  maxJoinRetries: 10,
  abortIfFastJoinFails: false,
  abortIfJoinFails: false,
  rejoinIntervalMs: 0,
  rejoinMissingIntervalMs: 0,
  tombstoneTimeoutMs: 300_000,
  deletedKeyTimeoutMs: 30_000,
  notifyIntervalMs: 0,
  watchPrefixBufferSize: 128,
  flushTimeoutMs: 10_000,
  leaveTimeoutMs: 20_000,
  historyBytes: 0,
  maxKeys: 10_000,
  maxBytes: 16 * 1024 * 1024,
  maxSenderPercent: 1,
};

/** What happened to the members of a store: the events of gossip, and this one. */
export type KvEvent =
  | MemberEvent
  /** Addresses to join that were not members were joined again, and `reached` of them answered. */
  | {
      readonly type: 'rejoined';
      readonly addresses: readonly string[];
      readonly reached: number;
    };

/** What a gossiped store is made of, and the settings that differ from their defaults. */
export interface MemberlistKvOptions extends Partial<MemberlistKvSettings> {
  /** Name of this member, unique in the cluster. */
  readonly name: string;
  /** Codecs of all values that this member stores and passes on. Of two with one id the later one counts. */
  readonly codecs: readonly Codec<AnyMergeable>[];
  readonly runtime: Runtime;
  /** Belongs to the store from now on, and is closed with it. */
  readonly transport: Transport;
  /** Looks up the entries of `join` that have a discovery prefix. */
  readonly dns: Pick<DnsProvider, 'resolve'>;
  /** Looks up the addresses of a host name, for the other entries of `join`. */
  readonly resolveHost: (
    host: string,
    options: { readonly signal?: AbortSignal },
  ) => Promise<readonly string[]>;
  /**
   * Called at once with each event, in order. It must not change anything. For simulators and journals; other programs
   * read `memberlist.events()`.
   */
  readonly onEvent?: (event: KvEvent) => void;
  /**
   * What this member says about itself, at most 512 bytes. Others see it as `Member.meta`. Asked for at the start and by
   * `Memberlist.updateMeta`. Default: nothing, as in dskit. K-60
   */
  readonly meta?: () => Uint8Array;
  /** Is told the round trip of each ping that was answered. Default: nobody is told. */
  readonly ping?: PingDelegate;
  /**
   * Whether the start is over as soon as this member knows another one; it contacts the rest in the background. Others send
   * it requests from the first contact on, and addresses that do not answer take 2 seconds each. Default false, as in dskit.
   */
  readonly startAfterFirstAnswer?: boolean;
  /** Default: nothing is measured. */
  readonly metrics?: Registerer;
  /** Settings of the gossip protocol that differ from `gossipPresets.dskit`. Members of one cluster expect the same. */
  readonly gossip?: Partial<GossipConfig>;
  /** Shared between members in one process to keep the data about each member once. Default: one of its own. */
  readonly pool?: MemberPool;
}

/** Overrides of built-in constants, which only deprecated options set. */
interface Tuning {
  readonly cas?: { readonly casAttempts?: number; readonly casNoChangeWaitMs?: number };
  readonly maxQueuedMessages?: number;
  readonly rejoinJitter?: number;
}

/** The options with all settings. */
export type AllKvOptions = MemberlistKvOptions &
  Tuning &
  MemberlistKvSettings & { readonly gossip: GossipConfig };

export function withDefaults(options: MemberlistKvOptions): AllKvOptions {
  const gossip = { ...gossipPresets.dskit, ...withoutUndefined(options.gossip ?? {}) };
  return { ...memberlistKvDefaults, ...withoutUndefined(options), gossip };
}
