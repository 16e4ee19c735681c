import { retransmitLimit } from './formulas.ts';

/** A message queued for gossip. */
export interface Broadcast {
  readonly bytes: Uint8Array;
  /** The message invalidates the queued one with the same name. A message about a member has the member's name. */
  readonly name?: string;
  /**
   * For a message without a name: whether it invalidates `older`, which has no name either. Default: it invalidates none.
   */
  invalidates?(older: Broadcast): boolean;
  /**
   * Called once: when the message has reached its retransmit limit, was invalidated, or was dropped. Must not call the
   * queue.
   */
  finished?(): void;
}

interface Entry {
  readonly broadcast: Broadcast;
  /**
   * The message's position in the order of queueing. An id is never used twice. In Go's memberlist, two queued messages
   * can get the same id, and one of them is then lost. G-30
   */
  readonly id: number;
  transmits: number;
  /**
   * Whether a newer message has replaced this one, or it was dropped by name. Such entries are removed from the list
   * later, in a batch.
   */
  isReplaced: boolean;
}

/**
 * A transmit-limited queue of messages to piggyback on packets. Each is sent
 * `retransmitFactor × ceil(log10(members + 1))` times. Those sent least often go first; among them longer ones before
 * shorter ones, and newer ones before older ones.
 */
export class BroadcastQueue {
  readonly #retransmitFactor: number;
  readonly #members: () => number;
  #entries: Entry[] = [];
  readonly #byName = new Map<string, Entry>();
  /** How many entries of the list are marked `isReplaced`. */
  #replaced = 0;
  #nextId = 0;

  /** `members` returns the current number of members, this one included. */
  constructor(options: { readonly retransmitFactor: number; readonly members: () => number }) {
    this.#retransmitFactor = options.retransmitFactor;
    this.#members = options.members;
  }

  /** Number of queued messages. */
  get size(): number {
    return this.#entries.length - this.#replaced;
  }

  /** Total length of the queued messages. */
  get bytes(): number {
    this.#removeReplaced();
    return this.#entries.reduce((sum, { broadcast }) => sum + broadcast.bytes.length, 0);
  }

  /** @internal */
  names(): Iterable<string> {
    return this.#byName.keys();
  }

  queue(broadcast: Broadcast): void {
    const { name } = broadcast;
    const entry = { broadcast, id: this.#nextId++, transmits: 0, isReplaced: false };
    if (name !== undefined) {
      const older = this.#byName.get(name);
      this.#byName.set(name, entry);
      if (older !== undefined) this.#replace(older);
    } else if (broadcast.invalidates !== undefined) {
      for (const older of this.#entries) {
        const isUnnamed = older.broadcast.name === undefined && !older.isReplaced;
        if (isUnnamed && broadcast.invalidates(older.broadcast)) this.#replace(older);
      }
    }
    if (this.#replaced > this.size) this.#removeReplaced();
    this.#entries.push(entry);
  }

  /**
   * Messages for one packet. Each message costs its length plus `overheadBytes`, and the total is at most `limitBytes`.
   * Messages shorter than `minBytes` stay queued.
   */
  take(overheadBytes: number, limitBytes: number, minBytes = 0): Uint8Array[] {
    if (this.size === 0) return [];
    this.#removeReplaced();
    const taken: Entry[] = [];
    let free = limitBytes - overheadBytes;
    for (const entry of this.#entries.sort(inSendOrder)) {
      if (free <= 0) break;
      const { length } = entry.broadcast.bytes;
      if (length > free || length < minBytes) continue;
      free -= overheadBytes + length;
      taken.push(entry);
    }
    return this.#transmit(taken, 1);
  }

  /**
   * Takes messages that will all be sent to each of `copies` members. `accepts` is called with each message's length,
   * in sending order, and decides whether the message is taken.
   */
  takeForAll(copies: number, accepts: (length: number) => boolean): Uint8Array[] {
    this.#removeReplaced();
    const taken = this.#entries
      .sort(inSendOrder)
      .filter(({ broadcast }) => accepts(broadcast.bytes.length));
    return this.#transmit(taken, copies);
  }

  /** Drops the queued message of that name, if there is one. */
  drop(name: string): void {
    const entry = this.#byName.get(name);
    this.#byName.delete(name);
    if (entry !== undefined) this.#replace(entry);
  }

  /** Drops the messages that would be sent last, until `max` are left. */
  prune(max: number): void {
    if (this.size <= max) return;
    this.#removeReplaced();
    this.#remove(this.#entries.sort(inSendOrder).slice(max).reverse());
  }

  #transmit(taken: readonly Entry[], copies: number): Uint8Array[] {
    for (const entry of taken) entry.transmits += copies;
    const limit = retransmitLimit(this.#retransmitFactor, this.#members());
    this.#remove(taken.filter((entry) => entry.transmits >= limit));
    return taken.map((entry) => entry.broadcast.bytes);
  }

  #remove(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    const removed = new Set(entries);
    this.#entries = this.#entries.filter((entry) => !removed.has(entry));
    for (const { broadcast } of entries) {
      if (broadcast.name !== undefined) this.#byName.delete(broadcast.name);
      broadcast.finished?.();
    }
  }

  #replace(entry: Entry): void {
    entry.isReplaced = true;
    this.#replaced += 1;
    entry.broadcast.finished?.();
  }

  /**
   * Removes all replaced entries in one pass. Removing them one by one would take seconds when a state with thousands
   * of members is merged.
   */
  #removeReplaced(): void {
    if (this.#replaced === 0) return;
    this.#entries = this.#entries.filter((entry) => !entry.isReplaced);
    this.#replaced = 0;
  }
}

function inSendOrder(a: Entry, b: Entry): number {
  return (
    a.transmits - b.transmits || b.broadcast.bytes.length - a.broadcast.bytes.length || b.id - a.id
  );
}
