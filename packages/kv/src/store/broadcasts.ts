import { BroadcastQueue, type MemberFilter } from '@ml/gossip';

/** The share of a full queue that is dropped at once. Each pruning sorts the queue, which is too slow for every write. */
const PRUNED_SHARE = 1 / 16;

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
  /** The members that relay the message. Default: all. */
  readonly relayGroup?: MemberFilter | undefined;
}

export interface BroadcastsOptions {
  /** Each message is sent `retransmitFactor × ceil(log10(members + 1))` times. As -memberlist.retransmit-factor in dskit. */
  readonly retransmitFactor: number;
  /** Members that are alive or suspect, this one included. */
  readonly members: () => number;
  /** Longer messages fit in no packet. K-22 */
  readonly maxMessageBytes: number;
  /** The most messages in each queue. If there are more, those sent most often are dropped. K-23 */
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
  readonly #queues: Readonly<Record<QueueName, ChangeQueue>>;

  constructor(options: BroadcastsOptions) {
    this.#options = options;
    this.#queues = { local: new ChangeQueue(options), gossip: new ChangeQueue(options) };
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

  /** The relay groups of the waiting messages. */
  get relayGroups(): ReadonlySet<MemberFilter> {
    const { local, gossip } = this.#queues;
    return new Set([...local.relayGroups.keys(), ...gossip.relayGroups.keys()]);
  }

  /** Queues a message. It replaces each older message in the same queue whose items it all contains. */
  queue(name: QueueName, message: Message): QueueResult {
    const { maxMessageBytes, maxQueued } = this.#options;
    if (message.bytes.length > maxMessageBytes) return { type: 'tooLarge' };
    const queue = this.#queues[name];
    queue.add(message);
    if (queue.size <= maxQueued) return { type: 'queued' };
    const kept = maxQueued - Math.floor(maxQueued * PRUNED_SHARE);
    const dropped = queue.size - kept;
    queue.prune(kept);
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

/** A message, and its name in the queue. */
interface Queued {
  readonly name: string;
  readonly message: Message;
}

/** The waiting messages of one key, by their first item. */
type ItemIndex = Map<string | undefined, Queued[]>;

/** A queue with an index, so that a new message is not compared with all that wait. */
class ChangeQueue extends BroadcastQueue {
  /** The number of waiting messages of each group. */
  readonly relayGroups = new Map<MemberFilter, number>();
  readonly #byKey = new Map<string, ItemIndex>();
  #added = 0;

  add(message: Message): void {
    const { key, items, bytes, relayGroup } = message;
    this.#count(relayGroup, 1);
    const index: ItemIndex = this.#byKey.get(key) ?? new Map();
    const invalidated = invalidatedBy(message, index);
    // If the new message invalidates queued ones, it takes over the name of one of them, which replaces that message in
    // place. Deleting one name and inserting another for each write would make the queue's `Map` rehash again and
    // again.
    const queued = { name: invalidated.pop() ?? String(this.#added++), message };
    const alike = index.get(items[0]) ?? [];
    alike.push(queued);
    this.#byKey.set(key, index.set(items[0], alike));
    const finished = (): void => {
      this.#count(relayGroup, -1);
      alike.splice(alike.indexOf(queued), 1);
      if (alike.length === 0) index.delete(items[0]);
      if (index.size === 0) this.#byKey.delete(key);
    };
    for (const name of invalidated) this.drop(name);
    this.queue({ name: queued.name, bytes, finished });
  }

  #count(group: MemberFilter | undefined, change: number): void {
    if (group === undefined) return;
    const count = (this.relayGroups.get(group) ?? 0) + change;
    if (count > 0) this.relayGroups.set(group, count);
    else this.relayGroups.delete(group);
  }
}

/**
 * The names of the messages that a new one invalidates: the new message has all their items, and its version is not
 * older than theirs. K-21
 */
function invalidatedBy({ version, items }: Message, index: ItemIndex): string[] {
  const covered = new Set<string | undefined>(items).add(undefined);
  const names: string[] = [];
  for (const first of covered) {
    for (const { name, message: older } of index.get(first) ?? []) {
      if (older.version <= version && older.items.every((item) => covered.has(item)))
        names.push(name);
    }
  }
  return names;
}
