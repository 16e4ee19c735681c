import { Buffer } from 'node:buffer';
import { LRUCache } from 'lru-cache';
import { MessageDataError } from '../errors.ts';
import { decodeValue, encodeValue } from '../payload.ts';
import type { StoreContext } from './host.ts';
import { ShardedStore } from './sharded-store.ts';
import { SharedWork } from './shared-work.ts';

/** About how many bytes an entry takes in addition to its key and value. */
const ENTRY_BYTES = 100;
/** The largest entry. It must fit into a message. */
const MAX_ENTRY_BYTES = 16_000_000;
/** Memory for leases. Dropping one only means that its value is not cached. */
const LEASE_BYTES = 8 * 1024 * 1024;
const NO_HEAD = new Uint8Array();

/** Stores a value unless its entry was written since the lease was taken, and says whether it did. */
export type LeasedSet = (value: unknown, ttlMs?: number) => Promise<boolean>;

/** A write of this member that has no answer yet. */
interface Write {
  /** The next write of the same entry. */
  next?: Promise<unknown>;
}

/**
 * Cached values by namespace and key, each at the owner of its key.
 *
 * Whoever loads a missing value takes a lease first, as in memcached. A write of the entry voids the lease, so a value that
 * was loaded before that write cannot be stored after it.
 */
export class Cache {
  readonly work: SharedWork;
  readonly #host: StoreContext;
  readonly #values: ShardedStore<unknown>;
  readonly #leases = new LRUCache<string, { readonly token: string; readonly epoch: number }>({
    maxSize: LEASE_BYTES,
    sizeCalculation: (_lease, id) => ENTRY_BYTES + id.length,
  });
  readonly #writes = new Map<string, Write>();
  #lastLease = 0;

  /** @throws {HandlerExistsError} when this member has a cache */
  constructor(host: StoreContext, maxBytes: number) {
    this.#host = host;
    this.#values = new ShardedStore({
      host,
      name: 'keyv',
      maxBytes,
      sizeOf,
      ids: {
        idOf: (key, [, , , namespace]) => idOf(this.#isMixed ? '' : String(namespace), key),
        keyOf,
      },
      answer: (id, request, now) => this.#answer(id, request, now),
      answerAll: (request, now) => {
        const [action, namespace] = Array.isArray(request) ? request : [];
        return this.#answerAll(action, this.#prefixOf(String(namespace)), now);
      },
    });
    const { topic, peers } = this.#values;
    this.work = new SharedWork(host, peers, `${topic}/fill`);
    this.#values.bridge?.serveCache((action, prefix) =>
      this.#answerAll(action, idOf('', prefix), peers.now()),
    );
  }

  get maxBytes(): number {
    return this.#values.usage.maxBytes;
  }

  async get(namespace: string, key: string): Promise<unknown> {
    const value = await this.#values.ask(key, ['get', undefined, undefined, namespace]);
    return typeof value === 'string' || value === undefined ? value : copyOf(value);
  }

  has(namespace: string, key: string): Promise<boolean> {
    return this.#values.ask(key, ['has', undefined, undefined, namespace]);
  }

  /**
   * `ttlMs`: 0 or undefined for no expiry.
   * @throws {MessageDataError} when the value cannot be sent or is too large. The entry is deleted then.
   */
  async set(namespace: string, key: string, value: unknown, ttlMs?: number): Promise<void> {
    let stored: unknown;
    try {
      stored = storable(namespace, key, value);
    } catch (error) {
      await this.delete(namespace, key);
      throw error;
    }
    if ((await this.#write(namespace, key, ['set', stored, ttlMs, namespace])) !== false) return;
    throw new MessageDataError(`the value of ${JSON.stringify(key)} exceeds maxBytes of its owner`);
  }

  delete(namespace: string, key: string): Promise<boolean> {
    return this.#write(namespace, key, ['delete', undefined, undefined, namespace]);
  }

  /** Takes a lease on an entry. */
  async lease(namespace: string, key: string): Promise<LeasedSet> {
    const token = await this.#values.ask(key, ['lease', undefined, undefined, namespace]);
    return async (value, ttlMs) => {
      const stored = storable(namespace, key, value);
      return await this.#values.ask(key, ['set', stored, ttlMs, namespace, token ?? '']);
    };
  }

  async clear(namespace: string): Promise<void> {
    await this.#askAll('clear', namespace);
  }

  async keys(namespace: string): Promise<readonly string[]> {
    const lists = await this.#askAll('keys', namespace);
    return [...new Set(lists.flat().map(String))];
  }

  /** Passive owners know no namespaces. While there is one, only the prefixes of the keys keep caches apart. */
  get #isMixed(): boolean {
    return this.#values.peers.rebalance.passive.size > 0;
  }

  /** How the ids of a namespace begin. */
  #prefixOf(namespace: string): string {
    return this.#isMixed ? idOf('', keyPrefixOf(namespace)) : idOf(namespace, '');
  }

  /** A write that has to be retried must not overtake a later one of this member: it yields to that. */
  async #write(namespace: string, key: string, request: readonly unknown[]): Promise<boolean> {
    const id = idOf(namespace, key);
    const write: Write = {};
    const instead = () => write.next?.then(() => true);
    const written = this.#values.ask<boolean>(key, request, { instead });
    const before = this.#writes.get(id);
    if (before !== undefined) before.next = written;
    this.#writes.set(id, write);
    try {
      return await written;
    } finally {
      if (this.#writes.get(id) === write) this.#writes.delete(id);
    }
  }

  async #askAll(action: 'clear' | 'keys', namespace: string): Promise<readonly unknown[]> {
    const answers = await this.#values.askAll([action, namespace]);
    return [
      ...answers,
      ...((await this.#values.bridge?.askAll(action, keyPrefixOf(namespace))) ?? []),
    ];
  }

  #answer(id: string, [action, value, ttlMs, , token]: readonly unknown[], now: number): unknown {
    const { table } = this.#values;
    switch (action) {
      case 'get':
        return table.get(id, now)?.value;
      case 'has':
        return table.get(id, now) !== undefined;
      case 'lease':
        return this.#tokenOf(id) ?? this.#grant(id);
      case 'delete':
        this.#wrote(id);
        return table.take(id, now) !== undefined;
      case 'set':
        if (token !== undefined && token !== this.#tokenOf(id)) return false;
        this.#wrote(id);
        return table.set(id, { value, expiresAt: now + (Number(ttlMs) || Infinity) });
      default:
        return undefined;
    }
  }

  #answerAll(action: unknown, prefix: string, now: number): readonly string[] {
    const { table } = this.#values;
    const ids = table.ids().filter((id) => id.startsWith(prefix));
    if (action !== 'clear') return ids.map(keyOf);
    for (const id of [...this.#leases.keys()]) if (id.startsWith(prefix)) this.#leases.delete(id);
    for (const id of ids) table.take(id, now);
    this.#values.wrote();
    return [];
  }

  #tokenOf(id: string): string | undefined {
    const lease = this.#leases.get(id);
    return lease?.epoch === this.#values.epoch ? lease.token : undefined;
  }

  #grant(id: string): string {
    this.#lastLease += 1;
    const token = `${this.#host.members.id} ${this.#lastLease}`;
    this.#leases.set(id, { token, epoch: this.#values.epoch });
    return token;
  }

  #wrote(id: string): void {
    this.#leases.delete(id);
    this.#values.wrote();
  }
}

function idOf(namespace: string, key: string): string {
  return `${namespace.length}:${namespace}${key}`;
}

function keyOf(id: string): string {
  const colon = id.indexOf(':');
  return id.slice(colon + 1 + Number(id.slice(0, colon)));
}

/** What Keyv puts before the keys of a namespace. */
function keyPrefixOf(namespace: string): string {
  return namespace === '' ? '' : `${namespace}:`;
}

/** A value that the caller cannot change any more. @throws {MessageDataError} */
function storable(namespace: string, key: string, value: unknown): unknown {
  const bytes = sizeOf(value, idOf(namespace, key));
  if (bytes <= MAX_ENTRY_BYTES) return typeof value === 'string' ? value : copyOf(value);
  throw new MessageDataError(
    `the value of ${JSON.stringify(key)} takes ${bytes} bytes; the limit is ${MAX_ENTRY_BYTES}`,
  );
}

function copyOf(value: unknown): unknown {
  return decodeValue(encodeValue(value, NO_HEAD));
}

function sizeOf(value: unknown, id: string): number {
  const bytes =
    typeof value === 'string' ? Buffer.byteLength(value) : encodeValue(value, NO_HEAD).length;
  return ENTRY_BYTES + Buffer.byteLength(id) + bytes;
}
