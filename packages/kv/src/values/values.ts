import {
  checkOptions,
  errorMessage,
  interruptible,
  kindOf,
  type LimitedLog,
  Mailbox,
  onAbort,
  type Runtime,
  synchronous,
  throwIfAborted,
} from '@ml/runtime';
import type { KvClient } from '../client/client.ts';
import type { Availability } from '../client/store-client.ts';
import type { ValueSchema } from '../codecs/json-lww.ts';
import { isRefused, jsonOf } from '../codecs/lww-item.ts';
import { LwwMap } from '../codecs/lww-map.ts';
import { InvalidValueError, KvClosedError, KvOptionsError } from '../errors.ts';
import { VALUES_KEY } from './codec.ts';
import { checkValueKey, jsonOfValue } from './limits.ts';
import type { ValueIndex } from './value-index.ts';

/** Options of `kv.values()`. */
export interface ValuesOptions<T> {
  /** Put before each key that is given, and taken off each that is returned. Default: none. */
  readonly prefix?: string | undefined;
  /** Types the values. One that it refuses cannot be written, and reads as absent. Default: any JSON. */
  readonly schema?: ValueSchema<T> | undefined;
}

/** What {@link Values.watch} yields. */
export type ValueEvent<T> =
  | { readonly type: 'put'; readonly key: string; readonly value: T }
  | { readonly type: 'delete'; readonly key: string }
  /** All values that existed at the start of the watch have been yielded. */
  | { readonly type: 'synced' };

interface Wait {
  readonly signal?: AbortSignal | undefined;
}

/**
 * JSON values that all members share. The last write wins. Each call waits until this member has the cluster's values,
 * and throws {@link KvClosedError} once the store is closed.
 */
export interface Values<T = unknown> {
  /** Why calls wait, as a sentence for people; `undefined` if they do not. */
  readonly waitingFor: string | undefined;
  /** The value of a key; `undefined` if there is none. */
  get(key: string, wait?: Wait): Promise<T | undefined>;
  /**
   * Writes a value on this member. Others usually have it within a second.
   * @throws {InvalidKeyError | InvalidValueError | ValuesFullError | StoreFullError}
   */
  set(key: string, value: T, wait?: Wait): Promise<void>;
  /** Deletes a value, and returns whether there was one. The key can be written again at once. */
  delete(key: string, wait?: Wait): Promise<boolean>;
  /** The values whose keys start with `prefix`, sorted by key. */
  list(prefix?: string, wait?: Wait): Promise<{ readonly key: string; readonly value: T }[]>;
  /**
   * A `put` for each value whose key starts with `prefix`, then `synced`, then the changes. A slow reader skips
   * intermediate values, and misses no final one. It ends when the store closes.
   */
  watch(prefix?: string, wait?: Wait): AsyncGenerator<ValueEvent<T>, void>;
}

/** The state of the store that holds the values. */
export interface Lifecycle extends Availability {
  readonly state: { readonly type: string };
  /** Whether the start has succeeded. */
  readonly hasRun: boolean;
}

/** What all views of one member's values share. */
export interface ValuesSource {
  readonly index: ValueIndex;
  readonly client: KvClient<LwwMap<unknown>>;
  /** Whether the program has registered its own codec, whose schema then applies first. */
  readonly hasOwnCodec: boolean;
  readonly lifecycle: Lifecycle;
  readonly runtime: Runtime;
  readonly log: LimitedLog;
  waitingFor(): string | undefined;
  /** Resolves when there is nothing to wait for. @throws {KvClosedError} */
  known(signal: AbortSignal | undefined): Promise<void>;
}

/** A member's values under one prefix and schema. */
export class ValuesView<T> implements Values<T> {
  readonly #source: ValuesSource;
  readonly #prefix: string;
  readonly #schema: ValueSchema<T> | undefined;

  constructor(source: ValuesSource, { prefix = '', schema }: ValuesOptions<T>) {
    this.#source = source;
    this.#prefix = prefix;
    this.#schema = schema;
  }

  get waitingFor(): string | undefined {
    return this.#source.waitingFor();
  }

  async get(key: string, wait?: Wait): Promise<T | undefined> {
    const name = this.#nameOf('get', key);
    await this.#ready('get', wait);
    return this.#read(name);
  }

  async set(key: string, value: T, wait?: Wait): Promise<void> {
    const name = this.#nameOf('set', key);
    checkValueKey(name);
    const json = jsonOfValue(name, value);
    try {
      if (this.#schema !== undefined) this.#parse(JSON.parse(json));
    } catch (error) {
      throw new InvalidValueError(name, errorMessage(error), { cause: error });
    }
    await this.#ready('set', wait);
    const { index, runtime } = this.#source;
    await this.#change((map) => {
      index.checkRoom(name, json);
      return map.set(name, JSON.parse(json), runtime.clock.unixMs());
    });
  }

  async delete(key: string, wait?: Wait): Promise<boolean> {
    const name = this.#nameOf('delete', key);
    await this.#ready('delete', wait);
    if (this.#source.index.current().values.get(name) === undefined) return false;
    await this.#change((map) => map.delete(name));
    return true;
  }

  async list(prefix = '', wait?: Wait): Promise<{ readonly key: string; readonly value: T }[]> {
    const start = this.#nameOf('list', prefix);
    await this.#ready('list', wait);
    return this.#names(start).flatMap((name) => {
      const value = this.#read(name);
      return value === undefined ? [] : [{ key: name.slice(this.#prefix.length), value }];
    });
  }

  watch(prefix = '', wait?: Wait): AsyncGenerator<ValueEvent<T>, void> {
    return interruptible(wait, (linked) => this.#watch(prefix, linked));
  }

  async *#watch(prefix: string, wait?: Wait): AsyncGenerator<ValueEvent<T>, void> {
    const start = this.#nameOf('watch', prefix);
    await this.#ready('watch', wait);
    const { index, lifecycle } = this.#source;
    const existing = this.#names(start);
    const shown = new Set<string>();
    const changed = new Set<string>();
    const wakes = new Mailbox<true>({ capacity: 1 });
    using _watch = index.watchers.addPrefix(start, {
      changed: (name) => {
        // Keys that came and went unseen must not pile up behind a reader that has stalled.
        if (shown.has(name) || index.current().values.get(name) !== undefined) changed.add(name);
        else changed.delete(name);
        wakes.push(true);
      },
    });
    using _end = onAbort(lifecycle.closed, () => wakes.close());
    for (const name of existing) yield* this.#eventOf(name, shown);
    yield { type: 'synced' };
    for await (const _ of wakes.values({ signal: wait?.signal })) {
      for (const name of changed) {
        throwIfAborted(wait?.signal, 'a watch of values');
        changed.delete(name);
        yield* this.#eventOf(name, shown);
      }
    }
  }

  /** @param shown the keys that the reader believes to exist; it is updated */
  *#eventOf(name: string, shown: Set<string>): Generator<ValueEvent<T>> {
    const key = name.slice(this.#prefix.length);
    const value = this.#read(name);
    if (value !== undefined) {
      shown.add(name);
      yield { type: 'put', key, value };
    } else if (shown.delete(name)) yield { type: 'delete', key };
  }

  #names(start: string): readonly string[] {
    const cells = this.#source.index.current().values.cells();
    return cells.flatMap(({ name }) => (name.startsWith(start) ? [name] : [])).sort();
  }

  #read(name: string): T | undefined {
    const { index, hasOwnCodec, log } = this.#source;
    const item = index.current().get(name);
    if (item?.type !== 'value' || isRefused(item)) return undefined;
    try {
      // A copy, so that a caller who modifies it does not change what others read.
      return this.#parse(hasOwnCodec ? item.value : JSON.parse(jsonOf(item) ?? ''));
    } catch (err) {
      log.warn({ key: name, err }, 'the schema refuses a value, so it reads as absent');
      return undefined;
    }
  }

  #parse(value: unknown): T {
    // Without a schema, T is what the caller claims.
    if (this.#schema === undefined) return value as T;
    return synchronous(this.#schema.parse(value), "the schema's parse()");
  }

  async #change(update: (map: LwwMap<unknown>) => LwwMap<unknown>): Promise<void> {
    const { client, lifecycle } = this.#source;
    // A member that has left no longer gossips, so the write would be lost.
    if (lifecycle.state.type !== 'running') throw new KvClosedError();
    await client.cas(VALUES_KEY, (map = new LwwMap()) => update(map));
  }

  #nameOf(method: string, key: unknown): string {
    // JavaScript callers pass numeric ids.
    if (typeof key === 'string' || Number.isFinite(key)) return `${this.#prefix}${key}`;
    throw new KvOptionsError(`the first argument of ${method}() is ${kindOf(key)}; use a string`);
  }

  #ready(method: string, wait: Wait | undefined): Promise<void> {
    if (wait !== undefined) {
      checkOptions(`values.${method}`, wait, { signal: true }, { refuse: refuseOption });
    }
    return this.#source.known(wait?.signal);
  }
}

export function refuseOption(message: string): KvOptionsError {
  return new KvOptionsError(message);
}
