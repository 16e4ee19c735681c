import type { MemberlistKv } from '@ml/kv';
import {
  LimitedLog,
  type Random,
  type Runtime,
  sleep,
  timeoutSignal,
  untilAborted,
} from '@ml/runtime';
import type { Members } from '../../members/members.ts';
import type { Messages } from '../../messages/messages.ts';
import { decodeBatch } from '../core/batch.ts';
import type { Entry, Table } from '../core/table.ts';
import type { WriteClock } from '../core/write-clock.ts';
import { AntiEntropy } from './anti-entropy.ts';
import { catchUp } from './catch-up.ts';
import { handOver } from './handover.ts';
import { KvMirror } from './kv-mirror.ts';
import { type Peer, Peers } from './peers.ts';
import { type Phase, TOPIC } from './protocol.ts';

/** How often the root is compared with a random peer. */
const SYNC_INTERVAL_MS = 1000;
/**
 * Writers push until they are acknowledged, so only a change of members leaves differences behind. This long after the last
 * one, the root is compared less often.
 */
const CALM_AFTER_MS = 10_000;
const CALM_SYNC_INTERVAL_MS = 5000;
/** The interval for an empty table, once the members have not changed for as long. Many programs use no map. */
const EMPTY_SYNC_INTERVAL_MS = 60_000;
/** A longer time between two ticks means a pause during which the others may have declared this member dead. */
const PAUSE_MS = 1800;
/** After this long, join addresses that have not answered count as failed. */
const SEARCH_LIMIT_MS = 10_000;
/** How long reads wait when a loaded member catches up again. */
const RELOAD_LIMIT_MS = 5000;
/**
 * How long a write gets to reach members of f3c18ef by gossip. They acknowledge only push/pulls, and one for each write
 * would overload them.
 */
const LEGACY_GOSSIP_MS = 100;
const LOG_INTERVAL_MS = 60_000;

export interface ReplicatorOptions {
  readonly kv: MemberlistKv;
  readonly members: Members;
  readonly messages: Messages;
  readonly table: Table;
  readonly clock: WriteClock;
  readonly tombstoneTtlMs: number;
  /** Aborts when the cluster is closed. */
  readonly signal: AbortSignal;
  /** Called whenever the member has caught up, before reads continue. */
  readonly onLoaded: () => void;
}

/** Keeps the table equal to those of the other members, from the first copy to the handover. */
export class Replicator {
  readonly mirror: KvMirror;
  readonly #options: ReplicatorOptions;
  readonly #runtime: Runtime;
  readonly #random: Random;
  readonly #log: LimitedLog;
  readonly #peers: Peers;
  readonly #antiEntropy: AntiEntropy;
  /** Peers with a comparison in progress that nobody waits for. */
  readonly #syncing = new Set<Peer>();
  #stage: 'new' | 'loading' | 'loaded' = 'new';
  #loading: Promise<void> | undefined;
  #hasSearched: boolean = false;
  /** It found nobody at the start, and has met nobody since. */
  #isAlone: boolean = false;
  #isLeaving: boolean = false;
  #ticker: Disposable | undefined;
  #tickedAt = 0;
  #syncedAt = 0;

  constructor(options: ReplicatorOptions) {
    const { kv, table } = options;
    const { runtime } = kv;
    this.#options = options;
    this.#runtime = runtime;
    this.#random = runtime.random.fork('maps');
    this.#log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
    this.mirror = new KvMirror(options);
    this.#peers = new Peers({
      ...options,
      runtime,
      phase: () => this.#phase,
      onAdded: (peer) => this.#onAdded(peer),
      onLegacy: () => this.mirror.startExporting(),
      onReunited: (peer, apartMs) => this.#onReunited(peer, apartMs),
    });
    this.#antiEntropy = new AntiEntropy(runtime, table, this.#peers);
    this.#peers.handle(TOPIC.push, (body) => {
      for (const item of decodeBatch(body, runtime.clock.now())) table.merge(item);
    });
    this.#peers.handle(TOPIC.handover, async (_body, from) => {
      if (!this.#isLeaving) await this.#antiEntropy.pull(from);
    });
  }

  /** Whether the member has caught up once. */
  get isLoaded(): boolean {
    return this.#stage === 'loaded';
  }

  /** Call it when gossip has started. */
  start(): void {
    const { kv, members } = this.#options;
    const { clock, timers } = this.#runtime;
    this.#peers.start();
    this.mirror.start();
    this.#tickedAt = clock.now();
    this.#ticker = timers.every(SYNC_INTERVAL_MS, () => this.#tick());
    // A start ends without another member only after it has tried every join address.
    if (members.members.length <= 1 && this.#peers.all.length === 0) {
      this.#hasSearched = true;
      this.#isAlone = true;
      this.#stage = 'loaded';
      return;
    }
    const limit = timeoutSignal(this.#runtime, { limitMs: SEARCH_LIMIT_MS, what: 'joining' });
    const onSearched = (): void => {
      limit[Symbol.dispose]();
      this.#hasSearched = true;
    };
    kv.joined({ signal: limit.signal }).then(onSearched, onSearched);
    this.#stage = 'loading';
    this.#load(Number.POSITIVE_INFINITY);
  }

  /** What a read at this time has to wait for, if anything. Never rejects. */
  loading(now: number): Promise<void> | undefined {
    if (now - this.#tickedAt > PAUSE_MS) {
      this.#tickedAt = now;
      this.#reload();
    }
    return this.#loading;
  }

  /** Sends a write of this member to all others. */
  push(entry: Entry): void {
    for (const peer of this.#peers) peer.outbox.add(entry);
  }

  /** Resolves when each member has acknowledged all writes so far, or is gone. Rejects only when the signal aborts. */
  async flush(signal: AbortSignal): Promise<void> {
    const flushed = this.#peers.all.map(async (peer) => {
      await peer.outbox.flush();
      if (peer.phase === 'legacy') await sleep(this.#runtime, LEGACY_GOSSIP_MS, { signal });
    });
    await untilAborted(Promise.all(flushed), signal, 'replicating a write');
  }

  /** Returns when a member that stays has all that this one holds, or there is none. Never rejects. */
  async handOver(limitMs: number): Promise<void> {
    const { table, signal } = this.#options;
    const runtime = this.#runtime;
    this.#isLeaving = true;
    if (this.#stage === 'new') return;
    this.mirror.update();
    if (table.isEmpty) return;
    const what = 'handing over the maps';
    using limit = timeoutSignal(runtime, { limitMs, what, signal });
    const result = await handOver({
      runtime,
      peers: this.#peers,
      signal: limit.signal,
      handTo: async (peer) => {
        if (peer.phase === 'legacy') await this.mirror.exchangeWith(peer.member.id);
        else await this.#peers.request(peer, TOPIC.handover);
      },
    });
    if (result === 'done') return;
    const items = table.sizes().reduce((sum, size) => sum + size.items, 0);
    if (result === 'alone' && !this.#peers.hasLost()) {
      const level = items > 0 ? 'warn' : 'info';
      runtime.log[level]({ items }, 'the last member is leaving, and the maps are lost with it');
    } else {
      runtime.log.warn(
        { items },
        'leaving, but no other member has confirmed that it has the maps',
      );
    }
  }

  close(): void {
    this.#ticker?.[Symbol.dispose]();
    this.#peers.close();
  }

  get #phase(): Phase {
    if (this.#isLeaving) return 'leaving';
    if (this.#stage === 'loaded') return 'loaded';
    const hasSource = this.#peers.all.some(({ phase }) => phase === 'loaded');
    return this.#hasSearched && !hasSource ? 'waiting' : 'loading';
  }

  #tick(): void {
    const now = this.#runtime.clock.now();
    const isLoading = this.loading(now) !== undefined;
    this.#tickedAt = now;
    if (now - this.#syncedAt < this.#syncGapMs(now - this.#peers.changedAt)) return;
    const peers = this.#peers.all;
    const current = peers.filter(({ phase }) => phase !== 'legacy');
    if (peers.every(({ phase }) => phase !== 'legacy' && phase !== 'unknown')) this.mirror.drop();
    if (isLoading || current.length === 0) return;
    this.#syncedAt = now;
    const peer = current[this.#random.int(current.length)];
    if (peer !== undefined) void this.#syncUnwatched(peer);
  }

  #syncGapMs(calmMs: number): number {
    if (calmMs <= CALM_AFTER_MS) return 0;
    const isUnused = calmMs > EMPTY_SYNC_INTERVAL_MS && this.#options.table.isEmpty;
    return isUnused ? EMPTY_SYNC_INTERVAL_MS : CALM_SYNC_INTERVAL_MS;
  }

  #onAdded(peer: Peer): void {
    if (this.#stage === 'new') return;
    // If this member was the one that could not find its cluster, all data is with the peer.
    if (this.#isAlone) this.#reload();
    else void this.#syncUnwatched(peer);
    this.#isAlone = false;
  }

  #onReunited({ member }: Peer, apartMs: number): void {
    const { tombstoneTtlMs } = this.#options;
    if (apartMs <= tombstoneTtlMs) return;
    this.#log.warn(
      { member: member.id, apartMs: Math.round(apartMs), tombstoneTtlMs },
      'members were apart for longer than deletes are remembered: deleted map items may return',
    );
  }

  #reload(): void {
    const isNeeded = this.#loading === undefined && this.#peers.all.length > 0;
    if (this.#stage === 'loaded' && isNeeded) this.#load(RELOAD_LIMIT_MS);
  }

  #load(limitMs: number): void {
    const { signal } = this.#options;
    const limit = timeoutSignal(this.#runtime, { limitMs, what: 'catching up', signal });
    const rounds = catchUp({
      runtime: this.#runtime,
      peers: this.#peers,
      signal: limit.signal,
      sync: (peer) => this.#sync(peer),
      hasSearched: () => this.#hasSearched,
      isEmpty: () => this.#options.table.isEmpty,
      wasLoaded: this.isLoaded,
    });
    const onEnd = (): void => {
      limit[Symbol.dispose]();
      if (!this.isLoaded && this.#peers.hasLost() && this.#peers.all.length === 0) {
        this.#runtime.log.warn({}, 'lost contact while catching up: the maps may be incomplete');
      }
      this.mirror.update();
      this.#stage = 'loaded';
      this.#loading = undefined;
      this.#options.onLoaded();
    };
    this.#loading = untilAborted(rounds, limit.signal, 'catching up').then(onEnd, onEnd);
  }

  async #syncUnwatched(peer: Peer): Promise<void> {
    if (this.#syncing.has(peer)) return;
    this.#syncing.add(peer);
    await this.#sync(peer);
    this.#syncing.delete(peer);
  }

  /** As `AntiEntropy.sync`, for a peer of either version. */
  async #sync(peer: Peer): Promise<boolean> {
    if (peer.phase !== 'legacy' && (await this.#antiEntropy.sync(peer))) return true;
    if (peer.phase !== 'legacy') return false;
    try {
      await this.mirror.exchangeWith(peer.member.id);
      return true;
    } catch (err) {
      this.#runtime.log.debug({ member: peer.member.id, err }, 'exchanging maps failed');
      return false;
    }
  }
}
