import { type Codec, jsonLww, type KvClient, LwwMap } from '@ml/kv';
import { type Clock, errorMessage, isRecord } from '@ml/runtime';
import { MapValueError } from '../errors.ts';
import type { StandardSchema } from '../standard-schema.ts';

const CODEC_ID = 'clusterMap';
const KEY_PREFIX = 'maps/';

/** The codec of all maps. It accepts any JSON, so that members pass on maps that they do not use themselves. */
export function mapCodec<T>(): Codec<LwwMap<T>> {
  return jsonLww(CODEC_ID, { parse: trusted<T> });
}

/** A value of another type was written by another version of the program. See {@link ClusterMap.get}. */
function trusted<T>(value: unknown): T {
  return value as T;
}

/** A map that all members share. Values are JSON. */
export interface ClusterMap<T> {
  /**
   * The value as its writer left it. The schema is not applied again: while a new version of your program is rolled out,
   * values of the old one can come.
   */
  get(key: string): Promise<T | undefined>;
  /**
   * Resolves when the value is stored here; others get it by gossip, mostly within 0.05 s. @throws {MapValueError} when it
   * does not fit the schema
   */
  set(key: string, value: T): Promise<void>;
  /** Does nothing if there is no such entry. */
  delete(key: string): Promise<void>;
  /** All entries as they are here now. */
  entries(): Promise<ReadonlyMap<string, T>>;
  /** All entries now, and again after each change. A slow reader misses changes in between, but gets the newest one. */
  watch(options?: { readonly signal?: AbortSignal }): AsyncIterable<ReadonlyMap<string, T>>;
}

export interface SharedMapOptions<T> {
  readonly name: string;
  readonly schema: StandardSchema<T> | undefined;
  readonly client: KvClient<LwwMap<T>>;
  readonly clock: Clock;
}

/** A map in the key-value store. All its entries are one value there; only changes are gossiped. */
export class SharedMap<T> implements ClusterMap<T> {
  readonly #options: SharedMapOptions<T>;
  readonly #key: string;

  constructor(options: SharedMapOptions<T>) {
    this.#options = options;
    this.#key = KEY_PREFIX + options.name;
  }

  async get(key: string): Promise<T | undefined> {
    const map = await this.#options.client.get(this.#key);
    return copyOf(map?.get(key));
  }

  async set(key: string, value: T): Promise<void> {
    const { client, clock } = this.#options;
    const checked = await this.#check(key, value);
    await client.cas(this.#key, (map = new LwwMap<T>()) => map.set(key, checked, clock.unixMs()));
  }

  async delete(key: string): Promise<void> {
    await this.#options.client.cas(this.#key, (map) => map?.delete(key));
  }

  async entries(): Promise<ReadonlyMap<string, T>> {
    return entriesOf(await this.#options.client.get(this.#key));
  }

  async *watch(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<ReadonlyMap<string, T>> {
    for await (const map of this.#options.client.watchKey(this.#key, options)) {
      yield entriesOf(map);
    }
  }

  async #check(key: string, value: T): Promise<T> {
    const { schema, name } = this.#options;
    const what = `the value of ${JSON.stringify(key)} does not fit the map ${JSON.stringify(name)}`;
    const result = (await schema?.['~standard'].validate(value)) ?? { value };
    if (result.issues === undefined) return copyAsJson(result.value, what);
    const issues = result.issues.map(({ message, path = [] }) => {
      const at = path.map((part) => String(typeof part === 'object' ? part.key : part)).join('.');
      return at === '' ? message : `${at}: ${message}`;
    });
    throw new MapValueError(`${what}: ${issues.join('; ')}`);
  }
}

function entriesOf<T>(map: LwwMap<T> | undefined): ReadonlyMap<string, T> {
  return new Map(map?.entries().map(([key, value]) => [key, copyOf(value)]));
}

/**
 * A copy of a value, which is JSON: a program may change what it reads, and the store must not change with it. More than
 * three times as fast as `structuredClone`, which a map with thousands of entries shows.
 */
function copyOf<T>(value: T): T;
function copyOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => copyOf(item));
  if (!isRecord(value)) return value;
  const copy = { ...value };
  for (const key in copy) copy[key] = copyOf(copy[key]);
  return copy;
}

/** The value as the others will read it, so that the writer reads the same: a date becomes a text, for example. */
function copyAsJson<T>(value: T, what: string): T {
  let text: string | undefined;
  try {
    text = JSON.stringify(value);
  } catch (error) {
    throw new MapValueError(`${what}: it cannot be written as JSON: ${errorMessage(error)}`);
  }
  if (text === undefined) throw new MapValueError(`${what}: ${typeof value} is no JSON`);
  return JSON.parse(text);
}
