import { errorMessage } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import { MapLimitError, MapValueError, OverloadedError, quoted } from '../errors.ts';
import { Calls } from './calls.ts';
import type { Count, Increment, Operation, SetOperation } from './core/operation.ts';
import { fromStored, MAX_VALUE_BYTES, toStored, type Value, valueBytes } from './core/value.ts';
import { Fills } from './fills.ts';
import type { StoreContext } from './host.ts';
import { Deadline } from './retries.ts';
import { ShardedStore, type ShardedStoreOptions } from './sharded-store.ts';

const MAX_ID_LENGTH = 65_536;

/** What makes a write conditional, or keeps the expiry. */
export interface WriteConditions {
  readonly keepsTtl?: boolean | undefined;
  /** It writes only if the key has this value, or none for `undefined`. */
  readonly condition?: { readonly expected: unknown } | undefined;
  /** Makes the value to write from the stored one, if there is one. That takes a read first, and is not atomic. */
  readonly amend?: ((stored: unknown) => unknown) | undefined;
}

/** Gives the value of a `set` for the stored value. */
type Amend = (stored: unknown) => Value;

/** The operations of a store, for `ShardedMap` and the adapters. Their arguments are checked; `ttlMs` 0 is no expiry. */
export class ShardedClient {
  readonly store: ShardedStore;
  readonly fills: Fills;
  readonly #context: StoreContext;
  readonly #calls: Calls;
  /**
   * The number of unanswered operations, and the last unanswered write of each id. All clients of a store share this
   * object.
   */
  readonly #open: { count: number; readonly writes: Map<string, Promise<unknown>> };
  /** 0: only the default timeouts apply. */
  #timeoutMs = 0;
  /** The last increment. Reusing the object lets a batch encode it only once. */
  #increment: Increment = { type: 'increment', by: 1, ttlMs: 0 };

  /** @throws {HandlerExistsError} when this member has a store of that name */
  constructor(context: StoreContext, options: ShardedStoreOptions, sibling?: ShardedClient) {
    this.#context = context;
    this.store = sibling?.store ?? new ShardedStore(context, options);
    this.#calls = sibling ? sibling.#calls : new Calls(context, this.store);
    this.#open = sibling ? sibling.#open : { count: 0, writes: new Map() };
    this.fills =
      sibling?.fills ??
      new Fills(context, this.store, {
        ask: (id, operation) => this.#read(id, operation),
        store: (id, token, value, ttlMs) => this.#fill(id, token, value, ttlMs),
      });
  }

  /** A client of the same store whose operations reject with `TimeoutError` after this time. */
  withTimeout(timeoutMs: number | undefined): ShardedClient {
    if (timeoutMs === undefined || timeoutMs === this.#timeoutMs) return this;
    const client = new ShardedClient(this.#context, this.store.options, this);
    client.#timeoutMs = timeoutMs;
    return client;
  }

  async get(id: string): Promise<unknown> {
    return fromStored(await this.#read(id, { type: 'get' }));
  }

  has(id: string): Promise<boolean> {
    return this.#read(id, { type: 'has' });
  }

  count(id: string): Promise<Count | undefined> {
    return this.#read(id, { type: 'count' });
  }

  /** @throws {MapValueError} @throws {MapLimitError} */
  async increment(id: string, by: number, ttlMs: number): Promise<Count> {
    if (this.#increment.by !== by || this.#increment.ttlMs !== ttlMs)
      this.#increment = { type: 'increment', by, ttlMs };
    let count: Count;
    try {
      count = await this.#read<Count>(id, this.#increment);
    } catch (error) {
      throw withUnknownOutcome(error);
    }
    return this.#checked(id, count);
  }

  /** Takes back one hit, unless the counter is at 0. Returns whether it has. */
  async decrement(id: string): Promise<boolean> {
    return Array.isArray(await this.#read(id, { type: 'decrement' }));
  }

  /** Under a condition, `undefined` deletes the key. @throws {MapValueError} @throws {MapLimitError} */
  async set(
    id: string,
    given: unknown,
    ttlMs: number,
    { keepsTtl = false, condition: wanted, amend }: WriteConditions = {},
  ): Promise<boolean> {
    const value = given === undefined && wanted ? undefined : this.#storable(id, given);
    const expected =
      wanted?.expected === undefined ? undefined : this.#storable(id, wanted.expected);
    this.#checkSize(id, valueBytes(value) + valueBytes(expected));
    const condition = wanted && { expected };
    const fields = { type: 'set', value, ttlMs, keepsTtl, condition } as const;
    const amended =
      amend &&
      ((stored: unknown): Value => {
        const whole = this.#storable(id, amend(fromStored(stored)));
        this.#checkSize(id, valueBytes(whole));
        return whole;
      });
    return this.#checked(id, await this.#writeOnce<boolean>(id, fields, amended));
  }

  async take(id: string): Promise<unknown> {
    return fromStored(await this.#writeOnce(id, { type: 'take' }));
  }

  delete(id: string): Promise<boolean> {
    return this.#writeOnce(id, { type: 'delete' });
  }

  clear(): Promise<void> {
    return this.#limited(this.#newDeadline(), this.store.clear()).catch((error) => {
      throw withUnknownOutcome(error);
    });
  }

  async #fill(id: string, token: string, value: Value, ttlMs: number): Promise<boolean> {
    if (valueBytes(value) > MAX_VALUE_BYTES || id.length > MAX_ID_LENGTH) return false;
    const stamp = this.#context.members.writeClock.read();
    return (await this.#write(id, { type: 'fill', stamp, token, value, ttlMs })) === true;
  }

  async #writeOnce<T>(
    id: string,
    fields: Omit<SetOperation, 'stamp' | 'call'> | { readonly type: 'take' | 'delete' },
    amend?: Amend,
  ): Promise<T> {
    const stamp = this.#context.members.writeClock.read();
    // A store without backups and tombstones needs no completion records: an owner that has applied a write either
    // answers, or loses the write in its crash.
    const call = this.store.table.options.keepsTombstones ? this.#calls.begin() : undefined;
    let result: T | undefined;
    try {
      result = await this.#write<T>(id, { stamp, call, ...fields }, amend);
      return result;
    } catch (error) {
      throw withUnknownOutcome(error);
    } finally {
      if (call !== undefined) this.#calls.end(call, result);
    }
  }

  #read<T>(id: string, operation: Operation): Promise<T> {
    const deadline = this.#newDeadline();
    return this.#limited(deadline, this.#ask<T>(id, operation, deadline));
  }

  #write<T>(id: string, operation: Operation, amend?: Amend): Promise<T> {
    const { count, writes } = this.#open;
    // A refused write must not take the place of the earlier one, which later calls have to wait for.
    this.#context.members.health.admit(count);
    const deadline = this.#newDeadline();
    const written = this.#ask<T>(id, operation, deadline, amend);
    const forget = (): boolean => writes.get(id) === written && writes.delete(id);
    writes.set(id, written);
    written.then(forget, forget);
    return this.#limited(deadline, written);
  }

  /** Waits for this member's earlier write of the id, which a retry could otherwise overtake. */
  async #ask<T>(
    id: string,
    operation: Operation,
    deadline: Deadline | undefined,
    amend?: Amend,
  ): Promise<T> {
    const open = this.#open;
    this.#context.members.health.admit(open.count);
    const earlier = open.writes.get(id);
    const ask = (): Promise<T> =>
      amend !== undefined && operation.type === 'set'
        ? this.#askAmended<T>(id, operation, deadline, amend)
        : this.store.ask<T>(id, operation, deadline);
    open.count += 1;
    try {
      return await (earlier === undefined ? ask() : earlier.then(ask, ask));
    } finally {
      open.count -= 1;
    }
  }

  async #askAmended<T>(
    id: string,
    operation: SetOperation,
    deadline: Deadline | undefined,
    amend: Amend,
  ): Promise<T> {
    const stored = await this.store.ask<unknown>(id, { type: 'get' }, deadline);
    const value = stored === undefined ? operation.value : amend(stored);
    return await this.store.ask<T>(id, { ...operation, value }, deadline);
  }

  #newDeadline(): Deadline | undefined {
    const { timers } = this.#context.runtime;
    return this.#timeoutMs > 0 ? new Deadline(timers, this.#timeoutMs) : undefined;
  }

  #limited<T>(deadline: Deadline | undefined, result: Promise<T>): Promise<T> {
    return deadline?.limit('an operation on', this.store.name, result) ?? result;
  }

  #storable(id: string, value: unknown): Value {
    try {
      return toStored(value);
    } catch (error) {
      throw new MapValueError(this.#describe(id, errorMessage(error)));
    }
  }

  #checkSize(id: string, bytes: number): void {
    if (id.length > MAX_ID_LENGTH)
      throw new MapLimitError(this.#describe(id, `a key has at most ${MAX_ID_LENGTH} characters`));
    if (bytes <= MAX_VALUE_BYTES) return;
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

/**
 * Marks an error as leaving the write's outcome unknown. It changes the error in place, because programs test for its
 * class. The calls of a batch share one error, which is marked only once.
 */
function withUnknownOutcome(error: unknown): unknown {
  if (!(error instanceof Error) || error instanceof OverloadedError || 'outcome' in error)
    return error;
  error.message += '. The outcome is unknown: the write may have taken effect, or may yet';
  return Object.assign(error, { outcome: 'unknown' });
}

/**
 * A key as its owner will read it. The libraries behind the adapters allow numbers too. A lone surrogate or a leading byte order
 * mark is escaped, since UTF-8 may lose it. All members must do so alike.
 */
export function wireKey(key: unknown): string {
  const text = String(key);
  if (!/[\uD800-\uFEFF]/.test(text)) return text;
  return text.replace(/^\uFEFF|\p{Surrogate}/gu, (unit) => `\uFFFD${unit.charCodeAt(0)}`);
}
