import { MlError, warnUnknownOptions } from '@ml/runtime';
import type { Keyv, KeyvStoreAdapter } from 'keyv';
import type { Cluster } from '../api.ts';
import { ArgumentWarnings, kindOf, refuseNull } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import { Cache, type LeasedSet } from '../sharded/cache.ts';
import { hostOf } from '../sharded/host.ts';
import { maxBytesOf, wireKey } from '../sharded/sharded-store.ts';

/** How often `fill` waits for another process whose value is not stored, before it loads one for itself alone. */
const SHARED_ATTEMPTS = 3;
/** A registered symbol, because a `Keyv` can hold the store of another bundled copy of this package. */
const LEASED = Symbol.for('@ml/cluster/keyv/leased');

/** Options of {@link keyvStore}. */
export interface KeyvStoreOptions {
  /**
   * Memory for the values that this process holds. Beyond it, the least recently used are evicted, which is logged and
   * counted. Default 64 MiB. All stores of a process share it; the first call sets it.
   */
  readonly maxBytes?: number;
}

/** A store for Keyv in the memory of the cluster. */
export interface ClusterStore extends KeyvStoreAdapter {
  /**
   * The value of a key in `cache`. On a miss, `make` runs in one process only (single flight), and all other callers wait
   * for it, for up to a minute. If its process dies, another one runs it again. If the key is set, deleted or cleared
   * meanwhile, the result is not stored.
   *
   * `ttlMs`: how long to keep the value. Default: as set for `cache`.
   * @throws what `make` throws; in the processes that waited, as a {@link RemoteError} with the same message
   */
  fill<T>(cache: Keyv, key: string, make: () => Promise<T> | T, ttlMs?: number): Promise<T>;
}

/**
 * A store for Keyv that needs no server. Each value lives in the memory of one process, the owner of its key, and moves
 * when processes join or leave. A crash loses that process's values, and a partition all of them. Use it for caches, not
 * for data.
 *
 * Call it right after `joinCluster`, in all processes that use such caches. Processes that do not call it hold no values.
 * Each `Keyv` takes a store of its own:
 *
 * ```js
 * const store = keyvStore(cluster);
 * const cache = new Keyv({ store, namespace: 'prices', ttl: 60_000 });
 * const price = await store.fill(cache, 'apple', () => loadPrice('apple'));
 * ```
 * @throws {ClusterOptionsError} when an option is invalid
 */
export function keyvStore(cluster: Cluster, options: KeyvStoreOptions = {}): ClusterStore {
  const where = 'keyvStore';
  const host = hostOf(cluster, where);
  refuseNull(where, options);
  const { log } = host.runtime;
  warnUnknownOptions(where, options, { maxBytes: true }, log);
  const maxBytes = maxBytesOf(where, options.maxBytes);
  const cache = host.stores.singleton('keyv', () => new Cache(host, maxBytes));
  if (options.maxBytes !== undefined && maxBytes !== cache.maxBytes) {
    log.warn(
      { maxBytes, inForce: cache.maxBytes },
      'keyvStore: maxBytes has no effect here; give it to the first call in this process',
    );
  }
  return new Store(cache, new ArgumentWarnings(host.runtime));
}

class Store implements ClusterStore {
  /** Keyv iterates only over stores whose dialect it knows. */
  readonly opts = { dialect: 'redis', url: '' };
  readonly #cache: Cache;
  readonly #warnings: ArgumentWarnings;
  /** Each namespace that was ever set, since several `Keyv` may share this store. The longest first. */
  #namespaces: readonly string[] = [];
  #namespace: string | undefined;

  constructor(cache: Cache, warnings: ArgumentWarnings) {
    this.#warnings = warnings;
    this.#cache = cache;
  }

  /** Set by Keyv. */
  get namespace(): string | undefined {
    return this.#namespace;
  }

  set namespace(namespace: string | undefined) {
    this.#namespace = namespace;
    if (!namespace || this.#namespaces.includes(namespace)) return;
    this.#namespaces = [...this.#namespaces, namespace].sort((a, b) => b.length - a.length);
  }

  async get<T>(key: string): Promise<T | undefined> {
    // Keyv gets back what it has stored.
    return (await this.#cache.get(...this.#locate(key))) as T | undefined;
  }

  async set(key: string, value: unknown, ttl?: number): Promise<boolean> {
    await this.#cache.set(...this.#locate(key), value, ttl);
    return true;
  }

  async delete(key: string): Promise<boolean> {
    return await this.#cache.delete(...this.#locate(key));
  }

  async has(key: string): Promise<boolean> {
    return await this.#cache.has(...this.#locate(key));
  }

  async clear(): Promise<void> {
    await this.#cache.clear(this.#namespace ?? '');
  }

  async *iterator<T>(
    namespace: string | undefined = this.#namespace,
  ): AsyncGenerator<Array<string | Awaited<T> | undefined>, void> {
    for (const key of await this.#cache.keys(namespace ?? '')) {
      const value = await this.#cache.get(namespace ?? '', key);
      if (value !== undefined) yield [key, value as Awaited<T>];
    }
  }

  /** Keyv listens for errors. There are none beside those that the methods throw. */
  on(): this {
    return this;
  }

  async fill<T>(cache: Keyv, key: string, make: () => Promise<T> | T, ttlMs?: number): Promise<T> {
    if (typeof cache?.get !== 'function') {
      throw new ClusterOptionsError(
        `fill: the cache is ${kindOf(cache)}; call fill(keyv, key, make, ttlMs)`,
      );
    }
    if (typeof (ttlMs ?? 0) !== 'number') {
      this.#warnings.wrong('fill: ttlMs', ttlMs, 'pass milliseconds as a number');
    }
    let own: { readonly value: T } | undefined;
    const load = async (): Promise<void> => {
      const leasing = withLease(cache);
      // Another process may have stored it just before.
      const late = await leasing.get<T>(key);
      own = { value: late === undefined ? await make() : late };
      if (late === undefined) await leasing.set(key, own.value, ttlMs);
    };
    for (let attempt = 0; ; attempt += 1) {
      const found = await cache.get<T>(key);
      if (found !== undefined) return found;
      if (attempt === SHARED_ATTEMPTS) return await make();
      await this.#cache.work.run(JSON.stringify([cache.namespace, key]), load);
      if (own !== undefined) return own.value;
    }
  }

  /** A store for one `fill`. Its `get` takes a lease, and its `set` stores only while that is valid. */
  [LEASED](): KeyvStoreAdapter {
    let setIfValid: LeasedSet | undefined;
    const lease = async (key: string): Promise<void> => {
      setIfValid = await this.#cache.lease(...this.#locate(key));
    };
    return {
      opts: {},
      on: () => this,
      get: async (key) => await lease(key).then(() => this.get(key)),
      set: async (_key, value, ttl) =>
        (await setIfValid?.(value, ttl).catch(unlessTooLarge)) ?? false,
      // Keyv deletes a value that it finds expired, which voids the lease.
      delete: async (key) => {
        const existed = await this.delete(key);
        await lease(key);
        return existed;
      },
      clear: () => this.clear(),
    };
  }

  /** The namespace of a key, and the key as it is sent. */
  #locate(given: unknown): readonly [namespace: string, key: string] {
    const key = wireKey(given);
    const prefixed = this.#namespaces.find((namespace) => key.startsWith(`${namespace}:`));
    return [prefixed ?? this.#namespace ?? '', key];
  }
}

/** `cache` with its serialisation, hooks and statistics, but on a leased store. Other stores have no leases. */
function withLease(cache: Keyv): Keyv {
  const store: Partial<Store> = cache.store;
  const leased = store[LEASED]?.();
  if (leased === undefined) return cache;
  const leasing: Keyv = Object.create(cache);
  leasing.opts = { ...cache.opts };
  leasing.store = leased;
  return leasing;
}

/** A value that cannot be cached is still the result of its `fill`. */
function unlessTooLarge(error: unknown): false {
  if (MlError.is(error, 'ML_CLUSTER_MESSAGE_DATA')) return false;
  throw error;
}
