import { errorMessage, isRecord } from '@ml/runtime';
import { decodeValue, encodeValue } from '../encoding/payload.ts';
import { MapLimitError, MapValueError, quoted } from '../errors.ts';
import { type Value, valueBytes } from './core/entry.ts';
import type { Count, Operation } from './core/operations.ts';
import type { StoreContext } from './host.ts';
import { ShardedStore, type ShardedStoreOptions } from './sharded-store.ts';

/** An entry with the receipt of its removal has to fit into a message. */
const MAX_VALUE_BYTES = 16_000_000;
const MAX_ID_LENGTH = 65_536;
/** How often `fill` waits for another process whose value is not stored, before it loads one for itself alone. */
const SHARED_ATTEMPTS = 3;
const NO_HEAD = new Uint8Array();

/** Stores a value unless its key was written since the lease was taken, and says whether it did. */
export type LeasedSet = (value: unknown, ttlMs: number) => Promise<boolean>;

/** The operations of a store, for `ShardedMap` and the adapters. Their arguments are checked; `ttlMs` 0 is no expiry. */
export class ShardedClient {
  readonly store: ShardedStore;
  readonly #context: StoreContext;
  /** The last write of each id that has no answer yet. */
  readonly #writes = new Map<string, Promise<unknown>>();
  /** The same object each time, so that a batch holds it once. */
  #increment: readonly ['increment', number, number] = ['increment', 1, 0];
  #lastRequest = 0;

  /** @throws {HandlerExistsError} when this member has a store of that name */
  constructor(context: StoreContext, options: ShardedStoreOptions) {
    this.#context = context;
    this.store = new ShardedStore(context, options);
  }

  async get(id: string): Promise<unknown> {
    return fromStored(await this.#read(id, ['get']));
  }

  has(id: string): Promise<boolean> {
    return this.#read(id, ['has']);
  }

  count(id: string): Promise<Count | undefined> {
    return this.#read(id, ['count']);
  }

  /** @throws {MapValueError} @throws {MapLimitError} */
  async increment(id: string, by: number, ttlMs: number): Promise<Count> {
    if (this.#increment[1] !== by || this.#increment[2] !== ttlMs)
      this.#increment = ['increment', by, ttlMs];
    return this.#checked(id, await this.#read<Count>(id, this.#increment));
  }

  /** Takes back one hit, unless the counter is at 0. */
  async decrement(id: string): Promise<void> {
    await this.#read(id, ['decrement']);
  }

  /** @throws {MapValueError} @throws {MapLimitError} */
  async set(id: string, value: unknown, ttlMs: number, ifAbsent = false): Promise<boolean> {
    const stored = this.#storable(id, value);
    const request = ifAbsent ? this.#newRequest() : '';
    return this.#checked(
      id,
      await this.#write<boolean>(id, [
        ifAbsent ? 'add' : 'set',
        this.#stamp,
        request,
        stored,
        ttlMs,
      ]),
    );
  }

  async take(id: string): Promise<unknown> {
    return fromStored(await this.#write(id, ['take', this.#stamp, this.#newRequest()]));
  }

  delete(id: string): Promise<boolean> {
    return this.#write(id, ['delete', this.#stamp, this.#newRequest()]);
  }

  /** A value that is too large or finds no room is not stored: it is still the result of its load. */
  async lease(id: string): Promise<LeasedSet> {
    const token = await this.#read<string | undefined>(id, ['lease']);
    return async (value, ttlMs) => {
      const stored = toStored(value);
      if (valueBytes(stored) > MAX_VALUE_BYTES || id.length > MAX_ID_LENGTH) return false;
      return (await this.#write(id, ['fill', this.#stamp, token ?? '', stored, ttlMs])) === true;
    };
  }

  /**
   * Single flight: reads, and on a miss lets one of all callers of `name` load.
   * @param load reads again under a lease, or makes and stores the value
   * @param make makes the value without storing it
   */
  async fill<T>(
    name: string,
    steps: Readonly<Record<'read' | 'load' | 'make', () => Promise<T | undefined>>>,
  ): Promise<T | undefined> {
    let own: { readonly value: T | undefined } | undefined;
    for (let attempt = 0; ; attempt += 1) {
      const found = await steps.read();
      if (found !== undefined) return found;
      if (attempt === SHARED_ATTEMPTS) return await steps.make();
      await this.store.work.run(name, async () => {
        own = { value: await steps.load() };
      });
      if (own !== undefined) return own.value;
    }
  }

  get #stamp(): number {
    return this.#context.members.writeClock.read();
  }

  #newRequest(): string {
    this.#lastRequest += 1;
    return `${this.#context.members.id} ${this.#lastRequest}`;
  }

  /** Waits for this member's earlier write of the id, which a retry could otherwise overtake. */
  #read<T>(id: string, operation: Operation): Promise<T> {
    const earlier = this.#writes.get(id);
    const ask = (): Promise<T> => this.store.ask<T>(id, operation);
    return earlier === undefined ? ask() : earlier.then(ask, ask);
  }

  async #write<T>(id: string, operation: Operation): Promise<T> {
    const written = this.#read<T>(id, operation);
    this.#writes.set(id, written);
    try {
      return await written;
    } finally {
      if (this.#writes.get(id) === written) this.#writes.delete(id);
    }
  }

  #storable(id: string, value: unknown): Value {
    let stored: Value;
    try {
      stored = toStored(value);
    } catch (error) {
      throw new MapValueError(this.#describe(id, errorMessage(error)));
    }
    const bytes = valueBytes(stored);
    if (id.length > MAX_ID_LENGTH)
      throw new MapLimitError(this.#describe(id, `a key has at most ${MAX_ID_LENGTH} characters`));
    if (bytes <= MAX_VALUE_BYTES) return stored;
    throw new MapLimitError(
      this.#describe(id, `the value takes ${bytes} bytes; the limit is ${MAX_VALUE_BYTES}`),
    );
  }

  #checked<T>(id: string, result: T): T {
    if (!isRecord(result)) return result;
    const message = this.#describe(id, String(result['reason']));
    throw result['failure'] === 'type' ? new MapValueError(message) : new MapLimitError(message);
  }

  #describe(id: string, reason: string): string {
    const { name, keyOf = String } = this.store.options;
    return `${quoted(keyOf(id))} was not written to ${quoted(name)}: ${reason}`;
  }
}

/** A value that the caller cannot change any more. @throws {MessageDataError} */
export function toStored(value: unknown): Value {
  return typeof value === 'string' || typeof value === 'number'
    ? value
    : encodeValue(value, NO_HEAD);
}

export function fromStored(stored: unknown): unknown {
  return stored instanceof Uint8Array ? decodeValue(stored) : stored;
}

/**
 * A key as its owner will read it. Programs in JavaScript pass numbers too. A lone surrogate or a leading byte order mark
 * would not survive the UTF-8 of older members, so they are escaped.
 */
export function wireKey(key: unknown): string {
  const text = String(key);
  if (!/[\uD800-\uFEFF]/.test(text)) return text;
  return text.replace(/^\uFEFF|\p{Surrogate}/gu, (unit) => `\uFFFD${unit.charCodeAt(0)}`);
}
