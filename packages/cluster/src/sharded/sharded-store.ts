import { LimitedLog } from '@ml/runtime';
import { ClusterOptionsError } from '../errors.ts';
import { Handover } from './handover.ts';
import type { HostedStore, StoreContext } from './host.ts';
import { type AskOptions, OwnerService, REFUSED, type Reply, Retries } from './owner-service.ts';
import { ShardPeers } from './shard-peers.ts';
import { type Entry, Table } from './table.ts';

const DEFAULT_MAX_BYTES = 64 * 1024 * 1024;
/** Entries that merge are served after this long even if the members have not settled. What arrives later is merged. */
const PATIENCE_MS = 10_000;
const LOG_INTERVAL_MS = 600_000;

export interface ShardedStoreOptions<V> {
  readonly host: StoreContext;
  /** For metrics and logs. The same in all members. */
  readonly name: string;
  readonly maxBytes: number;
  /** For requests and answers that are all small. */
  readonly isBatched?: boolean;
  readonly sizeOf: (value: V, id: string) => number;
  /** Checks a value that another member hands over. Default: any will do. */
  readonly isValue?: (value: unknown) => boolean;
  /** The id of the entry that a request is about, and the key of an id. Default: id and key are the same. */
  readonly ids?: {
    readonly idOf: (key: string, request: readonly unknown[]) => string;
    readonly keyOf: (id: string) => string;
  };
  /** Reads or changes an entry of this member. Must not throw. */
  readonly answer: (id: string, request: readonly unknown[], now: number) => unknown;
  /** Does this member's part of {@link ShardedStore.askAll}. Must not throw. */
  readonly answerAll: (request: unknown, now: number) => unknown;
  /**
   * Adds to an entry what another member has recorded for the same id, as on the other side of a partition. Without it,
   * a member that has missed writes drops all its entries.
   */
  readonly merge?: (here: Entry<V>, arrived: Entry<V>) => void;
}

/** What the bridge to an older protocol gets. */
export interface ShardedBridgeTarget {
  readonly host: StoreContext;
  readonly store: Pick<ShardedStore<unknown>, 'topic' | 'peers' | 'forget' | 'merges'>;
}

/** Adds members that speak an older protocol as passive owners. */
export interface ShardedBridge {
  /** Lets them clear and list a cache. */
  serveCache(answerAll: (action: string, keyPrefix: string) => unknown): void;
  /** Clears or lists their part of a cache. */
  askAll(action: string, keyPrefix: string): Promise<readonly unknown[]>;
}

/**
 * Values that live in the memory of the owner of their key, and nowhere else. They move when a member joins or leaves, and
 * are lost when their owner crashes.
 */
export class ShardedStore<V> implements HostedStore {
  readonly name: string;
  readonly topic: string;
  /** The entries that this member holds. */
  readonly table: Table<V>;
  readonly peers: ShardPeers;
  readonly bridge: ShardedBridge | undefined;
  readonly #options: ShardedStoreOptions<V>;
  readonly #service: OwnerService;
  readonly #handover: Handover<V>;
  readonly #allTopic: string;
  #epoch = 0;
  #digest = 0;

  /** @throws {HandlerExistsError} when this member has such values */
  constructor(options: ShardedStoreOptions<V>) {
    const { host, name, merge, isValue } = options;
    const topic = `@ml/${name}`;
    this.#options = options;
    this.name = name;
    this.topic = topic;
    const table = loudTable(options);
    this.table = table;
    const peers = new ShardPeers({
      host,
      topic,
      onChange: () => this.#onChange(),
      onMissedWrites: () => {
        this.forget();
        this.#handover.isDiscarding = merge === undefined;
      },
      onTick: (now) => table.expire(now),
    });
    this.peers = peers;
    this.#service = new OwnerService({
      host,
      peers,
      topic,
      isBatched: options.isBatched ?? false,
      reply: (key, request, _from, now) => this.#reply(key, request, now),
    });
    const keyOf = options.ids?.keyOf ?? String;
    this.#handover = new Handover({ host, topic, peers, table, keyOf, isValue, merge });
    this.#allTopic = `@ml/store/all ${topic}`;
    host.messages.handle(this.#allTopic, (data) => this.#replyToAll(data));
    this.bridge = peers.set.bridge<ShardedBridgeTarget, ShardedBridge>({ host, store: this });
    host.stores.add(this);
    peers.start();
  }

  get usage(): HostedStore['usage'] {
    return this.table.usage;
  }

  get merges(): boolean {
    return this.#options.merge !== undefined;
  }

  get isHandedOver(): boolean {
    const isEmpty = this.usage.entries === 0 && !this.#handover.isRunning;
    return isEmpty || this.peers.rebalance.isClean;
  }

  /** Changes whenever another member may have served keys of this one. */
  get epoch(): number {
    return this.#epoch;
  }

  /** What `answer` returns at the owner of the key. @throws as {@link OwnerService.ask} */
  ask<T>(key: string, request: readonly unknown[], options?: AskOptions): Promise<T> {
    return this.#service.ask<T>(key, request, options);
  }

  /**
   * What `answerAll` returns at each member that is not passive, while no entry is on its way. A member can be
   * asked more than once. @throws as {@link OwnerService.ask}
   */
  async askAll(request: unknown): Promise<readonly unknown[]> {
    const { host } = this.#options;
    const retries = new Retries(host, this.topic);
    for (;;) {
      const { view, rebalance } = this.peers;
      const asked = view.members.filter((id) => !rebalance.passive.has(id));
      const askOne = async (id: string): Promise<unknown> => {
        const member = host.members.get(id);
        return (
          member && (await host.messages.request(member, this.#allTopic, [view.digest, request]))
        );
      };
      let failure: unknown;
      try {
        const replies = await Promise.all(asked.map(askOne));
        const answers = replies.flatMap((reply) => (Array.isArray(reply) ? reply : []));
        if (answers.length === asked.length) return answers;
      } catch (error) {
        failure = error;
      }
      await retries.wait(failure);
    }
  }

  /** Records that this member has taken a write, which members in another partition have missed. */
  wrote(): void {
    if (this.peers.rebalance.isUsed) return;
    this.peers.rebalance.use();
    this.peers.update();
  }

  #reply(key: string, request: unknown, now: number): Reply {
    const { ids, answer, merge } = this.#options;
    const { peers, table } = this;
    const parts = Array.isArray(request) ? request : [];
    const id = ids?.idOf(key, parts) ?? key;
    const mayServe =
      peers.rebalance.isSure(key, () => table.get(id, now) !== undefined) ||
      (merge !== undefined && peers.unsettledMs(now) > PATIENCE_MS);
    return mayServe ? [answer(id, parts, now)] : REFUSED;
  }

  #replyToAll(data: unknown): Reply {
    const { peers } = this;
    const now = peers.now();
    const [digest, request]: readonly unknown[] = Array.isArray(data) ? data : [];
    const isStill = peers.rebalance.isSettled && digest === peers.view.digest;
    return isStill ? [this.#options.answerAll(request, now)] : REFUSED;
  }

  #onChange(): void {
    const { digest } = this.peers.view;
    if (digest !== this.#digest) this.#epoch += 1;
    this.#digest = digest;
    if (this.peers.rebalance.isSettled) this.#handover.isDiscarding = false;
    this.#handover.start();
  }

  /** Drops the entries, unless they merge: they may have been deleted or replaced elsewhere. */
  forget(): void {
    if (this.merges) return;
    this.#epoch += 1;
    this.table.clear();
    this.#handover.discard();
  }
}

/**
 * A key as its owner will read it. Programs in JavaScript pass numbers too. A lone surrogate or a leading byte order mark
 * would not survive UTF-8, so they are escaped.
 */
export function wireKey(key: unknown): string {
  const text = String(key);
  if (!/[\uD800-\uFEFF]/.test(text)) return text;
  return text.replace(/^\uFEFF|\p{Surrogate}/gu, (unit) => `\uFFFD${unit.charCodeAt(0)}`);
}

/** The option `maxBytes` of the function `where`. @throws {ClusterOptionsError} */
export function maxBytesOf(where: string, maxBytes: number = DEFAULT_MAX_BYTES): number {
  if (Number.isSafeInteger(maxBytes) && maxBytes > 0) return maxBytes;
  throw new ClusterOptionsError(
    `${where}: maxBytes must be a positive integer, but is ${JSON.stringify(maxBytes)}`,
  );
}

/** A table that counts and logs evictions of entries that had not expired. */
function loudTable<V>({ host, name, maxBytes, sizeOf }: ShardedStoreOptions<V>): Table<V> {
  const log = new LimitedLog(host.runtime, { intervalMs: LOG_INTERVAL_MS });
  const evictions = host.stores.evictions(name);
  return new Table({
    maxBytes,
    sizeOf,
    onEvicted: ({ expiresAt }) => {
      if (expiresAt <= host.runtime.clock.now()) return;
      evictions.inc();
      log.warn(
        { store: name, maxBytes },
        'a store is full and evicts its least recently used entries: raise maxBytes or add members',
      );
    },
  });
}
