import { type KvClient, LwwMap, type MemberlistKv } from '@ml/kv';
import { errorMessage, MlError, sleep } from '@ml/runtime';
import { ProblemError } from '../../../contract/problem.ts';
import type { JsonValue, valueEventSchemas } from '../../../contract/schema/values.ts';
import { VALUES_KEY, valuesCodec } from '../../../member/json-values.ts';
import type { ClusterMember } from '../../../member/member.ts';
import { checkKey, parseValue } from './input.ts';

const MAX_VALUES = 10_000;
/** A quarter of the store's default size, so that values never keep a ring from growing. */
const MAX_TOTAL_BYTES = 4 * 1024 * 1024;
const MAX_WATCHERS = 100;
/** A watcher compares all values after a change, so bursts are batched. */
const BATCH_MS = 100;

type Values = LwwMap<unknown>;

/** The JSON values of the HTTP API. All methods throw {@link ProblemError}. */
export class JsonStore {
  readonly #member: ClusterMember;
  readonly #kv: MemberlistKv;
  /** The size of each value as it was last measured, by key. */
  readonly #sizes = new Map<string, { readonly value: unknown; readonly bytes: number }>();
  #watchers = 0;

  constructor(member: ClusterMember) {
    this.#member = member;
    this.#kv = member.cluster.kv;
  }

  async list(prefix: string): Promise<readonly JsonValue[]> {
    return [...withPrefix(await this.#client().get(VALUES_KEY), prefix)]
      .map(([key, value]) => ({ key, value }))
      .sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  async get(key: string): Promise<JsonValue> {
    const value = (await this.#client().get(VALUES_KEY))?.get(key);
    if (value !== undefined) return { key, value };
    throw new ProblemError({
      status: 404,
      title: 'No such key',
      detail: `This node has no JSON value under ${JSON.stringify(key.slice(0, 256))}.`,
      next: 'ml-server kv list and /api/v1/kv have all keys. A write at another node takes a moment to arrive.',
    });
  }

  async put(key: string, body: unknown): Promise<JsonValue> {
    this.#refuseObserver();
    checkKey(key);
    const value = parseValue(body);
    // The commands of `ml-server kv` take both kinds of key.
    if (key === VALUES_KEY || this.#kv.entry(key) !== undefined) {
      const detail = `${JSON.stringify(key)} is a key of the store itself, such as a ring.`;
      throw new ProblemError({
        status: 409,
        title: 'The key is taken',
        detail,
        next: 'Choose another key.',
      });
    }
    await this.#change((values) => {
      this.#checkRoom(values, key, value);
      return values.set(key, value, this.#kv.runtime.clock.unixMs());
    });
    return { key, value };
  }

  /** Returns the value that the key had. */
  async delete(key: string): Promise<JsonValue> {
    this.#refuseObserver();
    const found = await this.get(key);
    await this.#change((values) => values.delete(key));
    return found;
  }

  /** Server-sent events until the signal aborts. A slow reader skips intermediate values, and misses no final one. */
  watch(prefix: string, signal: AbortSignal): AsyncGenerator<string> {
    const client = this.#client();
    if (this.#watchers >= MAX_WATCHERS) {
      const detail = `${MAX_WATCHERS} clients watch the values of this node already.`;
      throw new ProblemError({
        status: 429,
        title: 'Too many watchers',
        detail,
        next: 'Share one watch with a shorter prefix.',
      });
    }
    this.#watchers += 1;
    signal.addEventListener('abort', () => this.#watchers--, { once: true });
    return this.#events(client.watchKey(VALUES_KEY, { signal }), prefix, signal);
  }

  async *#events(
    versions: AsyncIterable<Values | undefined>,
    prefix: string,
    signal: AbortSignal,
  ): AsyncGenerator<string> {
    let sent: ReadonlyMap<string, unknown> | undefined;
    try {
      for await (const values of versions) {
        const current = withPrefix(values, prefix);
        yield* changeEvents(sent ?? new Map(), current);
        if (sent === undefined) yield eventText('synced', {});
        sent = current;
        await sleep(this.#kv.runtime, BATCH_MS, { signal });
      }
    } catch (error) {
      if (!signal.aborted && !MlError.is(error, 'ML_KV_CLOSED')) throw error;
    }
  }

  /** A starting node lacks values, and a leaving one no longer gossips its writes. */
  #client(): KvClient<Values> {
    const { type } = this.#kv.state;
    if (type === 'running') return this.#kv.client(valuesCodec);
    const detail = `The store of this node is ${type}.`;
    throw new ProblemError({
      status: 503,
      title: 'Not available',
      detail,
      next: 'Try again, or ask another node.',
    });
  }

  #refuseObserver(): void {
    if (this.#member.ringFlags.mode !== 'observer') return;
    const detail =
      'This node is an observer, which writes no values into the cluster that it watches.';
    throw new ProblemError({
      status: 403,
      title: 'Not allowed',
      detail,
      next: 'Send it to a node with -ring.mode=member.',
    });
  }

  async #change(update: (values: Values) => Values): Promise<void> {
    try {
      await this.#client().cas(VALUES_KEY, (values = new LwwMap()) => update(values));
    } catch (error) {
      if (MlError.is(error, 'ML_KV_STORE_FULL')) throw full(errorMessage(error));
      if (!MlError.is(error, 'ML_KV_KEY_DELETED')) throw error;
      throw new ProblemError({
        status: 409,
        title: 'All values were just deleted',
        detail: errorMessage(error),
        next: 'Try again then.',
      });
    }
  }

  /** Concurrent writes at other nodes can exceed the limits, so a value may always shrink. */
  #checkRoom(values: Values, key: string, value: unknown): void {
    const old = values.get(key);
    const growth = sizeOf(key, value) - (old === undefined ? 0 : sizeOf(key, old));
    if (growth <= 0) return;
    const entries = values.entries();
    if (old === undefined && entries.length >= MAX_VALUES)
      throw full(`There are ${MAX_VALUES} values already.`);
    if (this.#sizes.size > entries.length + 100) this.#sizes.clear();
    let total = growth;
    for (const [name, stored] of entries) {
      let size = this.#sizes.get(name);
      if (size === undefined || size.value !== stored) {
        size = { value: stored, bytes: sizeOf(name, stored) };
        this.#sizes.set(name, size);
      }
      total += size.bytes;
    }
    if (total > MAX_TOTAL_BYTES)
      throw full(`All values would have ${total} bytes, and the limit is ${MAX_TOTAL_BYTES}.`);
  }
}

function sizeOf(key: string, value: unknown): number {
  return Buffer.byteLength(key) + Buffer.byteLength(JSON.stringify(value));
}

function withPrefix(values: Values | undefined, prefix: string): ReadonlyMap<string, unknown> {
  return new Map(values?.entries().filter(([key]) => key.startsWith(prefix)));
}

function* changeEvents(
  before: ReadonlyMap<string, unknown>,
  after: ReadonlyMap<string, unknown>,
): Generator<string> {
  for (const key of before.keys()) if (!after.has(key)) yield eventText('delete', { key });
  for (const [key, value] of after)
    if (before.get(key) !== value) yield eventText('put', { key, value });
}

function eventText(name: keyof typeof valueEventSchemas, data: object): string {
  return `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`;
}

function full(detail: string): ProblemError {
  return new ProblemError({
    status: 413,
    title: 'The store is full',
    detail,
    next: 'Delete or shorten some values.',
  });
}
