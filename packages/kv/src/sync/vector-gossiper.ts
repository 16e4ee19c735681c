import type { Member } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
import type { Heartbeat, HeartbeatWriter } from '../codecs/heartbeats.ts';
import { HeartbeatTable } from './heartbeat-table.ts';
import { ALL_IDS, type VectorMessage } from './messages.ts';

/**
 * The bounds of `maxDelayMs`, called the *delay* in this file: the time in which a heartbeat should reach all members.
 * A shorter delay needs more rounds, and below the minimum, vectors would take more packets than broadcasts do.
 */
export const MIN_DELAY_MS = 1000;
const MAX_DELAY_MS = 2000;
/**
 * The longest heartbeat period that is accepted. It limits how long a single received message can keep a gossiper
 * running.
 */
const MAX_PERIOD_MS = 600_000;
/**
 * A heartbeat is forwarded for this many times `maxDelayMs` after its arrival. By then it has reached everybody, and
 * the limit keeps an observer from spreading stale heartbeats. K-65
 */
const FORWARD_DELAYS = 1.5;
/**
 * A heartbeat is remembered for one heartbeat period plus this many times `maxDelayMs`, so that a late copy of it is
 * not taken for a new one.
 */
const REMEMBER_DELAYS = 6;
/** The most peers that one round contacts. */
const MAX_FAN_OUT = 16;
/**
 * After this many passes over the peers in which no vector has arrived, each further pass starts with a fan-out of 1.
 * Such a member is probably unreachable but may still be able to send, and would flood the reachable peers. Fewer passes
 * can miss the only other survivor of a mass failure, if packets are lost or deaths reshuffle the peers.
 */
const MAX_SILENT_PASSES = 3;
/** The most items that one request asks for. */
export const MAX_WANTED = 64;
const REQUEST_INTERVAL_MS = 300;

type Pace = Pick<HeartbeatWriter, 'periodMs' | 'maxDelayMs'>;
export type Outgoing = Omit<VectorMessage, 'key' | 'from' | 'hasItems'>;

/** What the gossiper of one key needs of its member. */
export interface VectorContext {
  readonly runtime: Runtime;
  /** The members that exchange vectors, in a random order. */
  peers(): readonly Member[];
  send(to: Member, message: Outgoing): void;
  /** Applies heartbeats to the stored value, and returns the ids of the heartbeats that match no stored item. */
  raise(heartbeats: readonly Heartbeat[]): readonly number[];
  /** Called when nobody writes heartbeats any more. */
  onIdle(): void;
}

/**
 * Spreads the heartbeats of one key by push-pull gossip. In each round it sends a *vector*, the list of its recent
 * heartbeats, to the next peer, which answers with any that the vector lacked. If peers do not answer, more are
 * contacted in each round, so that about one exchange succeeds however many members have failed. The surviving members
 * thus get no more work than before. K-81
 */
export class VectorGossiper implements Disposable {
  readonly table: HeartbeatTable = new HeartbeatTable();
  readonly #context: VectorContext;
  #pace: Pace;
  #writer: HeartbeatWriter | undefined;
  #writtenAt = Number.NEGATIVE_INFINITY;
  #turn = 0;
  #fanOut = 1;
  /**
   * The answers that have arrived since the last round. Answers to earlier rounds count too. Otherwise a slow network
   * would look like failed peers, and make each round contact more of them.
   */
  #answers = 1;
  /** How many passes over the peers the rounds have made since a vector last arrived, with the fraction of a pass. */
  #silentPasses = 0;
  /**
   * The member to ask for whole ring entries that this member lacks: the last one whose vector said that it can supply
   * them. The sender of the latest vector may not be able to, because it is an observer or lacks the codec.
   */
  #supplier: Member | undefined;
  #lacksItems: boolean = false;
  #requestedAt = Number.NEGATIVE_INFINITY;
  #timer: Disposable;

  constructor(context: VectorContext, pace: Pace) {
    const { timers, random } = context.runtime;
    this.#context = context;
    this.#pace = bounded(pace);
    this.#timer = timers.after(random.int(this.#roundMs), () => this.#round());
  }

  /** Whether this member writes heartbeats that vectors are to carry. */
  get hasWriter(): boolean {
    return this.#writer !== undefined;
  }

  get needsWholeItem(): boolean {
    return this.#writer?.needsWholeItem?.() === true;
  }

  setWriter(writer: HeartbeatWriter): void {
    this.#writer = writer;
    this.#pace = bounded(writer);
  }

  /** Takes heartbeats that have reached the store by another way than a vector. */
  onStored(heartbeats: readonly Heartbeat[], { isOwn }: { readonly isOwn: boolean }): void {
    if (isOwn) this.#writtenAt = this.#now;
    this.table.merge(heartbeats, this.#now);
  }

  /** @param sender undefined if this member does not know the sender yet */
  onVector(message: VectorMessage, sender: Member | undefined): void {
    const { range } = message;
    this.#silentPasses = 0;
    if (this.#writer === undefined) this.#pace = bounded(message);
    if (message.hasItems) this.#supplier = sender ?? this.#supplier;
    const news = this.table.merge(message.heartbeats, this.#now);
    // A long vector is split into several packets by ranges of ids. Only the first packet counts as an answer, or must
    // be answered, so that the split vector counts as one exchange.
    const isFirstPart = range.first === ALL_IDS.first;
    if (message.isAnswer) this.#answers += Number(isFirstPart);
    else if (sender !== undefined) {
      const heartbeats = this.table
        .lackedAfter(this.#recentSince)
        .filter(({ id }) => id >= range.first && id <= range.last);
      if (isFirstPart || heartbeats.length > 0)
        this.#send(sender, { heartbeats, range, isAnswer: true });
    }
    this.#apply(this.#lacksItems ? this.table.arrivedAfter(this.#recentSince) : news);
  }

  /** Sends a member all heartbeats, without asking for its own. */
  update(member: Member): void {
    this.#send(member, { heartbeats: this.table.all(), isAnswer: true });
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
  }

  get #now(): number {
    return this.#context.runtime.clock.now();
  }

  get #recentSince(): number {
    return this.#now - FORWARD_DELAYS * this.#pace.maxDelayMs;
  }

  /**
   * The time between rounds. Push-pull gossip reaches n members in about log₂ n rounds, which must fit in the delay.
   * The formula uses n + 2 instead of n, which gives small clusters slightly more rounds.
   */
  get #roundMs(): number {
    return Math.ceil(this.#pace.maxDelayMs / Math.log2(this.#context.peers().length + 3));
  }

  #round(): void {
    const { periodMs, maxDelayMs } = this.#pace;
    const periodAgo = this.#now - periodMs;
    // An ended writer is dropped only once it has stopped writing, because an instance that is leaving still writes
    // heartbeats while it drains.
    if (this.#writtenAt < periodAgo - maxDelayMs && this.#writer?.hasEnded())
      this.#writer = undefined;
    this.table.forgetBefore(periodAgo - REMEMBER_DELAYS * maxDelayMs);
    if (this.#writer === undefined && this.table.isEmpty) {
      this.#context.onIdle();
      return;
    }
    this.#timer = this.#context.runtime.timers.after(this.#roundMs, () => this.#round());
    const heartbeats = this.table.arrivedAfter(this.#recentSince);
    // Normally a round without recent heartbeats sends nothing. But if some instance's next heartbeat is due by now, an
    // empty vector is sent, so that the peer's answer fetches that heartbeat. Waiting for others to push it would take
    // twice as long to reach everybody. The same is done if the table is empty. That is the case in a process that
    // waits to take over an instance id (a standby), which must soon learn whether the other process still runs.
    const isDue = this.table.isEmpty || this.table.hasArrivalBefore(periodAgo + maxDelayMs / 2);
    if (heartbeats.length === 0 && !isDue) return;
    for (const peer of this.#nextPeers()) this.#send(peer, { heartbeats });
  }

  #nextPeers(): readonly Member[] {
    const peers = this.#context.peers();
    if (peers.length === 0) return peers;
    const perAnswer = this.#answers === 0 ? 2 * this.#fanOut : this.#fanOut / this.#answers;
    this.#fanOut = Math.min(Math.ceil(perAnswer), MAX_FAN_OUT, peers.length);
    if (this.#silentPasses >= MAX_SILENT_PASSES) {
      this.#fanOut = 1;
      this.#silentPasses = MAX_SILENT_PASSES - 1;
    }
    this.#silentPasses += this.#fanOut / peers.length;
    this.#answers = 0;
    return Array.from({ length: this.#fanOut }, () => peers[this.#turn++ % peers.length] as Member);
  }

  #apply(heartbeats: readonly Heartbeat[]): void {
    const missing = heartbeats.length === 0 ? [] : this.#context.raise(heartbeats);
    this.#lacksItems = missing.length > 0;
    if (!this.#lacksItems || this.#supplier === undefined) return;
    if (this.#now < this.#requestedAt + REQUEST_INTERVAL_MS) return;
    this.#requestedAt = this.#now;
    // Asks for a random sample of the missing items. Otherwise the same items, which perhaps no member has, could fill
    // every request, and the others would never be asked for.
    const wanted = this.#context.runtime.random.shuffle(missing).slice(0, MAX_WANTED);
    this.#send(this.#supplier, { wanted });
  }

  #send(to: Member, fields: Partial<Outgoing>): void {
    const { heartbeats = [], wanted = [], range = ALL_IDS, isAnswer = false } = fields;
    this.#context.send(to, { heartbeats, wanted, range, isAnswer, ...this.#pace });
  }
}

function bounded({ periodMs, maxDelayMs }: Pace): Pace {
  return {
    periodMs: Math.min(periodMs, MAX_PERIOD_MS),
    maxDelayMs: Math.min(Math.max(maxDelayMs, MIN_DELAY_MS), MAX_DELAY_MS),
  };
}
