import type { Memberlist } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
import { joinPairs } from '../../codecs/full-state.ts';
import type { KvStore } from '../../store/store.ts';
import { type Pulled, StatePuller } from '../joining/state-puller.ts';
import type { KvEvent } from '../options.ts';
import { isPrivateCodec } from '../private-codecs.ts';
import { type LiveItems, liveItems, ReplicaAudit } from './replica-audit.ts';
import type { ValuesRefusal } from './values-refusal.ts';

const TICK_MS = 1000;
/** A longer gap between two ticks means that this process was paused. */
const PAUSE_MS = 2500;
/**
 * How long an observer relays nothing after a pause or a partition, so that the old messages that sockets have buffered
 * can drain.
 */
const MUTE_MS = 5000;
/**
 * The time limit for pulling a state on behalf of another member. It is half of dskit's default stream timeout, within
 * which the asking member needs the answer.
 */
const PROXY_LIMIT_MS = 1000;
/** An observer drops the entries that the cluster no longer has this often. */
const AUDIT_INTERVAL_MS = 60_000;
/**
 * How soon an audit runs after a member has joined or become suspect. Both can mean that the cluster was reinstalled:
 * the new member may belong to the new installation, and the suspect to the old one.
 */
const AUDIT_SOON_MS = 5000;
const AUDIT_LIMIT_MS = 10_000;
/**
 * An audit lists this member's items, and then drops those that other members lack. It waits this long in between, so
 * that a new item which reached this member first has time to reach the others.
 */
const SPREAD_MS = 3000;
const REPEAT_EVERY_MS = 5000;
const REPEAT_FOR_MS = 120_000;

export interface ObserverOptions {
  readonly runtime: Runtime;
  readonly handOverUnknownCodecs: boolean;
}

/** What an observer needs of its member. */
export interface ObserverMember {
  readonly store: KvStore;
  readonly memberlist: Memberlist | undefined;
  readonly refusal: Pick<ValuesRefusal, 'hasMetProgram'> | undefined;
}

/**
 * The observer rule (K-65): a member sends an observed value only as it receives it, never from memory. An observer's
 * replica can outlive the cluster or miss a tombstone, and a ring entry from that replica would then stay in the
 * cluster for good.
 *
 * - Full states leave observed keys out. A member that asks for a full state gets those keys from a third member's
 *   state, which is pulled for that request.
 * - Changes are relayed, except around a pause or isolation, when queues and sockets hold old changes.
 * - A periodic audit drops from the replica what the cluster no longer has.
 */
export class Observer implements Disposable {
  readonly #options: ObserverOptions;
  readonly #member: ObserverMember;
  readonly #puller: StatePuller;
  readonly #timer: Disposable;
  readonly #codecIds = new Set<string>();
  #removals: { readonly resend: () => void; readonly until: number }[] = [];
  #repeatAt = 0;
  #observesAll: boolean = false;
  #isIsolated: boolean = false;
  #tickedAt: number;
  #tickedUnixMs: number;
  #mutedUntil = Number.NEGATIVE_INFINITY;
  #auditAt: number;
  /** The items that the next audit checks, and when it may start. */
  #pending: { readonly items: LiveItems; readonly at: number } | undefined;
  #isAuditing: boolean = false;
  #proxying: Promise<Pulled> | undefined;

  constructor(options: ObserverOptions, member: ObserverMember) {
    const { clock, timers } = options.runtime;
    this.#options = options;
    this.#member = member;
    this.#puller = new StatePuller(options.runtime);
    this.#tickedAt = clock.now();
    this.#tickedUnixMs = clock.unixMs();
    this.#auditAt = clock.now() + AUDIT_INTERVAL_MS;
    this.#timer = timers.every(TICK_MS, () => this.#tick());
  }

  /** Observes the keys of a codec that this member does not write. Without an id: all keys. */
  add(codecId: string | undefined): void {
    if (codecId === undefined) this.#observesAll = true;
    else this.#codecIds.add(codecId);
  }

  get observesAll(): boolean {
    return this.#observesAll;
  }

  observes(key: string, codecId: string): boolean {
    if (this.#observesAll) return true;
    return this.#codecIds.has(codecId) && !this.#member.store.isWrittenHere(key);
  }

  /** Whether a received change may be queued for others. */
  mayRelay(key: string, codecId: string): boolean {
    return this.#tickedAt >= this.#mutedUntil || !this.observes(key, codecId);
  }

  /**
   * Gossips a removal that this member has made in an observed key, such as forgetting a ring instance, again and again
   * for two minutes. An observer's full states omit the key, so if the gossip were lost, no push/pull would repair
   * that. Repeating is safe, because tombstones cannot bring an entry back.
   */
  repeat(key: string, codecId: string, resend: () => void): void {
    const until = this.#options.runtime.clock.now() + REPEAT_FOR_MS;
    if (this.observes(key, codecId)) this.#removals.push({ resend, until });
  }

  /** Call it before queued changes are sent: after a pause, gossip may run before the next tick. */
  checkForPause(): void {
    if (this.#options.runtime.clock.now() - this.#tickedAt > PAUSE_MS) this.#mute();
  }

  onEvent({ type }: KvEvent): void {
    const { runtime } = this.#options;
    if (type === 'left' || type === 'died')
      this.#isIsolated = (this.#member.memberlist?.memberCount ?? 0) <= 1;
    if (type !== 'joined' && type !== 'suspected') return;
    // This member had no peers and now has one again. Its queued changes could not be sent in the meantime, and are
    // stale, so `#mute()` discards them.
    if (this.#isIsolated) this.#mute();
    this.#isIsolated = false;
    this.#auditAt = Math.min(this.#auditAt, runtime.clock.now() + AUDIT_SOON_MS);
  }

  /** The observed pairs as other members have them now, for the answer to a push/pull. Never rejects. */
  async proxiedState(isJoin: boolean, unknownKeys: readonly string[]): Promise<Uint8Array> {
    const { store, refusal } = this.#member;
    this.#proxying ??= this.#pullAll(unknownKeys).finally(() => {
      this.#proxying = undefined;
    });
    const { states } = await this.#proxying;
    const passesOnUnknown =
      isJoin && this.#options.handOverUnknownCodecs && !refusal?.hasMetProgram;
    const pairs = [...new Map(states.flatMap((state) => [...state])).values()].flat();
    return joinPairs(
      pairs
        .filter(({ pair }) => store.codecs.has(pair.codec) || passesOnUnknown)
        .filter(({ pair }) => !(refusal && isPrivateCodec(pair.codec)))
        .map(({ bytes }) => bytes),
    );
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
  }

  async #pullAll(unknownKeys: readonly string[]): Promise<Pulled> {
    const { runtime } = this.#options;
    const { store } = this.#member;
    const memberlist = this.#member.memberlist;
    const none = { states: [], haveAllAnswered: false };
    const keys = [...this.#liveItems().keys(), ...unknownKeys];
    if (memberlist === undefined || keys.length === 0) return none;
    const startedAt = runtime.clock.now();
    const pulled = await this.#puller.pull(memberlist, {
      limitMs: PROXY_LIMIT_MS,
      isWanted: ({ key, codec }) => this.observes(key, codec) || !store.codecs.has(codec),
      isEnough: (states) => keys.every((key) => states.some((state) => state.has(key))),
    });
    // Discards the answer if this process was paused meanwhile, because the answer is then as old as the pause.
    return runtime.clock.now() - startedAt > PAUSE_MS ? none : pulled;
  }

  #tick(): void {
    const { clock } = this.#options.runtime;
    this.checkForPause();
    // Also checks the wall clock, because the monotonic clock stands still while the machine is suspended.
    if (clock.unixMs() - this.#tickedUnixMs > PAUSE_MS) this.#mute();
    const now = clock.now();
    this.#tickedAt = now;
    this.#tickedUnixMs = clock.unixMs();
    if (now >= this.#repeatAt) {
      this.#repeatAt = now + REPEAT_EVERY_MS;
      this.#removals = this.#removals.filter(({ until }) => until > now);
      for (const { resend } of this.#removals) resend();
    }
    if (this.#isAuditing) return;
    if (this.#pending === undefined && now >= this.#auditAt) {
      this.#auditAt = now + AUDIT_INTERVAL_MS;
      this.#pending = { items: this.#liveItems(), at: now + SPREAD_MS };
    } else if (this.#pending !== undefined && now >= this.#pending.at) {
      void this.#audit(this.#pending.items);
      this.#pending = undefined;
    }
  }

  #mute(): void {
    const { runtime } = this.#options;
    const { store } = this.#member;
    this.#mutedUntil = runtime.clock.now() + MUTE_MS;
    this.#auditAt = Math.min(this.#auditAt, this.#mutedUntil);
    store.outbox.clear('gossip');
  }

  /** Never rejects. */
  async #audit(items: LiveItems): Promise<void> {
    const { runtime } = this.#options;
    const { store } = this.#member;
    const memberlist = this.#member.memberlist;
    if (memberlist === undefined || items.size === 0) return;
    const audit = new ReplicaAudit(store, items, runtime);
    this.#isAuditing = true;
    try {
      const pulled = await this.#puller.pull(memberlist, {
        limitMs: AUDIT_LIMIT_MS,
        isWanted: ({ key, codec }) => this.observes(key, codec),
        isEnough: (states) => audit.isDecided(states),
      });
      audit.apply(pulled, (key, codecId) => this.observes(key, codecId));
    } catch (err) {
      runtime.log.warn({ err }, 'observed values could not be compared with the cluster');
    } finally {
      this.#isAuditing = false;
    }
  }

  #liveItems(): LiveItems {
    return new Map(
      [...this.#member.store.entries()]
        .filter(([key, { codecId }]) => this.observes(key, codecId))
        .map(([key, entry]) => [key, liveItems(entry)] as const)
        .filter(([, items]) => items.length > 0),
    );
  }
}
