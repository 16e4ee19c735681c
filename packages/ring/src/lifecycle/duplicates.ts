import type { Runtime } from '@ml/runtime';
import { BoundedMap } from '@ml/runtime/internal';
import { type InstanceDesc, isOlder } from '../model/instance.ts';
import { NotReadyError } from './errors.ts';
import type { CommonLifecyclerOptions } from './types.ts';

/** After this many heartbeat periods without a heartbeat, another process with our id counts as gone. */
const QUIET_PERIODS = 1.5;
/** This many heartbeats prove that another process runs. Fewer may be late messages from before our own restart. */
const PROOF_HEARTBEATS = 3;
/**
 * A process that finds its id in the ring at another address waits for heartbeats of that entry before it takes the
 * entry over. This much is added to the wait, because those heartbeats may travel slowly. Their writer does not know of
 * this process yet, so it still batches them with those of other instances (heartbeat vectors) instead of broadcasting
 * them at once.
 */
const VECTOR_MARGIN_MS = 1000;
/**
 * {@link VECTOR_MARGIN_MS} is not added if the entry's heartbeat is already older than this. The longer wait could let
 * the heartbeat expire just before the takeover, so that the instance's keys would move to other instances and then
 * back.
 */
const MARGIN_AGE_MS = 5000;
/**
 * A process that starts and finds its id in the ring at another address normally waits, to see whether that entry still
 * gets heartbeats. With a heartbeat period of this length or more, it registers at once instead. After a crash, the
 * instance's keys would otherwise lead to a dead address for too long.
 */
const LONG_PERIOD_MS = 5000;
const MAX_DUPLICATES = 64;
const NAMING_HINT = 'set the option instance.id, under PM2 with NODE_APP_INSTANCE in it';

/** Another process with our id. */
interface Duplicate {
  /** The ring entry as the other process last wrote it. */
  readonly entry: InstanceDesc;
  /** When the other process's silence began, on the monotonic clock. */
  readonly silentSince: number;
  /** How many of the other process's heartbeats have arrived since we registered. */
  readonly heartbeats: number;
}

/**
 * Notices when other processes write the entry of our instance because they have the same id. These *duplicates* are
 * told apart by their addresses. All processes but the oldest are *standbys*: they write nothing, and are not ready
 * until the entry gets no more heartbeats. So an entry that a crash has left behind is soon taken over. R-51
 */
export class DuplicateWatch {
  /**
   * How long another process with our id must send no heartbeat before it counts as gone, so that this process may take
   * its ring entry over. It is {@link QUIET_PERIODS} heartbeat periods. `see()` doubles it for a process that has
   * already been seen to send a heartbeat.
   */
  readonly #quietMs: number;
  readonly #registersAtOnce: boolean;
  readonly #name: string;
  /** For how many milliseconds this process has lagged, so that a duplicate's heartbeats may be waiting unread. R-90 */
  readonly #behindMs: () => number;
  readonly #runtime: Pick<Runtime, 'clock' | 'log'>;
  /** The other processes with our id, by address. */
  readonly #others = new BoundedMap<string, Duplicate>(MAX_DUPLICATES);
  /**
   * The newest heartbeat seen from each address. It is kept after the duplicate has gone, because the duplicate's last
   * entry stays in the ring and must not count again.
   */
  readonly #newest = new BoundedMap<string, number>(MAX_DUPLICATES);
  /** The entry as this process last wrote it. */
  #own: InstanceDesc | undefined;
  /** When this process registered, or took the entry over. */
  #claimedAt = 0;
  /** When a peer last sent the entry of another process. */
  #contestedAt = Number.NEGATIVE_INFINITY;
  #isStandby: boolean = false;

  constructor(options: CommonLifecyclerOptions, heartbeatPeriodMs: number) {
    this.#name = options.name;
    this.#behindMs = () => options.client.behindMs?.() ?? 0;
    this.#runtime = options.runtime;
    this.#quietMs = QUIET_PERIODS * heartbeatPeriodMs;
    this.#registersAtOnce = heartbeatPeriodMs === 0 || heartbeatPeriodMs >= LONG_PERIOD_MS;
  }

  /** Whether another process with our id has the instance's keys, so that this process only stands by. */
  get isStandby(): boolean {
    return this.#isStandby;
  }

  /**
   * Whether another process with our id has recently written the entry. Our heartbeats must then be broadcast instead
   * of batched: if they reached that process late, it would conclude that we have gone, and take the entry over.
   */
  get isContested(): boolean {
    return this.#runtime.clock.now() - this.#contestedAt < 2 * this.#quietMs;
  }

  /**
   * Whether this process may write heartbeats. A standby (a process that has given way to another with the same id) may
   * do so once the other process has gone. If several standbys are waiting, the first to write a heartbeat takes over.
   */
  get mayHeartbeat(): boolean {
    return !this.#isStandby || this.#others.size === 0;
  }

  /** Whether the entry belongs to another process, so that this one must neither change nor remove it. */
  get mustNotWrite(): boolean {
    if (this.mayHeartbeat) return false;
    return !this.#registersAtOnce || [...this.#others.values()].some((one) => one.heartbeats > 0);
  }

  /** What is left of the wait that {@link start} has begun. 0 once the other process has proved to run. */
  get startWaitMs(): number {
    const unproven = [...this.#others.values()].find(({ heartbeats }) => heartbeats === 0);
    if (unproven === undefined) return 0;
    return Math.max(0, unproven.silentSince + this.#quietMs - this.#runtime.clock.now());
  }

  /**
   * Looks at the entry that the ring holds before this process registers at `addr`.
   * @returns how long to wait before taking that entry over; `undefined` if this process may write at once
   */
  start(found: InstanceDesc | undefined, addr: string): number | undefined {
    const { clock } = this.#runtime;
    this.#claimedAt = clock.now();
    if (found === undefined) return undefined;
    this.#newest.set(found.addr, found.heartbeatUnixS);
    const ageMs = clock.unixMs() - found.heartbeatUnixS * 1000;
    if (found.addr === addr || found.state === 'LEAVING' || ageMs > 2 * this.#quietMs)
      return undefined;
    const marginMs = this.#registersAtOnce || ageMs > MARGIN_AGE_MS ? 0 : VECTOR_MARGIN_MS;
    this.#others.set(found.addr, {
      entry: found,
      silentSince: clock.now() + marginMs,
      heartbeats: 0,
    });
    this.#isStandby = true;
    return this.#registersAtOnce ? undefined : this.#quietMs + marginMs;
  }

  /** Call it after each change of this process's entry. */
  wrote(own: InstanceDesc): void {
    this.#own = own;
    if (!this.mustNotWrite) this.see(own);
  }

  /** Looks at the entry as the ring holds it now. Looking twice at the same entry changes nothing. */
  see(entry: InstanceDesc | undefined): void {
    const own = this.#own;
    if (own === undefined) return;
    const now = this.#runtime.clock.now();
    if (entry !== undefined && entry.addr !== own.addr) this.#count(entry, own);
    for (const [addr, { silentSince, heartbeats }] of this.#others) {
      // A duplicate from which a heartbeat has arrived is known to have been running, so it must be silent twice as
      // long before it counts as gone. Its next heartbeat may only be late.
      const limitMs = heartbeats > 0 && entry !== undefined ? 2 * this.#quietMs : this.#quietMs;
      const hasLeft = entry === undefined && heartbeats >= PROOF_HEARTBEATS;
      if (hasLeft || now - silentSince >= limitMs + this.#behindMs()) this.#others.delete(addr);
    }
    if (!this.#isStandby || this.#others.size > 0 || entry?.addr !== own.addr) return;
    this.#isStandby = false;
    this.#claimedAt = now;
  }

  /**
   * Looks at an entry with our id as a peer has sent it, whether or not the merge accepts it. Looking at the merged
   * ring is not enough: timestamps are whole seconds, and in a tie the merge keeps the local entry, so two processes
   * that write in the same seconds would never see each other there.
   * @returns whether this process must write a heartbeat now, to keep the entry
   */
  receive(entry: InstanceDesc): boolean {
    const own = this.#own;
    if (own === undefined || entry.addr === own.addr) return false;
    if (entry.state !== 'LEFT') this.#contestedAt = this.#runtime.clock.now();
    if (entry.heartbeatUnixS < own.heartbeatUnixS) return false;
    const isTie = entry.heartbeatUnixS === own.heartbeatUnixS;
    if ((isTie && this.#isStandby) || !this.#count(entry, own)) return false;
    if (!isTie) {
      // With a long heartbeat period (`LONG_PERIOD_MS`), a second process with our id overwrites our entry as soon as
      // it starts. Until it sees a heartbeat of ours, it takes the entry for its own, and removes it when it stops. So
      // a heartbeat is requested at once in two cases: after that process's first write, so that it learns of us, and
      // after it has removed the entry, to restore it.
      const heartbeats = this.#others.get(entry.addr)?.heartbeats;
      const isNews = heartbeats === 1 || entry.state === 'LEFT';
      return this.#registersAtOnce && isNews && own.state === 'ACTIVE';
    }
    if (isOlder(own, entry)) return true;
    // This process has registered later than the other, so it is the one that must become a standby. Normally it waits
    // for `PROOF_HEARTBEATS` heartbeats of the other. If it has only just claimed the entry, it becomes a standby at
    // once, because it has no work yet that a false alarm would interrupt.
    if (this.#runtime.clock.now() - this.#claimedAt < this.#quietMs) this.#isStandby = true;
    return false;
  }

  /** @throws {NotReadyError} while this process is a standby, which leaves the entry to another process with our id */
  check(): void {
    if (!this.#isStandby) return;
    const [duplicate] = [...this.#others.values()].sort((a, b) => b.heartbeats - a.heartbeats);
    if (duplicate === undefined)
      throw new NotReadyError('waiting', 'its next heartbeat takes the instance over');
    const who = `instance ${JSON.stringify(duplicate.entry.id)} at ${duplicate.entry.addr}`;
    if (duplicate.heartbeats >= PROOF_HEARTBEATS) {
      throw new NotReadyError(
        'duplicate-id',
        `another process writes heartbeats as ${who}: stop one of the two, or give each a name of its own`,
      );
    }
    throw new NotReadyError(
      'waiting',
      `the ring holds ${who}; waiting ${this.#quietMs} ms for its heartbeats, in case it still runs`,
    );
  }

  /** Counts a duplicate's heartbeat, and returns whether it is new. */
  #count(entry: InstanceDesc, own: InstanceDesc): boolean {
    const { clock, log } = this.#runtime;
    const { id, addr, heartbeatUnixS } = entry;
    if (heartbeatUnixS <= (this.#newest.get(addr) ?? -1)) return false;
    this.#newest.set(addr, heartbeatUnixS);
    const now = clock.now();
    const before = this.#others.get(addr)?.heartbeats;
    // A heartbeat that arrives so soon after our start may be the last one before a crash. It proves no more than the
    // entry that `start()` has found, so the same wait begins again.
    if (before === 0 && !this.#registersAtOnce && now < this.#claimedAt + VECTOR_MARGIN_MS) {
      this.#others.set(addr, { entry, silentSince: now + VECTOR_MARGIN_MS, heartbeats: 0 });
      return false;
    }
    const heartbeats = (before ?? 0) + 1;
    this.#others.set(addr, { entry, silentSince: now, heartbeats });
    if (heartbeats !== PROOF_HEARTBEATS) return true;
    this.#isStandby ||= isOlder(entry, own);
    log.error(
      { ring: this.#name, instance: id, addr, gives_way: this.#isStandby, hint: NAMING_HINT },
      'another process writes heartbeats as this instance: give each process a name of its own',
    );
    return true;
  }
}
