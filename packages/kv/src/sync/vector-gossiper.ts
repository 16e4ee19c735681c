import type { Member } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
import type { Heartbeat, HeartbeatWriter } from '../codecs/heartbeats.ts';
import { HeartbeatTable } from './heartbeat-table.ts';
import type { VectorMessage } from './messages.ts';

/** With a shorter delay, vectors would take more packets than broadcasts. */
export const MIN_DELAY_MS = 1000;
export const MAX_DELAY_MS = 2000;
/** The fallback outlasts its cause by this many delays. */
const FALLBACK_DELAYS = 5;
/** After this many delays a heartbeat is no longer forwarded. An observer must send nothing old. K-65 */
const FORWARD_DELAYS = 1.5;
/** Items in one request. */
export const MAX_WANTED = 32;

type Pace = Pick<HeartbeatWriter, 'periodMs' | 'maxDelayMs'>;

/** What the gossiper of one key needs of its member. */
export interface VectorContext {
  readonly runtime: Runtime;
  route(): readonly Member[];
  memberCount(): number;
  isCalm(): boolean;
  send(to: Member, message: Omit<VectorMessage, 'key' | 'from'>): void;
  /** Sends the queued broadcasts to many members at once. G-82 */
  flush(): void;
  /** Called when nobody writes heartbeats any more. */
  onIdle(): void;
}

/**
 * Sends the heartbeat vectors of one key, and decides when to fall back on broadcasts. A vector has a single receiver, so
 * vectors suffice only while all members and links work. The fallback spreads with them: the member that sees a fault is
 * seldom the one whose heartbeats it holds up. K-81
 */
export class VectorGossiper implements Disposable {
  readonly table: HeartbeatTable = new HeartbeatTable();
  readonly #context: VectorContext;
  /** Where in each time slot this member sends. Not at its end, so that the vector arrives before the next. */
  readonly #phase: number;
  #pace: Pace;
  #writer: HeartbeatWriter | undefined;
  #writtenAt = Number.NEGATIVE_INFINITY;
  /** Broadcasts the last own heartbeat, if only vectors have carried it. */
  #broadcastOwn: (() => void) | undefined;
  #fallbackUntil = Number.NEGATIVE_INFINITY;
  #askedAt = Number.NEGATIVE_INFINITY;
  #timer: Disposable | undefined;

  constructor(context: VectorContext, pace: Pace) {
    this.#context = context;
    this.#pace = bounded(pace);
    this.#phase = context.runtime.random.int(800) / 1000;
    this.#schedule();
  }

  /** Whether heartbeats need no broadcast now. */
  get isQuiet(): boolean {
    return this.#now >= this.#fallbackUntil && this.#context.route().length > 0;
  }

  setWriter(writer: HeartbeatWriter): void {
    this.#writer = writer;
    this.#writtenAt = this.#now;
    this.#pace = bounded(writer);
    this.fallBack('a new instance');
  }

  /**
   * Takes a write of this member, and returns whether vectors alone carry it.
   * @param broadcast sends it after all. Absent if it is more than a heartbeat.
   */
  onWrite(broadcast: (() => void) | undefined): boolean {
    this.#writtenAt = this.#now;
    this.#broadcastOwn = this.#writer !== undefined && this.isQuiet ? broadcast : undefined;
    return this.#broadcastOwn !== undefined;
  }

  onVector(message: VectorMessage): void {
    if (this.#writer === undefined) this.#pace = bounded(message);
    // Two processes that write one item in step find each other only by their whole entries. R-51
    if (this.table.note(message.heartbeats, this.#now)) this.fallBack('an item has two writers');
    if (message.fallbackMs > 0)
      this.fallBack('a peer asks for it', Math.min(message.fallbackMs, this.#fallbackMs));
  }

  /** Asks the sender of a vector for items, at most twice in a delay. */
  ask(sender: Member | undefined, ids: readonly number[]): void {
    const delays = (this.#now - this.#askedAt) / this.#pace.maxDelayMs;
    if (delays < 1 / 2) return;
    this.#askedAt = this.#now;
    // Observers and members without the codec do not answer, and they may be all that send to us.
    if (delays < FALLBACK_DELAYS) this.fallBack('items stay missing');
    if (sender !== undefined) this.#send(sender, [], 0, ids.slice(0, MAX_WANTED));
  }

  fallBack(reason: string, forMs: number = this.#fallbackMs): void {
    const now = this.#now;
    if (now >= this.#fallbackUntil)
      this.#context.runtime.log.debug({ reason }, 'heartbeats are broadcast for a while');
    this.#fallbackUntil = Math.max(this.#fallbackUntil, now + forMs);
    // After a pause, the heartbeat may be older than a tombstone that has expired since.
    if (now - this.#writtenAt <= this.#pace.periodMs) this.#broadcastOwn?.();
    this.#broadcastOwn = undefined;
  }

  [Symbol.dispose](): void {
    this.#timer?.[Symbol.dispose]();
  }

  get #now(): number {
    return this.#context.runtime.clock.now();
  }

  get #fallbackMs(): number {
    return FALLBACK_DELAYS * this.#pace.maxDelayMs;
  }

  /**
   * A heartbeat waits for up to one slot, and then needs one for each member of the route. Among three members its author
   * reaches both others itself, so that two slots and a margin are enough.
   */
  get #slotMs(): number {
    const slots = this.#context.memberCount() === 3 ? 2.2 : this.#context.route().length + 1;
    return this.#pace.maxDelayMs / slots;
  }

  /** Slots follow the wall clock, so that all members use the same distance at a time. Wrong clocks only add some delay. */
  #schedule(): void {
    const { clock, timers } = this.#context.runtime;
    const slotMs = this.#slotMs;
    const position = clock.unixMs() / slotMs - this.#phase;
    // A timer can fire a little early.
    const slot = Math.floor(position + 0.1) + 1;
    this.#timer = timers.after(Math.ceil((slot - position) * slotMs), () => this.#round(slot));
  }

  #round(slot: number): void {
    if (this.#writer?.hasEnded()) this.#writer = undefined;
    if (this.#writer === undefined && this.table.isEmpty) {
      this.#context.onIdle();
      return;
    }
    this.#schedule();
    const fault = this.#fault();
    if (fault !== undefined) {
      const hasHeldBack = this.#broadcastOwn !== undefined;
      this.fallBack(fault);
      // Finding the fault has used up part of the timeout, and after a mass loss a few random targets may all be gone.
      if (hasHeldBack) this.#context.flush();
    }
    const route = this.#context.route();
    const to = route.at(slot % route.length);
    if (to === undefined) return;
    const now = this.#now;
    const heartbeats = this.table.take(now - FORWARD_DELAYS * this.#pace.maxDelayMs, route.length);
    // Each hop takes off a slot, or the time in transit would keep the fallback going round for ever.
    const fallbackMs = Math.max(0, this.#fallbackUntil - now - this.#slotMs);
    if (heartbeats.length > 0 || fallbackMs > 0) this.#send(to, heartbeats, fallbackMs, []);
  }

  #fault(): string | undefined {
    const dueSince = this.#now - this.#pace.periodMs - this.#pace.maxDelayMs;
    // The only sign of a fault that is elsewhere, or that UDP does not report.
    // Event-loop lag counts only here too: broadcasts add to it, so a fallback on lag alone would sustain itself.
    if (this.table.expire(dueSince, this.#fallbackMs)) return 'a heartbeat is overdue';
    if (this.table.isFull) return 'too many instances';
    // It may be timing the heartbeats of another process with its id, and would take a delay for that one's end. R-51
    if (this.#writer !== undefined && this.#writtenAt < dueSince) return 'an instance waits';
    return this.#context.isCalm() ? undefined : 'a member or a link fails';
  }

  #send(
    to: Member,
    heartbeats: readonly Heartbeat[],
    fallbackMs: number,
    wanted: readonly number[],
  ): void {
    this.#context.send(to, { heartbeats, fallbackMs, wanted, ...this.#pace });
  }
}

function bounded({ periodMs, maxDelayMs }: Pace): Pace {
  return { periodMs, maxDelayMs: Math.min(Math.max(maxDelayMs, MIN_DELAY_MS), MAX_DELAY_MS) };
}
