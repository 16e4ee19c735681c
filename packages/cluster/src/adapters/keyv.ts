import { MlError } from '@ml/runtime';
import type { Keyv, KeyvStoreAdapter } from 'keyv';
import type { LRUCache } from 'lru-cache';
import type { Cluster } from '../api.ts';
import { OwnedValues } from '../owned/owned-values.ts';
import { SharedWork } from '../owned/shared-work.ts';
import { encodeValue } from '../payload.ts';

const TOPIC = '@ml/keyv';
const DEFAULT_MAX_BYTES = 64 * 1024 * 1024;
/** About how many bytes an entry takes in addition to its key and value. */
const ENTRY_BYTES = 100;
const NO_HEAD = new Uint8Array();

/** Options of {@link keyvStore}. */
export interface KeyvStoreOptions {
  /**
   * About how many bytes this process holds for the cluster. When they are used up, the values that were not used for the
   * longest time are dropped. Default 64 MiB. All stores of a process share it; the first call sets it.
   */
  readonly maxBytes?: number;
}

/** A store for Keyv in the memory of the cluster. */
export interface ClusterStore extends KeyvStoreAdapter {
  /**
   * The value of a key in `cache`. If there is none, `make` makes it, in one process only; all others that ask at the same
   * time wait for that. It can take up to a minute. If its process dies, another one starts again.
   *
   * `ttlMs`: how long to keep the value. Default: as set for `cache`.
   * @throws what `make` throws; in the processes that waited, as a {@link RemoteError} with the same message
   */
  fill<T>(cache: Keyv, key: string, make: () => Promise<T> | T, ttlMs?: number): Promise<T>;
}

/**
 * A store for Keyv that needs no server: each value lives in the memory of one process, the owner of its key. When that
 * process ends, or a new one becomes the owner, the value is gone and has to be made again. Use it for caches, not for
 * data.
 *
 * Call it right after `joinCluster`, in all processes that use such caches. The others hold no values. Each `Keyv` takes a
 * store of its own:
 *
 * ```js
 * const store = keyvStore(cluster);
 * const cache = new Keyv({ store, namespace: 'prices', ttl: 60_000 });
 * const price = await store.fill(cache, 'apple', () => loadPrice('apple'));
 * ```
 *
 * While the network is cut in two, both sides have a value of their own.
 */
export function keyvStore(cluster: Cluster, options: KeyvStoreOptions = {}): ClusterStore {
  let memory = memories.get(cluster);
  if (memory === undefined) {
    memory = new Memory(cluster, options.maxBytes ?? DEFAULT_MAX_BYTES);
    memories.set(cluster, memory);
  }
  return new Store(memory);
}

const memories = new WeakMap<Cluster, Memory>();

/** The values that this process holds, and access to those of the others. */
class Memory {
  readonly values: OwnedValues<object | string>;
  readonly work: SharedWork;
  readonly #cluster: Cluster;

  constructor(cluster: Cluster, maxBytes: number) {
    this.#cluster = cluster;
    this.values = new OwnedValues({ cluster, topic: TOPIC, maxBytes, sizeOf, answer });
    this.work = new SharedWork(cluster, `${TOPIC}/fill`);
    cluster.handle(`${TOPIC}/clear`, (prefix) => {
      for (const key of this.#ownKeys(prefix)) this.values.own.delete(key);
    });
    cluster.handle(`${TOPIC}/keys`, (prefix) => this.#ownKeys(prefix));
  }

  async clear(prefix: string): Promise<void> {
    await this.#askAll('clear', prefix);
  }

  async keys(prefix: string): Promise<readonly string[]> {
    const lists = await this.#askAll('keys', prefix);
    return [...new Set(lists.flat().map(String))];
  }

  #ownKeys(prefix: unknown): readonly string[] {
    return [...this.values.own.keys()].filter((key) => key.startsWith(String(prefix)));
  }

  async #askAll(what: 'clear' | 'keys', prefix: string): Promise<readonly unknown[]> {
    const members = this.#cluster.owners('', Number.POSITIVE_INFINITY);
    const ask = async (member: (typeof members)[number]): Promise<unknown> => {
      if (!(await this.values.isAt(member))) return [];
      try {
        return await this.#cluster.request(member, `${TOPIC}/${what}`, prefix);
      } catch (error) {
        // Its values are gone with it.
        if (MlError.is(error, 'ML_CLUSTER_MEMBER_GONE')) return [];
        throw error;
      }
    };
    return await Promise.all(members.map(ask));
  }
}

class Store implements ClusterStore {
  /** Keyv iterates only over stores whose dialect it knows. */
  readonly opts = { dialect: 'redis', url: '' };
  /** Set by Keyv, which also puts it before all keys. */
  namespace: string | undefined;
  readonly #memory: Memory;

  constructor(memory: Memory) {
    this.#memory = memory;
  }

  async get<T>(key: string): Promise<T | undefined> {
    return await this.#memory.values.ask<T | undefined>(key, ['get']);
  }

  async set(key: string, value: unknown, ttl?: number): Promise<boolean> {
    return await this.#memory.values.ask<boolean>(key, ['set', value, ttl]);
  }

  async delete(key: string): Promise<boolean> {
    return await this.#memory.values.ask<boolean>(key, ['delete']);
  }

  async has(key: string): Promise<boolean> {
    return await this.#memory.values.ask<boolean>(key, ['has']);
  }

  async clear(): Promise<void> {
    await this.#memory.clear(prefixOf(this.namespace));
  }

  async *iterator<T>(
    namespace?: string,
  ): AsyncGenerator<Array<string | Awaited<T> | undefined>, void> {
    for (const key of await this.#memory.keys(prefixOf(namespace))) {
      const value = await this.get<Awaited<T>>(key);
      if (value !== undefined) yield [key, value];
    }
  }

  /** Keyv listens for errors. There are none beside those that the methods throw. */
  on(): this {
    return this;
  }

  async fill<T>(cache: Keyv, key: string, make: () => Promise<T> | T, ttlMs?: number): Promise<T> {
    const found = await cache.get<T>(key);
    if (found !== undefined) return found;
    let own: { readonly value: T } | undefined;
    await this.#memory.work.run(JSON.stringify([cache.namespace, key]), async () => {
      // Another process may have made it just before.
      const late = await cache.get<T>(key);
      own = { value: late === undefined ? await make() : late };
      if (late === undefined) await cache.set(key, own.value, ttlMs);
    });
    if (own !== undefined) return own.value;
    // A value that is too large to be kept is made by everyone who needs it.
    const made = await cache.get<T>(key);
    return made === undefined ? await make() : made;
  }
}

/** Does what a store asks for with a key of this process. */
function answer(values: LRUCache<string, object | string>, key: string, request: unknown): unknown {
  const [action, value, ttl] = Array.isArray(request) ? request : [];
  switch (action) {
    case 'get':
      return values.get(key);
    case 'has':
      return values.has(key);
    case 'delete':
      return values.delete(key);
    case 'set':
      values.set(key, value, { ttl: Number(ttl ?? 0) });
      return true;
    default:
      return undefined;
  }
}

function sizeOf(value: unknown, key: string): number {
  const bytes = typeof value === 'string' ? value.length : encodeValue(value, NO_HEAD).length;
  return ENTRY_BYTES + key.length + bytes;
}

function prefixOf(namespace: string | undefined): string {
  return namespace === undefined ? '' : `${namespace}:`;
}
