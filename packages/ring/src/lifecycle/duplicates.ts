import { BoundedMap, type Runtime } from '@ml/runtime';
import { type InstanceDesc, isOlder } from '../model/instance.ts';
import { NotReadyError } from './errors.ts';
import type { CommonLifecyclerOptions } from './types.ts';

/** After this many heartbeat periods without a heartbeat, another process with our id counts as gone. */
const QUIET_PERIODS = 1.5;
/** This many heartbeats prove that another process runs. Fewer may be late messages from before our own restart. */
const PROOF_HEARTBEATS = 3;
const MAX_DUPLICATES = 64;
const NAMING_HINT =
  'set the option name or instance.id, under PM2 with NODE_APP_INSTANCE in it; for ml-server, -ring.instance-id';

/** Another process with our id. */
interface Duplicate {
  /** The entry as it last wrote it. */
  readonly entry: InstanceDesc;
  /** When that was seen, on the monotonic clock. */
  readonly seenAt: number;
  /** How many of its heartbeats have arrived since we registered. */
  readonly heartbeats: number;
}

/**
 * Notices when other processes write the entry of our instance because they have the same id. They are known by their
 * addresses. All but the oldest give way: they stop writing, and are not ready until the entry gets no more heartbeats. So an
 * entry that a crash has left behind is soon taken over. R-51
 */
export class DuplicateWatch {
  /** How long an entry that was found at the start must stay without heartbeats. */
  readonly #quietMs: number;
  readonly #name: string;
  /** For so long, a duplicate's heartbeats may have been waiting unread. R-90 */
  readonly #behindMs: () => number;
  readonly #runtime: Pick<Runtime, 'clock' | 'log'>;
  /** By address. */
  readonly #others = new BoundedMap<string, Duplicate>(MAX_DUPLICATES);
  /** The newest timestamp of each address. It outlasts the duplicate, whose last entry stays in the ring. */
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
  }

  /** Whether the instance's keys are not this process's. */
  get isStandby(): boolean {
    return this.#isStandby;
  }

  /** Whether another process has just written the entry. It takes over unless our next heartbeats reach it without delay. */
  get isContested(): boolean {
    return this.#runtime.clock.now() - this.#contestedAt < 2 * this.#quietMs;
  }

  /** When the duplicate has gone, several processes may be waiting. The first to write a heartbeat takes over. */
  get mayHeartbeat(): boolean {
    return !this.#isStandby || this.#others.size === 0;
  }

  /** Whether the entry in the ring is now another process's. */
  get hasEntry(): boolean {
    return this.#isStandby && [...this.#others.values()].some(({ heartbeats }) => heartbeats > 0);
  }

  /** The last entry of the process that this one gives way to. That process may have crashed. */
  get holder(): InstanceDesc | undefined {
    return this.#isStandby ? this.#likeliest?.entry : undefined;
  }

  get #likeliest(): Duplicate | undefined {
    return [...this.#others.values()].sort((a, b) => b.heartbeats - a.heartbeats)[0];
  }

  /** Call it after each write. @param found what the ring held before */
  wrote(own: InstanceDesc, found: InstanceDesc | undefined): void {
    const { clock } = this.#runtime;
    const isFirst = this.#own === undefined;
    this.#own = own;
    this.see(own);
    if (!isFirst) return;
    this.#claimedAt = clock.now();
    if (found !== undefined) this.#newest.set(found.addr, found.heartbeatUnixS);
    if (found === undefined || found.addr === own.addr || found.state === 'LEAVING') return;
    if (clock.unixMs() - found.heartbeatUnixS * 1000 > 2 * this.#quietMs) return;
    this.#others.set(found.addr, { entry: found, seenAt: clock.now(), heartbeats: 0 });
    this.#isStandby = true;
  }

  /** Looks at the entry as the ring holds it now. Looking twice at the same entry changes nothing. */
  see(entry: InstanceDesc | undefined): void {
    const own = this.#own;
    if (own === undefined) return;
    const now = this.#runtime.clock.now();
    if (entry !== undefined && entry.addr !== own.addr) this.#count(entry, own);
    for (const [addr, { seenAt, heartbeats }] of this.#others) {
      // One that has shown a heartbeat may only be late with the next.
      const limitMs = heartbeats > 0 && entry !== undefined ? 2 * this.#quietMs : this.#quietMs;
      const hasLeft = entry === undefined && heartbeats >= PROOF_HEARTBEATS;
      if (hasLeft || now - seenAt >= limitMs + this.#behindMs()) this.#others.delete(addr);
    }
    if (!this.#isStandby || this.#others.size > 0 || entry?.addr !== own.addr) return;
    this.#isStandby = false;
    this.#claimedAt = now;
  }

  /**
   * Looks at an entry that a peer has sent. Timestamps are whole seconds, and the merge keeps its own entry in a tie, so
   * processes that write in step never find each other in the ring.
   * @returns whether this process has won a tie, and must write a newer heartbeat for the others to take its entry
   */
  receive(entry: InstanceDesc): boolean {
    const own = this.#own;
    if (own === undefined || entry.addr === own.addr) return false;
    if (entry.state !== 'LEFT') this.#contestedAt = this.#runtime.clock.now();
    if (entry.heartbeatUnixS < own.heartbeatUnixS) return false;
    const isTie = entry.heartbeatUnixS === own.heartbeatUnixS;
    if ((isTie && this.#isStandby) || !this.#count(entry, own) || !isTie) return false;
    if (isOlder(own, entry)) return true;
    // Both have just claimed the entry, so neither has work that a false alarm would interrupt.
    if (this.#runtime.clock.now() - this.#claimedAt < this.#quietMs) this.#isStandby = true;
    return false;
  }

  /** @throws {NotReadyError} while this process gives way to another one */
  check(): void {
    if (!this.#isStandby) return;
    const duplicate = this.#likeliest;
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
    const heartbeats = (this.#others.get(addr)?.heartbeats ?? 0) + 1;
    this.#others.set(addr, { entry, seenAt: clock.now(), heartbeats });
    if (heartbeats !== PROOF_HEARTBEATS) return true;
    this.#isStandby ||= isOlder(entry, own);
    log.error(
      { ring: this.#name, instance: id, addr, gives_way: this.#isStandby, hint: NAMING_HINT },
      'another process writes heartbeats as this instance: give each process a name of its own',
    );
    return true;
  }
}
