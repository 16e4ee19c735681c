import type { Clock, Timer } from '@ml/runtime';
import { LimitedLog, onAbort } from '@ml/runtime/internal';
import { LRUCache } from 'lru-cache';
import type { FeatureContext } from '../../peers/context.ts';
import type { Count, Increment } from '../core/operation.ts';
import type { ShardedStore } from '../sharded-store.ts';
import { ClosedKeys } from './closed-keys.ts';
import { type Terms, thresholdOf } from './terms.ts';

const SETTLE_INTERVAL_MS = 50;
/**
 * For how many keys the owner's last count is remembered. It is only reported to the caller, and never decides a hit.
 */
const MAX_KNOWN_KEYS = 10_000;
/**
 * For how many keys hits can be unsettled. Hits of further keys wait for their owner: without that backpressure, a flood of new
 * keys would queue settlements faster than owners take them.
 */
const MAX_ACCOUNTS = 5000;
const LOG_INTERVAL_MS = 600_000;

/** The hits of one key that this member has allowed, and that the key's owner has not confirmed yet. */
interface Account {
  /** The time at which each hit was allowed, for the hits that have not been sent to the owner yet. */
  readonly unsent: number[];
  /** The number of unconfirmed hits, whether they have been sent or not. */
  hits: number;
  /** The report to the owner that is in flight. Never rejects. */
  settling: Promise<void> | undefined;
}

/** Allows hits from this member's share, and *settles* them: it reports them to the owners of their keys. */
export class Spender {
  readonly closed: ClosedKeys = new ClosedKeys();
  readonly #context: FeatureContext;
  readonly #store: ShardedStore;
  readonly #terms: Terms;
  readonly #log: LimitedLog;
  readonly #accounts = new Map<string, Account>();
  readonly #known = new LRUCache<string, { readonly count: number; readonly endsAt: number }>({
    max: MAX_KNOWN_KEYS,
  });
  #timer: Timer | undefined;

  constructor(context: FeatureContext, store: ShardedStore, terms: Terms) {
    this.#context = context;
    this.#store = store;
    this.#terms = terms;
    this.#log = new LimitedLog(context.runtime, { intervalMs: LOG_INTERVAL_MS });
    onAbort(context.signal, () => this.#timer?.[Symbol.dispose]());
  }

  get isSettled(): boolean {
    return this.#accounts.size === 0;
  }

  /**
   * Allows a hit, and returns the key's count as far as this member knows it. Undefined if the key's owner has to
   * decide.
   */
  spend(key: string, share: number, now: number): Count | undefined {
    const account = this.#accounts.get(key) ?? { unsent: [], hits: 0, settling: undefined };
    if (account.hits >= share || this.closed.has(key, now)) return undefined;
    if (account.hits === 0) {
      if (this.#accounts.size >= MAX_ACCOUNTS) return undefined;
      this.#accounts.set(key, account);
    }
    account.hits += 1;
    account.unsent.push(now);
    // Reports at once when half of the share is used, so that a busy key's share is free again before it runs out.
    if (account.unsent.length > share / 2) this.#send(key, account);
    else this.#settleSoon();
    const { limit, windowMs } = this.#terms;
    const known = this.#known.get(key);
    if (known === undefined || known.endsAt <= now) return [account.hits, windowMs];
    return [Math.min(limit, known.count + account.hits), known.endsAt - now];
  }

  /** Records a count that the key's owner has sent. */
  learn(key: string, [count, leftMs]: Count): void {
    const now = this.#context.runtime.clock.now();
    this.#known.set(key, { count, endsAt: now + leftMs });
    // Above the threshold, the reserve no longer has room for a whole share of each member.
    if (count > thresholdOf(this.#terms)) this.closed.close(key, leftMs, now);
  }

  /** Waits until the hits so far are settled, and forgets the counts. @param key undefined: all keys */
  async reset(key: string | undefined): Promise<void> {
    await this.settle(key);
    if (key === undefined) this.#known.clear();
    else this.#known.delete(key);
  }

  /** Waits until the hits so far are settled. Never rejects. @param key undefined: all keys */
  async settle(key: string | undefined): Promise<void> {
    if (key === undefined) {
      await Promise.all([...this.#accounts.keys()].map((each) => this.settle(each)));
      return;
    }
    const account = this.#accounts.get(key);
    if (account === undefined) return;
    await account.settling;
    this.#send(key, account);
    await account.settling;
  }

  #settleSoon(): void {
    const { runtime, signal } = this.#context;
    if (this.#timer !== undefined || signal.aborted) return;
    this.#timer = runtime.timers.after(SETTLE_INTERVAL_MS, () => {
      this.#timer = undefined;
      this.closed.sweep(runtime.clock.now());
      for (const [key, account] of this.#accounts) this.#send(key, account);
    });
  }

  #send(key: string, account: Account): void {
    if (account.unsent.length > 0) account.settling ??= this.#deliver(key, account);
  }

  async #deliver(key: string, account: Account): Promise<void> {
    const { clock } = this.#context.runtime;
    const { windowMs } = this.#terms;
    const settlement = settlementOf(clock, account.unsent.splice(0), windowMs);
    try {
      const count = await this.#store.ask<unknown>(key, settlement);
      // The answer has no count if the window of these hits has ended.
      if (Array.isArray(count)) this.learn(key, [Number(count[0]), Number(count[1])]);
    } catch (err) {
      // Closes the key. Otherwise a member that is cut off from the owner would allow a whole share again after each
      // failure.
      this.closed.close(key, windowMs, clock.now());
      const fields = { err, store: this.#store.name };
      this.#log.warn(fields, 'hits that a rate limit allowed from escrow may not be counted');
    }
    account.settling = undefined;
    account.hits -= settlement.by;
    if (account.hits === 0) this.#accounts.delete(key);
    else this.#settleSoon();
  }
}

/** The operation that reports hits to their key's owner. The owner counts them without checking the limit. */
function settlementOf(clock: Clock, allowedAt: readonly number[], windowMs: number): Increment {
  return {
    type: 'increment',
    by: allowedAt.length,
    ttlMs: windowMs,
    /** A getter, so that a repeated request has the hits' present ages. */
    get agesMs(): readonly number[] {
      const now = clock.now();
      return allowedAt.map((at) => Math.floor(now - at));
    },
  };
}
