import { isRecord } from '@ml/runtime/internal';
import { CodecError } from '../errors.ts';
import type { Codec } from './codec.ts';
import { type JsonObject, parseJsonObject } from './json-object.ts';
import type { Mergeable, MergeOutcome } from './mergeable.ts';
import { checkSize } from './protobuf.ts';

const ID = 'usagestats.jsonCodec';
const MAX_BYTES = 64 * 1024;

/**
 * The identity of a cluster, as Pyroscope keeps it under `collectors/usagestats_token`. Immutable. A merge keeps the
 * older seed; of two with the same age the one with the smaller UID. K-6
 */
export class UsageStatsSeed implements Mergeable<UsageStatsSeed> {
  readonly uid: string;
  /** RFC 3339, as its author wrote it. */
  readonly createdAt: string;
  /** The whole document, unknown fields included. */
  readonly document: JsonObject;

  /** @throws {CodecError} when the document has no UID or no creation time. */
  constructor(document: JsonObject) {
    const { UID: uid, created_at: createdAt, version } = document;
    if (typeof uid !== 'string' || uid === '') throw new CodecError(ID, 'UID is missing');
    if (typeof createdAt !== 'string' || !isRfc3339(createdAt)) {
      throw new CodecError(ID, 'created_at is not a time in the form of RFC 3339');
    }
    if (version !== undefined && !isRecord(version)) {
      throw new CodecError(ID, 'version is not an object');
    }
    this.uid = uid;
    this.createdAt = createdAt;
    this.document = document;
  }

  merge(
    incoming: UsageStatsSeed,
    _options: { readonly localCas: boolean; readonly nowUnixMs: number },
  ): MergeOutcome<UsageStatsSeed> {
    if (!(incoming instanceof UsageStatsSeed)) {
      throw new TypeError('only a UsageStatsSeed merges into a UsageStatsSeed');
    }
    if (!incoming.#precedes(this)) return { value: this, change: undefined };
    return { value: incoming, change: incoming };
  }

  mergeContent(): readonly string[] {
    return [this.uid];
  }

  removeTombstones(_limitUnixMs: number | undefined): {
    readonly value: UsageStatsSeed;
    readonly total: number;
    readonly removed: number;
  } {
    return { value: this, total: 0, removed: 0 };
  }

  #precedes(other: UsageStatsSeed): boolean {
    const order = compareTimes(this.createdAt, other.createdAt);
    return order === 0 ? this.uid < other.uid : order < 0;
  }
}

const RFC_3339 =
  /^(\d{4}-\d\d-\d\d)T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/;

function isRfc3339(text: string): boolean {
  const day = RFC_3339.exec(text)?.[1];
  if (day === undefined || Number.isNaN(Date.parse(text))) return false;
  // A round trip detects impossible days, since Date silently turns 30 February into a day in March.
  return new Date(day).toISOString().startsWith(day);
}

/** Orders RFC 3339 times down to the nanosecond, which `Date` cuts off. */
function compareTimes(left: string, right: string): number {
  return wholeSeconds(left) - wholeSeconds(right) || fraction(left) - fraction(right);
}

function wholeSeconds(time: string): number {
  return Date.parse(time.replace(/\.\d+/, ''));
}

function fraction(time: string): number {
  return Number(`0${/\.\d+/.exec(time)?.[0] ?? ''}`);
}

/** The codec of {@link UsageStatsSeed}: plain JSON, not compressed; its id on the wire is `usagestats.jsonCodec`. */
export const usageStatsCodec: Codec<UsageStatsSeed> = {
  id: ID,
  encode: (seed) => new TextEncoder().encode(JSON.stringify(seed.document)),
  decode: (bytes) => {
    checkSize(ID, bytes, MAX_BYTES);
    let document: JsonObject;
    try {
      document = parseJsonObject(bytes);
    } catch (error) {
      throw new CodecError(ID, 'the bytes are not a JSON object', { cause: error });
    }
    return new UsageStatsSeed(document);
  },
};
