import { type Broadcast, BroadcastQueue } from '@ml/gossip';

/** Two queues: `local` holds changes by a CAS on this member, `gossip` holds deletions and changes of peers. K-20 */
export type QueueName = 'local' | 'gossip';

/** One encoded change that waits to be sent. */
export interface Message {
  readonly key: string;
  /** Version of the entry after the change. */
  readonly version: number;
  /** Names of the changed items. */
  readonly items: readonly string[];
  readonly bytes: Uint8Array;
}

export interface BroadcastsOptions {
  /** Each message is sent this many times ceil(log10(members + 1)). As -memberlist.retransmit-factor in dskit. */
  readonly retransmitFactor: number;
  /** Members that are alive or suspect, this one included. */
  readonly members: () => number;
  /** Longer messages fit in no packet. K-22 */
  readonly maxMessageBytes: number;
  /** Messages in each queue. If there are more, those sent most often are dropped. K-23 */
  readonly maxQueued: number;
}

export type QueueResult =
  | { readonly type: 'queued' }
  /** The message was not queued. */
  | { readonly type: 'tooLarge' }
  /** The message was queued, and this many others were dropped. */
  | { readonly type: 'full'; readonly dropped: number };

/** Changes that wait to be gossiped. Those of the `local` queue go first. */
export class Broadcasts {
  /** Both queues, in the order of sending. */
  readonly queues: readonly BroadcastQueue[];
  readonly #options: BroadcastsOptions;
  readonly #queues: Readonly<Record<QueueName, BroadcastQueue>>;

  constructor(options: BroadcastsOptions) {
    this.#options = options;
    this.#queues = { local: new BroadcastQueue(options), gossip: new BroadcastQueue(options) };
    this.queues = [this.#queues.local, this.#queues.gossip];
  }

  /** Number of messages in one queue. */
  size(queue: QueueName): number {
    return this.#queues[queue].size;
  }

  /** Bytes in both queues. */
  get bytes(): number {
    return this.#queues.local.bytes + this.#queues.gossip.bytes;
  }

  /** Queues a message. It replaces older ones in the same queue that hold nothing more. */
  queue(name: QueueName, message: Message): QueueResult {
    const { maxMessageBytes, maxQueued } = this.#options;
    if (message.bytes.length > maxMessageBytes) return { type: 'tooLarge' };
    const queue = this.#queues[name];
    queue.queue(new ChangeBroadcast(message));
    const dropped = queue.size - maxQueued;
    if (dropped <= 0) return { type: 'queued' };
    queue.prune(maxQueued);
    return { type: 'full', dropped };
  }

  clear(name: QueueName): void {
    this.#queues[name].prune(0);
  }

  /** Messages for one packet: each costs its length and `overheadBytes`, all together at most `maxBytes`. */
  take(overheadBytes: number, maxBytes: number): readonly Uint8Array[] {
    const { local, gossip } = this.#queues;
    const own = local.take(overheadBytes, maxBytes);
    if (gossip.size === 0) return own;
    const used = own.reduce((sum, bytes) => sum + overheadBytes + bytes.length, 0);
    return [...own, ...gossip.take(overheadBytes, maxBytes - used)];
  }
}

/** Replaces a waiting message with the same key if it has all its items and no older version. K-21 */
class ChangeBroadcast implements Broadcast {
  readonly bytes: Uint8Array;
  readonly #key: string;
  readonly #version: number;
  readonly #items: readonly string[];
  /** A Bloom filter of the items. Each new change is compared with all queued ones, and this settles nearly all of those. */
  readonly #filter: number;
  #known: ReadonlySet<string> | undefined;

  constructor({ key, bytes, version, items }: Message) {
    this.bytes = bytes;
    this.#key = key;
    this.#version = version;
    this.#items = items;
    this.#filter = items.reduce((filter, item) => filter | bitsOf(item), 0);
  }

  invalidates(older: Broadcast): boolean {
    if (!(older instanceof ChangeBroadcast)) return false;
    if ((older.#filter & ~this.#filter) !== 0) return false;
    if (older.#key !== this.#key || older.#version > this.#version) return false;
    this.#known ??= new Set(this.#items);
    for (const item of older.#items) if (!this.#known.has(item)) return false;
    return true;
  }
}

/** Three of 30 bits, chosen by the FNV-1a hash of the name. */
function bitsOf(item: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < item.length; at++) hash = Math.imul(hash ^ item.charCodeAt(at), 0x01000193);
  return (
    (1 << ((hash & 0x3ff) % 30)) |
    (1 << (((hash >>> 10) & 0x3ff) % 30)) |
    (1 << ((hash >>> 20) % 30))
  );
}
