import type { Runtime } from '@ml/runtime';
import { utf8Length } from '@ml/wire/internal';
import { EMPTY_TABLE, type ItemTable } from './item-table.ts';
import type { LwwItem, WriteId } from './lww-item.ts';
import { Ranges } from './ranges.ts';

/**
 * Dead writes (see {@link DeadWrites}) are recorded in two tables. Writes that are identified by a number get one row
 * for each writing process. Those that are identified by their time, such as defaults and writes by release 0.11.0, get
 * one row for each key. This is the size limit of the first table. It is an eighth of the store's default size, and
 * enough for about 40,000 processes that have written.
 */
const MAX_WRITER_BYTES = 2 * 1024 * 1024;
/**
 * The size limit of the rows for keys. It is separate, so that deleting many values of `setDefault()`, each of which
 * adds such a row, does not push out the rows for writers.
 */
const MAX_KEY_BYTES = 1024 * 1024;
/**
 * Estimates for the size limits: the most bytes that an encoded row takes apart from its name and ranges, and the usual
 * bytes of one range.
 */
const ROW_BYTES = 32;
const RANGE_BYTES = 6;

/**
 * The name of a writer or a key, the time at which its most recent write was replaced or deleted, and the numbers of
 * its dead writes. For a key, the numbers are timestamps.
 */
export type Row = readonly [name: string, unixMs: number, numbers: Ranges];

type RowsJson = readonly [
  droppedUnixMs: number,
  ...(readonly [name: string, unixMs: number, gaps: readonly number[]])[],
];

export type DeadWritesJson = readonly [writers: RowsJson, keys: RowsJson];

/**
 * A new, unique name for this process, which together with a running number identifies each of its writes. The name is
 * never saved and reused. If it were, two processes that start from copies of one file would give different writes the
 * same name and number.
 */
export function newWriterName({ clock, random }: Pick<Runtime, 'clock' | 'random'>): string {
  return Math.abs(clock.unixMs()).toString(36) + random.int(2 ** 32).toString(36);
}

/**
 * The *dead* writes: those that have been replaced or deleted. Immutable.
 *
 * Each process numbers its writes 1, 2, 3, …, so its dead writes form a few ranges, with a gap for each write that is
 * still current. The size thus depends on the number of writers, not on the number of deletes. A write without a number
 * is remembered by its key and its time.
 */
export class DeadWrites {
  readonly #writers: Rows;
  readonly #keys: Rows;

  constructor(writers: Rows = NO_WRITERS, keys: Rows = NO_KEYS) {
    this.#writers = writers;
    this.#keys = keys;
  }

  /** @throws {TypeError} if the JSON is malformed */
  static fromJson([writers, keys]: DeadWritesJson): DeadWrites {
    return new DeadWrites(NO_WRITERS.withJson(writers), NO_KEYS.withJson(keys));
  }

  /** About the encoded size. */
  get bytes(): number {
    return this.#writers.bytes + this.#keys.bytes;
  }

  hasNumber([writer, number]: WriteId): boolean {
    return this.#writers.get(writer).has(number);
  }

  hasTime(key: string, unixMs: number): boolean {
    return this.#keys.get(key).has(unixMs);
  }

  /** A copy with these rows added. Returns the same object if the rows add nothing. */
  with(writers: readonly Row[], keys: readonly Row[]): DeadWrites {
    return this.#of(this.#writers.with(writers), this.#keys.with(keys));
  }

  /** The same object if `other` adds nothing. */
  union(other: DeadWrites): DeadWrites {
    return this.#of(this.#writers.union(other.#writers), this.#keys.union(other.#keys));
  }

  /** With `base`, only the ranges that `base` lacks are included. */
  toJson(base: DeadWrites = NO_DEAD_WRITES): DeadWritesJson {
    return [this.#writers.toJson(base.#writers), this.#keys.toJson(base.#keys)];
  }

  /**
   * A line of text for each row, from which members compute a digest to compare their rows. The rows' times are left
   * out. Members do not exchange a row whose numbers they both have, so its time can differ for good, and the digests
   * would never match.
   */
  lines(): readonly string[] {
    return this.toJson().flatMap(([, ...rows]) =>
      rows.map(([name, , gaps]) => JSON.stringify([name, gaps])),
    );
  }

  #of(writers: Rows, keys: Rows): DeadWrites {
    return writers === this.#writers && keys === this.#keys ? this : new DeadWrites(writers, keys);
  }
}

/**
 * Immutable rows of a limited size. Beyond the limit, the rows that changed longest ago are dropped, and all members
 * drop the same rows.
 */
class Rows {
  bytes = 0;
  readonly #maxBytes: number;
  #table: ItemTable<Ranges> = EMPTY_TABLE;
  /** Rows up to this time have been dropped. */
  #droppedUnixMs = -1;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get(name: string): Ranges {
    const item = this.#table.values.get(name)?.item;
    return item?.type === 'value' ? item.value : Ranges.none;
  }

  /**
   * Adds dead writes that this member has just seen. A merge discards rows whose time is not after `#droppedUnixMs`, so
   * the times of the new rows are raised above it. Otherwise a row that a slow clock has dated would be dropped at
   * once.
   */
  with(rows: readonly Row[]): Rows {
    if (rows.length === 0) return this;
    const floor = this.#droppedUnixMs + 1;
    return this.#merged(rows.map(([name, at, numbers]) => [name, Math.max(at, floor), numbers]));
  }

  /** @throws {TypeError} */
  withJson([droppedUnixMs, ...rows]: RowsJson): Rows {
    const isValid = rows.every(([name, at]) => typeof name === 'string' && Number.isInteger(at));
    if (!(isValid && Number.isInteger(droppedUnixMs)))
      throw new TypeError('the dead writes are malformed');
    const decoded = rows.map(([name, at, gaps]): Row => [name, at, Ranges.fromGaps(gaps)]);
    return this.#merged(decoded, droppedUnixMs);
  }

  union(other: Rows): Rows {
    if (other.#table === this.#table) return this;
    return this.#merged(other.#rowsNotIn(this), other.#droppedUnixMs);
  }

  toJson(base: Rows): RowsJson {
    const rows = this.#rowsNotIn(base);
    return [
      this.#droppedUnixMs,
      ...rows.map(([name, at, numbers]) => [name, at, numbers.toGaps()] as const),
    ];
  }

  #rowsNotIn(base: Rows): readonly Row[] {
    return this.#table.values.cellsNotIn(base.#table.values).flatMap(({ name, item }): Row[] => {
      const numbers = this.get(name).notIn(base.get(name));
      return numbers.size === 0 ? [] : [[name, item.updatedUnixMs, numbers]];
    });
  }

  #merged(rows: readonly Row[], droppedUnixMs = -1): Rows {
    const dropped = Math.max(this.#droppedUnixMs, droppedUnixMs);
    const changed = new Map<string, (LwwItem<Ranges> & { type: 'value' }) | undefined>();
    for (const [name, unixMs, numbers] of rows) {
      const old = changed.get(name)?.value ?? this.get(name);
      const value = unixMs > dropped ? old.union(numbers) : old;
      if (value === old) continue;
      const before = (changed.get(name) ?? this.#table.get(name))?.updatedUnixMs ?? 0;
      changed.set(name, { type: 'value', value, updatedUnixMs: Math.max(before, unixMs) });
    }
    if (dropped > this.#droppedUnixMs) {
      for (const { name } of this.#table.values.cellsBefore(dropped + 1))
        if (!changed.has(name)) changed.set(name, undefined);
    } else if (changed.size === 0) return this;

    const next = new Rows(this.#maxBytes);
    next.#droppedUnixMs = dropped;
    next.#table = this.#table.with(changed);
    next.bytes = this.bytes;
    for (const [name, item] of changed)
      next.bytes += sizeOf(name, item?.value ?? Ranges.none) - sizeOf(name, this.get(name));
    if (next.bytes <= this.#maxBytes) return next;
    // Finding the oldest rows needs a sort, so an eighth of all rows is dropped at once.
    const times = next.#table.values.sortedTimes();
    return next.#merged([], times[times.length >> 3]);
  }
}

function sizeOf(name: string, { size }: Ranges): number {
  return size === 0 ? 0 : ROW_BYTES + utf8Length(name) + RANGE_BYTES * size;
}

const NO_WRITERS = new Rows(MAX_WRITER_BYTES);
const NO_KEYS = new Rows(MAX_KEY_BYTES);

export const NO_DEAD_WRITES: DeadWrites = new DeadWrites();
