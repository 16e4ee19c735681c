import { kindOf, type OptionRules, optionRules } from '@ml/runtime/internal';
import { checkKey, checkRules, MAX_BYTES_RULE, TIMEOUT_RULE, TTL_RULE } from '../arguments.ts';
import {
  describeIssues,
  isStandardSchema,
  type StandardSchema,
} from '../encoding/standard-schema.ts';
import { hasUnknownFields, withUnknownFields } from '../encoding/unknown-fields.ts';
import { ClusterOptionsError, MapValueError, quoted } from '../errors.ts';
import { ShardedClient, type WriteConditions, wireKey } from './client.ts';
import { fromStored, toStored } from './core/value.ts';
import type { Lease } from './fills.ts';
import { MAP_PREFIX, type StoreContext } from './host.ts';
import type {
  ShardedCallOptions,
  ShardedMap,
  ShardedMapOptions,
  ShardedWriteOptions,
} from './types.ts';

const DEFAULT_MAX_BYTES = 256 * 1024 * 1024;
const MAX_NAME_LENGTH = 200;

const RULES: OptionRules<ShardedMapOptions> = {
  schema: [isStandardSchema, "a Standard Schema, such as zod's"],
  backups: optionRules.integer(0, 4),
  maxBytes: MAX_BYTES_RULE,
  evict: optionRules.boolean,
  timeoutMs: TIMEOUT_RULE,
};
const CALL_RULES = { timeoutMs: TIMEOUT_RULE };
const FILL_RULES = { timeoutMs: TIMEOUT_RULE, ttlMs: TTL_RULE };
const UPDATE_RULES = { timeoutMs: TIMEOUT_RULE, ttlMs: TTL_RULE, keepTtl: optionRules.boolean };
const SET_RULES = { ifAbsent: optionRules.boolean, ...UPDATE_RULES };
const IF_ABSENT = { expected: undefined };
const INCREMENT_RULES = {
  timeoutMs: TIMEOUT_RULE,
  ttlMs: TTL_RULE,
  by: [Number.isFinite, 'a finite number'],
} as const;

/**
 * Opens a sharded map. All handles with the same name share one store.
 *
 * @throws {ClusterOptionsError}
 */
export function shardedMap<T>(
  context: StoreContext,
  name: string,
  given: ShardedMapOptions<T> | undefined,
): ShardedMap<T> {
  if (typeof name !== 'string' || name.length > MAX_NAME_LENGTH || !name.isWellFormed()) {
    throw new ClusterOptionsError(
      `shardedMap: the name is ${kindOf(name)}; use a string of up to ${MAX_NAME_LENGTH} characters`,
    );
  }
  if (given !== undefined) checkRules('shardedMap', given, RULES);
  const { schema, backups = 1, maxBytes = DEFAULT_MAX_BYTES, evict: evicts = false } = given ?? {};
  // Escaped, so that no name is a topic of another store.
  const escaped = MAP_PREFIX + encodeURIComponent(name);
  const options = { name: escaped, backups, maxBytes, evicts, countsOnce: true };
  const client = context.stores.singleton(options.name, () => new ShardedClient(context, options));
  const first = client.store.options;
  const differs = (wanted: unknown, inForce: unknown): boolean => (wanted ?? inForce) !== inForce;
  if (
    differs(given?.backups, first.backups) ||
    differs(given?.maxBytes, first.maxBytes) ||
    differs(given?.evict, first.evicts)
  ) {
    throw new ClusterOptionsError(
      `shardedMap: ${quoted(name)} was opened before with other options; give them to the first call`,
    );
  }
  return new ShardedHandle(client.withTimeout(given?.timeoutMs), name, schema);
}

/** A sharded map as a program sees it: checks arguments and values. */
class ShardedHandle<T> implements ShardedMap<T> {
  readonly #client: ShardedClient;
  readonly #name: string;
  readonly #schema: StandardSchema<T> | undefined;

  constructor(client: ShardedClient, name: string, schema: StandardSchema<T> | undefined) {
    this.#client = client;
    this.#name = name;
    this.#schema = schema;
  }

  async get(key: string, options?: ShardedCallOptions): Promise<T | undefined> {
    // The cast is safe if the map is written only with values of this type.
    return (await this.#checkedClient('get', options).get(idOf(key))) as T | undefined;
  }

  async has(key: string, options?: ShardedCallOptions): Promise<boolean> {
    return await this.#checkedClient('has', options).has(idOf(key));
  }

  async set(
    key: string,
    value: T,
    options: Parameters<ShardedMap<T>['set']>[2] = {},
  ): Promise<boolean> {
    checkRules('shardedMap.set', options, SET_RULES);
    const id = idOf(key);
    const validated = this.#validated(id, value);
    const valid = validated instanceof Promise ? await validated : validated;
    return await this.#clientFor(options).set(id, valid, options.ttlMs ?? 0, {
      keepsTtl: options.keepTtl,
      condition: options.ifAbsent ? IF_ABSENT : undefined,
      amend: options.ifAbsent || this.#schema === undefined ? undefined : restorerOf(valid, value),
    });
  }

  async compareAndSet(
    key: string,
    expected: T | undefined,
    value: T | undefined,
    options: Parameters<ShardedMap<T>['compareAndSet']>[3] = {},
  ): Promise<boolean> {
    checkRules('shardedMap.compareAndSet', options, UPDATE_RULES);
    const id = idOf(key);
    const valid = value === undefined ? undefined : this.#validated(id, value, expected);
    return await this.#clientFor(options).set(
      id,
      valid instanceof Promise ? await valid : valid,
      options.ttlMs ?? 0,
      { keepsTtl: options.keepTtl, condition: { expected } },
    );
  }

  async take(key: string, options?: ShardedCallOptions): Promise<T | undefined> {
    return (await this.#checkedClient('take', options).take(idOf(key))) as T | undefined;
  }

  async delete(key: string, options?: ShardedCallOptions): Promise<boolean> {
    return await this.#checkedClient('delete', options).delete(idOf(key));
  }

  async increment(
    key: string,
    options?: Parameters<ShardedMap<T>['increment']>[1],
  ): ReturnType<ShardedMap<T>['increment']> {
    if (options !== undefined) checkRules('shardedMap.increment', options, INCREMENT_RULES);
    const [value, ttlMs] = await this.#clientFor(options).increment(
      idOf(key),
      options?.by ?? 1,
      options?.ttlMs ?? 0,
    );
    return { value, ttlMs };
  }

  async fill(
    key: string,
    load: () => T | Promise<T>,
    options: ShardedWriteOptions = {},
  ): Promise<T> {
    checkRules('shardedMap.fill', options, FILL_RULES);
    if (typeof load !== 'function')
      throw new ClusterOptionsError(`shardedMap.fill: load is ${kindOf(load)}; pass a function`);
    const id = idOf(key);
    const read = (): Promise<T | undefined> => this.get(key, { timeoutMs: options.timeoutMs });
    const make = async (): Promise<T | undefined> => {
      const made = await load();
      return made === undefined ? made : await this.#validated(id, made);
    };
    const loadUnder = async (lease: Lease): Promise<T | undefined> => {
      // Another process may have stored it just before.
      const late = await read();
      if (late !== undefined) return late;
      const made = await make();
      if (made === undefined || !(await lease.set(made, options.ttlMs ?? 0))) lease.offer(made);
      return made;
    };
    const found = await read();
    if (found !== undefined) return found;
    // It is undefined only if `load` has returned that.
    return (await this.#client.fills.load(id, { read, make, loadUnder })) as T;
  }

  async clear(options?: ShardedCallOptions): Promise<void> {
    await this.#checkedClient('clear', options).clear();
  }

  #checkedClient(method: string, options: ShardedCallOptions | undefined): ShardedClient {
    if (options !== undefined) checkRules(`shardedMap.${method}`, options, CALL_RULES);
    return this.#clientFor(options);
  }

  #clientFor(options: ShardedCallOptions | undefined): ShardedClient {
    return this.#client.withTimeout(options?.timeoutMs);
  }

  /** A promise only if the schema is asynchronous, so that other writes keep the order of their calls. */
  #validated(id: string, value: T, stored?: T): T | Promise<T> {
    const refusal = (reason: string): Error =>
      new MapValueError(
        `the value of ${quoted(id)} does not fit the map ${quoted(this.#name)}: ${reason}`,
      );
    const unwrap = (result: Awaited<ReturnType<StandardSchema<T>['~standard']['validate']>>): T => {
      if (result.issues !== undefined) throw refusal(describeIssues(result.issues));
      if (result.value === undefined) throw refusal('it is undefined; use null, or delete()');
      return stored === undefined
        ? result.value
        : withUnknownFields(result.value, value, () => stored);
    };
    const result = this.#schema?.['~standard'].validate(value) ?? { value };
    return 'then' in result ? Promise.resolve(result).then(unwrap) : unwrap(result);
  }
}

/** Puts back the stored fields that a schema has stripped from `input`. `undefined` if it has stripped none. */
function restorerOf(output: unknown, input: unknown): WriteConditions['amend'] {
  if (!hasUnknownFields(output, input)) return undefined;
  try {
    // Copies, because the caller may change its value while the stored one is read.
    const [valid, given] = [output, input].map((value) => fromStored(toStored(value)));
    return (stored) => withUnknownFields(valid, given, () => stored);
  } catch {
    // An input that cannot be stored was not read from the map. The write needs only the output.
    return undefined;
  }
}

function idOf(key: string): string {
  checkKey(key);
  return wireKey(key);
}
