import {
  DEFAULT_KEEP_LAST_GOOD_MS,
  DnsProvider,
  DnsQueryError,
  joinEntries,
  type Resolution,
  type Resolver,
} from '@ml/dns-discovery';
import type { Member, MemberEvent } from '@ml/gossip';
import {
  type AnyMergeable,
  type Codec,
  counterCodec,
  type Journal,
  KvClosedError,
  type MemberlistKv,
  type MemberlistKvOptions,
  prepareMemberlistKv,
} from '@ml/kv';
import { usageStatsCodec, versionsCodec } from '@ml/kv/pyroscope';
import { noMetrics, withMetricPrefix } from '@ml/metrics';
import {
  assert,
  assertNever,
  errorMessage,
  onAbort,
  type ReadyOptions,
  throwIfAborted,
  untilReady,
  withoutUndefined,
} from '@ml/runtime';
import { type Address, formatAddress } from '@ml/transport';
import { type JoinProgress, type JoinReadiness, joinReadiness } from './readiness.ts';

/** What a member of a cluster is made of, and the settings that differ from their defaults. */
export interface ClusterOptions
  extends Omit<MemberlistKvOptions, 'codecs' | 'dns' | 'resolveHost'> {
  /** Looks up the names in `join`. */
  readonly resolver: Resolver;
  /**
   * Codecs of the values that this member stores and passes on, `ringCodec` for example. Those of counters and of the
   * values that Pyroscope gossips beside its rings are always there.
   */
  readonly codecs?: readonly Codec<AnyMergeable>[];
  /**
   * Time between attempts to join the addresses in `join` that are not members now. This brings a member back that was
   * cut off for long. In milliseconds; 0 turns it off, as in dskit. Default 1 minute. S-20
   */
  readonly rejoinMissingIntervalMs?: number;
  /**
   * How long to keep the last addresses of a name in `join` that DNS does not find any more. In milliseconds; 0 drops
   * them at once, as in dskit. Default 10 minutes. S-21
   */
  readonly keepLastGoodMs?: number;
}

/** Where a cluster differs from dskit by default. */
export const clusterDefaults: Required<
  Pick<ClusterOptions, 'rejoinMissingIntervalMs' | 'keepLastGoodMs'>
> = { rejoinMissingIntervalMs: 60_000, keepLastGoodMs: DEFAULT_KEEP_LAST_GOOD_MS };

/** A member that is not started: it has sent nothing yet, but already says how far it is. */
export function prepareCluster(options: ClusterOptions): ClusterNode {
  return new ClusterNode(options);
}

/** A started member. @throws as {@link ClusterNode.start} */
export async function startCluster(
  options: ClusterOptions & { readonly signal?: AbortSignal },
): Promise<ClusterNode> {
  const cluster = new ClusterNode(options);
  await cluster.start(options);
  return cluster;
}

/**
 * Gossip, the store and readiness: the base of `joinCluster()`, `ml-server` and the simulator. Closing it without
 * {@link ClusterNode.leave} looks like a crash to the others.
 */
export class ClusterNode implements AsyncDisposable {
  /** The key-value store that all members share. It is in memory only, and lives as long as one member does. */
  readonly kv: MemberlistKv;
  /** Where other members reach this one. */
  readonly address: Address;
  /** Resolves the join entries, and holds their last addresses. */
  readonly dns: DnsProvider;
  readonly #entries: readonly string[];
  readonly #closed = new AbortController();
  #resolution: Resolution | undefined;
  #progress: JoinProgress = { type: 'pending' };
  #startedAt = 0;

  constructor(options: ClusterOptions & { readonly signal?: AbortSignal }) {
    const {
      resolver,
      keepLastGoodMs,
      signal: _,
      ...settings
    } = { ...clusterDefaults, ...withoutUndefined(options) };
    const { runtime, transport, metrics = noMetrics } = settings;
    const dns = new DnsProvider({
      resolver,
      runtime,
      // S-7
      metrics: withMetricPrefix(metrics, '', { name: 'memberlist' }),
      signal: this.#closed.signal,
      keepLastGoodMs,
    });
    this.#entries = joinEntries(options.join ?? []);
    this.dns = dns;
    this.address = transport.advertised;
    this.kv = prepareMemberlistKv({
      ...settings,
      codecs: [counterCodec, versionsCodec, usageStatsCodec, ...(options.codecs ?? [])],
      dns: {
        resolve: async (specs, wait) => {
          this.#resolution = await dns.resolve(specs, wait);
          return this.#resolution;
        },
      },
      resolveHost: async (host, wait) => await addressesOf(host, dns, wait),
    });
  }

  /**
   * Starts to gossip and contacts a few members. Joining goes on after that, see {@link ClusterNode.ready}. When it rejects,
   * everything is closed.
   * @throws {FastJoinError} when nobody answers and `abortIfFastJoinFails` is set @throws {GossipConfigError}
   */
  async start({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    this.#startedAt = this.kv.runtime.clock.now();
    // Leaving ends a start that is under way.
    using _abort = onAbort(signal, () => void this.kv.leave());
    this.kv.joined().then(
      (count) => {
        this.#progress = { type: 'answered', count };
      },
      (error: unknown) => {
        this.#progress = { type: 'failed', error };
      },
    );
    try {
      await this.kv.start();
    } catch (error) {
      await this.close();
      throwIfAborted(signal, 'starting the cluster');
      throw error;
    }
  }

  /**
   * Members that are alive or suspect, this one included, in no particular order. One that leaves is missing within a
   * second, one that crashes after about half a minute. Empty before the start.
   */
  members(): readonly Member[] {
    return this.kv.memberlist?.members() ?? [];
  }

  /**
   * What happens to members from now on. A slow reader gets one event of type `dropped` for those it missed. Ends when
   * the cluster is closed. Works only after the start.
   */
  events(options?: { readonly signal?: AbortSignal }): AsyncIterableIterator<MemberEvent> {
    const { memberlist } = this.kv;
    assert(memberlist !== undefined, 'the cluster has not been started');
    return memberlist.events(options);
  }

  /** What happened lately to members, keys and the instances of the rings that this program has joined. */
  get journal(): Journal {
    return this.kv.journal;
  }

  /** Whether this member has found its cluster, and if not, what it waits for. */
  readiness(): JoinReadiness {
    const { state, runtime, memberlist } = this.kv;
    switch (state.type) {
      case 'new':
        return { type: 'waiting', stage: 'start', reason: 'the node has not been started' };
      case 'failed':
        return { type: 'waiting', stage: 'failed', reason: errorMessage(state.error) };
      case 'stopping':
      case 'terminated':
        return { type: 'waiting', stage: 'stopping', reason: 'the node is leaving' };
      case 'starting':
      case 'running':
        return joinReadiness({
          entries: this.#entries,
          progress: this.#progress,
          resolution: this.#resolution,
          members: memberlist?.memberCount ?? 1,
          unreachableAt:
            memberlist?.isReachable === false ? formatAddress(this.address) : undefined,
          upMs: runtime.clock.now() - this.#startedAt,
        });
      default:
        return assertNever(state);
    }
  }

  /**
   * Resolves when this member has found its cluster.
   * @throws {NotReadyInTimeError} after a minute, unless `timeoutMs` says otherwise; the message has the reason of
   * {@link readiness} @throws {KvClosedError} when the member leaves, is closed or has failed
   */
  async ready(options?: ReadyOptions): Promise<void> {
    const waitingFor = (): string | undefined => {
      const readiness = this.readiness();
      if (readiness.type === 'ready') return undefined;
      if (readiness.stage !== 'failed' && readiness.stage !== 'stopping') return readiness.reason;
      const { state } = this.kv;
      throw new KvClosedError(state.type === 'failed' ? { cause: state.error } : {});
    };
    await untilReady(this.kv.runtime, waitingFor, options);
  }

  /**
   * Sends what this member wrote, for up to 10 seconds, and tells the others that it leaves. Never rejects; a second call
   * waits for the first.
   */
  async leave(): Promise<void> {
    await this.kv.leave();
  }

  /** Stops at once. Without {@link leave} this looks like a crash to the others. A second call waits for the first. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.kv.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}

/** The addresses of a plain host name. Gossip expects an error where there are none. */
async function addressesOf(
  host: string,
  dns: DnsProvider,
  options: { readonly signal?: AbortSignal },
): Promise<readonly string[]> {
  const addresses = await dns.lookupHost(host, options);
  if (addresses.length > 0) return addresses;
  throw new DnsQueryError(host, `the name ${JSON.stringify(host)} has no address`);
}
