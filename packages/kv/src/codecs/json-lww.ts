import { errorMessage, isRecord, warnUnknownOptions } from '@ml/runtime';
import { CodecError } from '../errors.ts';
import type { Codec, OnSkipped } from './codec.ts';
import { type JsonObject, parseJsonObject } from './json-object.ts';
import type { Mergeable, MergeOutcome } from './mergeable.ts';
import { checkSize, DEFAULT_MAX_VALUE_BYTES } from './protobuf.ts';

/** One named value, or its tombstone. */
export type LwwItem<T> =
  | { readonly type: 'value'; readonly value: T; readonly updatedUnixMs: number }
  | { readonly type: 'tombstone'; readonly updatedUnixMs: number };

/**
 * A last-write-wins map of JSON values: the simplest way to gossip your own data. Immutable.
 *
 * Of two concurrent writes, the one with the later timestamp wins. On a tie the deletion wins, then the greater JSON
 * string, so that all members converge.
 */
export class LwwMap<T> implements Mergeable<LwwMap<T>> {
  readonly items: ReadonlyMap<string, LwwItem<T>>;

  constructor(items: ReadonlyMap<string, LwwItem<T>> = new Map()) {
    this.items = items;
  }

  /** The value under `name`; `undefined` when there is none or it was deleted. */
  get(name: string): T | undefined {
    const item = this.items.get(name);
    return item?.type === 'value' ? item.value : undefined;
  }

  /** Names and values, without deleted ones. */
  entries(): readonly (readonly [name: string, value: T])[] {
    return [...this.items].flatMap(([name, item]) =>
      item.type === 'value' ? [[name, item.value] as const] : [],
    );
  }

  /** A copy with `value` under `name`. It replaces the current value even if that was written by a clock ahead of ours. */
  set(name: string, value: T, nowUnixMs: number): LwwMap<T> {
    const updatedUnixMs = after(this.items.get(name), nowUnixMs);
    return new LwwMap(new Map(this.items).set(name, { type: 'value', value, updatedUnixMs }));
  }

  /** The map without `name`. A CAS turns the missing name into a tombstone, so that the deletion spreads. */
  delete(name: string): LwwMap<T> {
    if (!this.items.has(name)) return this;
    const items = new Map(this.items);
    items.delete(name);
    return new LwwMap(items);
  }

  merge(
    incoming: LwwMap<T>,
    options: { readonly localCas: boolean; readonly nowUnixMs: number },
  ): MergeOutcome<LwwMap<T>> {
    if (!(incoming instanceof LwwMap)) throw new TypeError('only an LwwMap merges into an LwwMap');
    const change = new Map<string, LwwItem<T>>();
    for (const [name, item] of incoming.items) {
      const ours = this.items.get(name);
      // A program does not see tombstones, so it cannot choose a later time itself.
      const isSetAgain = options.localCas && item.type === 'value' && ours?.type === 'tombstone';
      const theirs = isSetAgain
        ? { ...item, updatedUnixMs: after(ours, item.updatedUnixMs) }
        : item;
      if (ours === undefined || (theirs !== ours && supersedes(theirs, ours))) {
        change.set(name, theirs);
      }
    }
    if (options.localCas) {
      for (const [name, ours] of this.items) {
        if (ours.type === 'tombstone' || incoming.items.has(name)) continue;
        change.set(name, { type: 'tombstone', updatedUnixMs: after(ours, options.nowUnixMs) });
      }
    }
    if (change.size === 0) return { value: this, change: undefined };
    return { value: new LwwMap(new Map([...this.items, ...change])), change: new LwwMap(change) };
  }

  mergeContent(): readonly string[] {
    return [...this.items.keys()];
  }

  removeTombstones(limitUnixMs: number | undefined): {
    readonly value: LwwMap<T>;
    readonly total: number;
    readonly removed: number;
  } {
    let total = 0;
    const old: string[] = [];
    for (const [name, item] of this.items) {
      if (item.type !== 'tombstone') continue;
      if (limitUnixMs === undefined || item.updatedUnixMs < limitUnixMs) old.push(name);
      else total += 1;
    }
    if (old.length === 0) return { value: this, total, removed: 0 };
    const rest = new Map(this.items);
    for (const name of old) rest.delete(name);
    return { value: new LwwMap(rest), total, removed: old.length };
  }
}

/** The time for a write that has to replace `item`, even if that was written by a clock ahead of ours. */
function after<T>(item: LwwItem<T> | undefined, nowUnixMs: number): number {
  return item === undefined ? nowUnixMs : Math.max(nowUnixMs, item.updatedUnixMs + 1);
}

function supersedes<T>(theirs: LwwItem<T>, ours: LwwItem<T>): boolean {
  if (theirs.updatedUnixMs !== ours.updatedUnixMs) {
    return theirs.updatedUnixMs > ours.updatedUnixMs;
  }
  if (theirs.type === 'tombstone') return ours.type === 'value';
  return ours.type === 'value' && JSON.stringify(theirs.value) > JSON.stringify(ours.value);
}

/** Validates one value: returns it, or throws if it is not a `T`. A zod schema works. */
export interface ValueSchema<T> {
  parse(value: unknown): T;
}

export interface JsonLwwOptions {
  /** Larger values are refused, both when writing and when reading. In bytes of JSON. Default 64 MiB. */
  readonly maxValueBytes?: number;
}

const anyValue: ValueSchema<unknown> = { parse: (value) => value };

/**
 * A codec for {@link LwwMap}s as plain JSON: `{"name": {"t": <Unix ms>, "v": <value>}}`, or `{"t": …, "d": true}` for a
 * deleted one.
 *
 * `schema` validates each value. If a program writes a value that it refuses, the write fails. If another member sends
 * one, only that item is skipped. Without a schema any JSON is accepted.
 */
export function jsonLww(id: string): Codec<LwwMap<unknown>>;
export function jsonLww<T>(
  id: string,
  schema: ValueSchema<T>,
  options?: JsonLwwOptions,
): Codec<LwwMap<T>>;
export function jsonLww(
  id: string,
  schema: ValueSchema<unknown> = anyValue,
  options: JsonLwwOptions = {},
): Codec<LwwMap<unknown>> {
  warnUnknownOptions('jsonLww', options, { maxValueBytes: true });
  const { maxValueBytes = DEFAULT_MAX_VALUE_BYTES } = options;
  return {
    id,
    encode: (map) => {
      const bytes = new TextEncoder().encode(JSON.stringify(toJson(map)));
      checkSize(id, bytes, maxValueBytes);
      return bytes;
    },
    decode: (bytes, _known, onSkipped) => {
      checkSize(id, bytes, maxValueBytes);
      let json: JsonObject;
      try {
        json = parseJsonObject(bytes);
      } catch (error) {
        throw new CodecError(id, `not a value of this type: ${errorMessage(error)}`, {
          cause: error,
        });
      }
      return fromJson(json, schema, onSkipped);
    },
    check: (change) => {
      for (const [name, item] of change.items) {
        try {
          itemOf(JSON.parse(JSON.stringify(toJsonItem(item))), schema);
        } catch (error) {
          const what = `the value of ${JSON.stringify(name)} is refused`;
          throw new CodecError(id, `${what}: ${errorMessage(error)}`, { cause: error });
        }
      }
    },
  };
}

function toJson(map: LwwMap<unknown>): object {
  return Object.fromEntries([...map.items].map(([name, item]) => [name, toJsonItem(item)]));
}

function toJsonItem(item: LwwItem<unknown>): object {
  const t = item.updatedUnixMs;
  return item.type === 'value' ? { t, v: item.value } : { t, d: true };
}

/** The items that are valid. */
function fromJson(
  json: JsonObject,
  schema: ValueSchema<unknown>,
  onSkipped: OnSkipped | undefined,
): LwwMap<unknown> {
  const items = new Map<string, LwwItem<unknown>>();
  const problems: unknown[] = [];
  for (const [name, item] of Object.entries(json)) {
    try {
      items.set(name, itemOf(item, schema));
    } catch (error) {
      problems.push(error);
    }
  }
  if (problems.length > 0) onSkipped?.(problems.length, problems[0]);
  return new LwwMap(items);
}

/** @throws {TypeError} or what the schema throws */
function itemOf(json: unknown, schema: ValueSchema<unknown>): LwwItem<unknown> {
  if (isRecord(json) && Object.keys(json).length === 2) {
    const { t, v, d } = json;
    if (typeof t === 'number' && Number.isSafeInteger(t) && t >= 0) {
      if (v !== undefined) return { type: 'value', value: schema.parse(v), updatedUnixMs: t };
      if (d === true) return { type: 'tombstone', updatedUnixMs: t };
    }
  }
  throw new TypeError('the item is neither {"t": …, "v": …} nor {"t": …, "d": true}');
}
