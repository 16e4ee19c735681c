import { synchronous, throwIfAborted } from '@ml/runtime';
import { checkOptions, interruptible, Mailbox } from '@ml/runtime/internal';
import type { Codec } from '../codecs/codec.ts';
import { CasConflictError } from '../errors.ts';
import { checkKey } from '../store/key.ts';
import { refuseAsyncUpdate } from '../store/update.ts';
import { type Watcher, Watchers } from '../store/watchers.ts';
import type { KvClient } from './client.ts';
import { PrefixWatch } from './prefix-watch.ts';

const CAS_ATTEMPTS = 10;
const DEFAULT_WATCH_PREFIX_BUFFER_SIZE = 128;

/** The encoded value of one key. Each write creates a new cell. */
interface Cell {
  readonly bytes: Uint8Array;
  /** Grows with every write to the store. */
  readonly index: number;
}

/** Encoded values in the memory of this process, for tests and programs without a cluster. Clients can share a store. */
export class InMemoryStore {
  readonly #cells = new Map<string, Cell>();
  readonly #watchers = new Watchers({ delayed: false });
  #writes = 0;

  /** @internal */
  get(key: string): Cell | undefined {
    return this.#cells.get(key);
  }

  /** @internal */
  keys(prefix: string): readonly string[] {
    return [...this.#cells.keys()].filter((key) => key.startsWith(prefix));
  }

  /** @internal */
  set(key: string, bytes: Uint8Array): void {
    this.#cells.set(key, { bytes, index: ++this.#writes });
    this.#watchers.changed(key);
  }

  /** @internal */
  delete(key: string): void {
    if (this.#cells.delete(key)) this.#watchers.changed(key);
  }

  /** @internal */
  watchKey(key: string, watcher: Watcher): Disposable {
    return this.#watchers.addKey(key, watcher);
  }

  /** @internal */
  watchPrefix(prefix: string, watcher: Watcher): Disposable {
    return this.#watchers.addPrefix(prefix, watcher);
  }
}

/** Options of {@link inMemoryKv}. */
export interface InMemoryKvOptions {
  /** Clients over one store see each other's writes. Default: a new store. */
  readonly store?: InMemoryStore;
  /**
   * While more keys than this wait for the reader of a `watchPrefix`, keys that were created and deleted again before
   * the reader saw them are skipped. Default 128.
   */
  readonly watchPrefixBufferSize?: number;
}

/**
 * A client over values in memory. Unlike a gossiped store it replaces values instead of merging them, and a deleted key
 * is gone at once: a watch gets `undefined`. As the `inmemory` store in dskit.
 */
export function inMemoryKv<T>(codec: Codec<T>, options: InMemoryKvOptions = {}): KvClient<T> {
  checkOptions('inMemoryKv', options, { store: true, watchPrefixBufferSize: true });
  const store = options.store ?? new InMemoryStore();
  const bufferSize = options.watchPrefixBufferSize ?? DEFAULT_WATCH_PREFIX_BUFFER_SIZE;
  const read = (key: string): T | undefined => {
    const cell = store.get(key);
    return cell && synchronous(codec.decode(cell.bytes), "the codec's decode()");
  };
  return {
    get: async (key) => read(key),
    list: async (prefix) => store.keys(prefix),
    delete: async (key) => store.delete(key),

    cas: async (key, update, { signal } = {}) => {
      checkKey(key);
      for (let attempt = 0; attempt < CAS_ATTEMPTS; attempt += 1) {
        throwIfAborted(signal, 'a CAS');
        const before = store.get(key);
        const current = read(key);
        const next = update(current);
        if (next === undefined || next === current) return;
        refuseAsyncUpdate(key, next);
        // A conflict is possible even here, because `update` itself can have written the key.
        if (store.get(key) !== before) continue;
        const value = codec.normalize?.(next, current) ?? next;
        store.set(key, synchronous(codec.encode(value), "the codec's encode()"));
        return;
      }
      throw new CasConflictError(key, CAS_ATTEMPTS);
    },

    watchKey: (key, wait) =>
      interruptible(wait, async function* ({ signal }) {
        const changes = new Mailbox<string>({ capacity: 1 });
        using _ = store.watchKey(key, { changed: (key) => changes.push(key) });
        changes.push(key);
        for await (const key of changes.values({ signal })) yield read(key);
      }),

    watchPrefix: (prefix, wait) =>
      interruptible(wait, async function* ({ signal, includeExisting = false }) {
        const exists = (key: string): boolean => store.get(key) !== undefined;
        const watch = new PrefixWatch({
          existing: store.keys(prefix),
          includeExisting,
          exists,
          bufferSize,
        });
        using _ = store.watchPrefix(prefix, watch);
        yield* watch.changes(read, signal);
      }),
  };
}
