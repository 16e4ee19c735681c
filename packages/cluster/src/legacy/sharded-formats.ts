import { type Entry, readEntry, register } from '../sharded/core/entry.ts';
import type { Operation } from '../sharded/core/operation.ts';
import { fromStored, toStored } from '../sharded/core/value.ts';
import { keyOf, namespacedId, namespaceOf } from '../sharded/namespaces.ts';

/** How releases f3c18ef and 5e3f288d encode the requests and entries of one kind of store. */
export interface OlderFormat {
  /** The key and the request. */
  encode(id: string, operation: Operation): readonly [key: string, request: readonly unknown[]];
  /** Gives the operation in today's wire form. @param stamp of a write. @param request identifies it */
  decode(
    key: string,
    data: readonly unknown[],
    stamp: number,
    request: string,
  ): readonly [id: string, operation: unknown];
  /** Undefined if the value is malformed. @param owner is unique */
  entryOf(
    value: unknown,
    owner: string,
    stamp: number,
    leftMs: number,
    now: number,
  ): Entry | undefined;
}

const NO_VALUE = { value: undefined, ttlMs: 0 };

export const COUNTERS: OlderFormat = {
  encode(id, operation) {
    const { type } = operation;
    if (type === 'increment') return [id, [type, operation.ttlMs]];
    return [id, [type === 'count' ? 'get' : type === 'decrement' ? type : 'reset']];
  },
  decode(key, [action, windowMs], stamp, request) {
    if (action === 'increment') return [key, [action, 1, windowMs]];
    if (action === 'reset') return [key, ['delete', stamp, request]];
    return [key, [action === 'get' ? 'count' : 'decrement']];
  },
  entryOf(hits, owner, stamp, leftMs, now) {
    if (!Number.isSafeInteger(hits) || Number(hits) < 0) return undefined;
    return {
      ...register(0, undefined, now + leftMs),
      shares: [{ owner, stamp, count: Number(hits), revision: 0, attempts: undefined }],
      windowEnd: stamp + leftMs,
    };
  },
};

export const CACHE: OlderFormat = {
  encode(id, operation) {
    const { type } = operation;
    const { value, ttlMs } = type === 'set' || type === 'fill' ? operation : NO_VALUE;
    const request = [
      type === 'fill' ? 'set' : type,
      fromStored(value),
      ttlMs || undefined,
      namespaceOf(id),
    ];
    return [keyOf(id), type === 'fill' ? [...request, operation.token] : request];
  },
  decode(key, [action, value, ttlMs, namespace = '', token], stamp, request) {
    const id = namespacedId(String(namespace), key);
    if (action !== 'set') return [id, action === 'delete' ? [action, stamp, request] : [action]];
    return [
      id,
      [
        token === undefined ? action : 'fill',
        stamp,
        token ?? '',
        toStored(value),
        Number(ttlMs) || 0,
      ],
    ];
  },
  entryOf: (value, _owner, stamp, leftMs, now) => register(stamp, toStored(value), now + leftMs),
};

/** Empty for a tombstone. */
export function olderEntry(id: string, entry: Entry, now: number): readonly unknown[] {
  const value = readEntry(entry);
  return value === undefined ? [] : [[id, fromStored(value), entry.expiresAt - now]];
}
