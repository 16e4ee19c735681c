import type { LwwItem } from './lww-item.ts';

/** How the items of one codec are measured. */
export interface ItemMeasure {
  /** The bytes of an item's name and content. */
  contentBytesOf(name: string, item: LwwItem<unknown>): number;
  /** An upper bound of what an item adds to the encoding, beside its content. */
  overheadOf(name: string, item: LwwItem<unknown>): number;
  /** Fields that are equal on two members exactly if their items are. */
  fieldsOf(item: LwwItem<unknown>): readonly (string | number)[];
}

/**
 * The size and the digest of a set of items. Both are sums over the items, so a change updates them without reading the
 * other items.
 */
export class ItemTotals {
  readonly measure: ItemMeasure;
  contentBytes = 0;
  /** An upper bound of the encoded size. */
  encodedBytes = 0;
  /** The two halves of the digest, each summed modulo 2^32. Members must agree on them, see `Buckets`. */
  high = 0;
  low = 0;

  constructor(measure: ItemMeasure) {
    this.measure = measure;
  }

  /** Adds other totals, or with `sign` -1 subtracts them. */
  add(other: ItemTotals, sign: 1 | -1 = 1): this {
    this.contentBytes += sign * other.contentBytes;
    this.encodedBytes += sign * other.encodedBytes;
    this.high = (this.high + sign * other.high) | 0;
    this.low = (this.low + sign * other.low) | 0;
    return this;
  }

  /** As {@link add}, for one item. */
  addItem(name: string, item: LwwItem<unknown>, sign: 1 | -1 = 1): this {
    const { measure } = this;
    const contentBytes = measure.contentBytesOf(name, item);
    this.contentBytes += sign * contentBytes;
    this.encodedBytes += sign * (contentBytes + measure.overheadOf(name, item));
    hashItem(name, measure.fieldsOf(item));
    this.high = (this.high + sign * (state[0] ?? 0)) | 0;
    this.low = (this.low + sign * (state[1] ?? 0)) | 0;
    return this;
  }
}

/** An upper bound of what an item adds to the encoding; 0 without an item. */
export function encodedBytesOf(
  measure: ItemMeasure,
  name: string,
  item: LwwItem<unknown> | undefined,
): number {
  return item ? measure.contentBytesOf(name, item) + measure.overheadOf(name, item) : 0;
}

/** The result of {@link hashItem}. It is shared, so that hashing allocates nothing. */
const state = new Int32Array(2);

function hashItem(name: string, fields: readonly (string | number)[]): void {
  state[0] = 0x243f6a88;
  state[1] = 0x13198a2e;
  mixText(name);
  for (const field of fields) {
    if (typeof field === 'string') mixText(field);
    else {
      mix(field | 0);
      mix((field / 2 ** 32) | 0);
    }
  }
  mix(0);
}

function mixText(text: string): void {
  const pairs = text.length & ~1;
  for (let at = 0; at < pairs; at += 2) mix(text.charCodeAt(at) | (text.charCodeAt(at + 1) << 16));
  if (pairs < text.length) mix(text.charCodeAt(pairs));
  mix(text.length);
}

function mix(word: number): void {
  const one = Math.imul((state[0] ?? 0) ^ word, 0x9e3779b1);
  const other = Math.imul((state[1] ?? 0) ^ word ^ (one >>> 13), 0x85ebca6b);
  state[0] = one ^ (one >>> 15) ^ (other >>> 7);
  state[1] = other ^ (other >>> 16);
}
