import type { KvClient } from '../client/client.ts';
import { after, writtenItem } from '../codecs/lww-item.ts';
import { LwwMap, mapOf, tableOf } from '../codecs/lww-map.ts';
import { StoreFullError } from '../errors.ts';
import { VALUES_KEY } from './codec.ts';
import type { ValueIndex } from './value-index.ts';

/** A plain value whose key and JSON have been checked. */
export interface ValueWrite {
  readonly name: string;
  readonly json: string;
  readonly unixMs: number;
}

/**
 * Stores plain values with one CAS, so that they travel in one message. If a write does not fit, or `writes` throws, the
 * writes before it are still stored. @throws {ValuesFullError | StoreFullError}
 */
export async function storeValues(
  { index, client }: { readonly index: ValueIndex; readonly client: KvClient<LwwMap<unknown>> },
  writes: Iterable<ValueWrite>,
): Promise<void> {
  const checkRoom = index.roomCheck();
  const admitted = new Map<string, ValueWrite>();
  try {
    for (const write of writes) {
      checkRoom(write.name, write.json);
      admitted.set(write.name, write);
    }
  } finally {
    if (admitted.size > 0) await store(client, [...admitted.values()]);
  }
}

async function store(
  client: KvClient<LwwMap<unknown>>,
  writes: readonly ValueWrite[],
): Promise<void> {
  try {
    await client.cas(VALUES_KEY, (map = new LwwMap()) => withWrites(map, writes));
  } catch (error) {
    if (writes.length === 1 || !(error instanceof StoreFullError)) throw error;
    // A full store refuses a CAS as a whole, although the first writes may fit.
    for (const write of writes) await store(client, [write]);
  }
}

function withWrites(map: LwwMap<unknown>, writes: readonly ValueWrite[]): LwwMap<unknown> {
  const table = tableOf(map);
  const items = writes.map(({ name, json, unixMs }) => {
    // The item needs no value yet, because the codec makes one from the JSON.
    const written = { json, isVerbatim: true, isRefused: false };
    return [name, writtenItem(undefined, after(table.get(name), unixMs), written)] as const;
  });
  return mapOf(table.with(items));
}
