import { batch, computed, effect, type ReadonlySignal, signal } from '@preact/signals';
import { keyPath } from '../../src/contract/key-path.ts';
import type { Problem } from '../../src/contract/schema/common.ts';
import type { JsonValue } from '../../src/contract/schema/values.ts';
import { valueVersion } from '../../src/contract/value-version.ts';
import { address } from '../address.ts';
import { adminToken, change, problemIn, read, urlOf } from './api.ts';
import { readStream } from './stream.ts';

/** A burst of changes is drawn once. */
const DRAW_MS = 100;

const ENDED: Problem = {
  type: 'about:blank',
  title: 'No stream',
  status: 0,
  detail: 'The node has refused or ended the stream of changes.',
  next: 'It may have too many watchers.',
};

/** The JSON of a value; `undefined` if its key has none. */
export type Json = string | undefined;

interface OwnWrite {
  readonly json: Json;
  /** The versions before it, which a stream that lags may still report. Empty once the stream has caught up. */
  readonly earlier: ReadonlySet<Json>;
}

const streamed = signal<ReadonlyMap<string, string> | undefined>(undefined);
const problem = signal<Problem | undefined>(undefined);
const ownWrites = signal<ReadonlyMap<string, OwnWrite>>(new Map());

/** The plain values of the node, as its event stream reports them. */
export const values: {
  /** The JSON of each value, by key; `undefined` until all have arrived. */
  readonly texts: ReadonlySignal<ReadonlyMap<string, string> | undefined>;
  /** Why they are not live. */
  readonly problem: ReadonlySignal<Problem | undefined>;
  /** The writes of this page that have lost against another. */
  readonly replaced: ReadonlySignal<readonly { readonly key: string; readonly json: Json }[]>;
} = {
  texts: computed(() => {
    if (streamed.value === undefined) return undefined;
    const all = new Map(streamed.value);
    for (const [key, { json, earlier }] of ownWrites.value) {
      if (earlier.size === 0 && problem.value === undefined) continue;
      if (json === undefined) all.delete(key);
      else all.set(key, json);
    }
    return all;
  }),
  problem,
  replaced: computed(() =>
    [...ownWrites.value].flatMap(([key, { json }]) => {
      const texts = values.texts.value;
      return texts === undefined || texts.get(key) === json ? [] : { key, json };
    }),
  ),
};

/** Writes or deletes a value, unless the node has another than `replaces`. */
export async function writeValue(
  { key, json, replaces }: { readonly key: string; readonly json: Json; readonly replaces: Json },
  token: string,
): Promise<void> {
  const url = urlOf(keyPath('kv', key, { replaces: valueVersion(replaces) }));
  const method = json === undefined ? 'DELETE' : 'PUT';
  const pending = ownWrites.peek().get(key)?.earlier ?? [];
  const earlier = new Set([...pending, streamed.peek()?.get(key), replaces]);
  const { value } = await change<JsonValue>({ method, url, body: json }, token);
  const write = { json: json && JSON.stringify(value), earlier };
  ownWrites.value = new Map(ownWrites.value).set(key, write);
  catchUp();
}

/** Asks the node for a value that the stream may not have reported yet. */
export async function readValue(key: string): Promise<Json> {
  const found = await read<readonly JsonValue[]>('kv', { prefix: key });
  return JSON.stringify(found.find((one) => one.key === key)?.value);
}

/** Stops comparing a key with what this page wrote. */
export function dismissWrite(key: string): void {
  ownWrites.value = new Map([...ownWrites.value].filter(([other]) => other !== key));
}

/** Keeps {@link values} current in their view. After a write it does so in all views, since another may still win. */
export function followValues(): void {
  const isNeeded = computed(() => address.value.path[0] === 'values' || ownWrites.value.size > 0);
  effect(() => {
    if (!isNeeded.value) {
      streamed.value = undefined;
      problem.value = undefined;
      return;
    }
    const stop = new AbortController();
    follow(adminToken.value, stop.signal);
    return () => stop.abort();
  });
}

function follow(token: string, signal: AbortSignal): void {
  let all = new Map<string, string>();
  let isSynced = false;
  /** The writes that were done before this stream began. */
  let covered: ReadonlySet<OwnWrite> = new Set();
  let draw: number | undefined;
  const changed = (): void => {
    if (draw !== undefined) return;
    draw = window.setTimeout(() => {
      draw = undefined;
      if (isSynced && !signal.aborted) publish(all);
    }, DRAW_MS);
  };
  const handlers = {
    // A new stream names no key that was deleted since the last one, so it starts from nothing.
    open: () => {
      all = new Map();
      covered = new Set(ownWrites.peek().values());
      isSynced = false;
    },
    put: (data: string) => {
      const { key, value }: JsonValue = JSON.parse(data);
      all.set(key, JSON.stringify(value));
      changed();
    },
    delete: (data: string) => {
      all.delete(JSON.parse(data).key);
      changed();
    },
    synced: () => {
      isSynced = true;
      publish(all, covered);
      problem.value = undefined;
    },
    error: async () => {
      isSynced = false;
      // An EventSource does not show the answer, so this asks for a list that is always empty.
      const reason = await read('kv', { prefix: '\n' }).then(() => ENDED, problemIn);
      if (!isSynced && !signal.aborted) problem.value = reason;
    },
  };
  readStream({ url: urlOf('kv-events'), token }, handlers, signal);
}

function publish(all: ReadonlyMap<string, string>, covered?: ReadonlySet<OwnWrite>): void {
  batch(() => {
    streamed.value = new Map(all);
    catchUp(covered);
  });
}

/** Notes the writes that the stream has reached: it reports their version, or one that was not there before. */
function catchUp(covered?: ReadonlySet<OwnWrite>): void {
  const texts = streamed.peek();
  if (texts === undefined) return;
  ownWrites.value = new Map(
    [...ownWrites.peek()].map(([key, write]) => {
      const json = texts.get(key);
      const lags = json !== write.json && write.earlier.has(json) && !covered?.has(write);
      return [key, lags ? write : { json: write.json, earlier: new Set() }];
    }),
  );
}
