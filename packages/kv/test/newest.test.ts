import { readFileSync } from 'node:fs';
import { snappyDecode } from '@ml/wire';
import { describe, expect, test } from 'vitest';
import { Beacons, beaconsCodec } from '../src/grafana.ts';
import { CodecError } from '../src/index.ts';
import { fromHex } from './support/bytes.ts';

interface RecordedBeacon {
  readonly id: string;
  readonly published_at: number;
  readonly deleted_at: number;
  readonly published_by: string;
}
type List = readonly RecordedBeacon[];

/** The fields of all kinds of records. Each kind has only its own. */
interface Recorded {
  readonly name: string;
  readonly hex: string;
  readonly input: {
    readonly beacons: List;
    readonly this_hex: string;
    readonly other_hex: string;
    readonly local_cas: boolean;
    readonly now: number;
    readonly limit_ms: number | null;
  };
  readonly expect: {
    readonly error: string | boolean | null;
    readonly protobuf_hex: string;
    readonly beacons: List;
    readonly result: List;
    readonly change: List | null;
    readonly change_content?: readonly string[];
    readonly left: List;
    readonly removed: number;
    readonly total: number;
  };
}

const unread = new Set<Recorded>(
  JSON.parse(readFileSync(new URL('vectors/newest.json', import.meta.url), 'utf8')).vectors,
);

function records(prefix: string): Recorded[] {
  const found = [...unread].filter(({ name }) => name.startsWith(prefix));
  for (const record of found) unread.delete(record);
  return found;
}

function beaconsOf(list: List): Beacons {
  return new Beacons(
    list.map((one) => [
      BigInt(one.id),
      {
        publishedUnixMs: one.published_at,
        deletedUnixMs: one.deleted_at,
        publishedBy: one.published_by,
      },
    ]),
  );
}

const decode = (hex: string): Beacons => beaconsCodec.decode(fromHex(hex));

describe('beacons, K-61', () => {
  test.each(records('beacon/encode'))('$name', ({ input, hex, expect: expected }) => {
    const message = snappyDecode(beaconsCodec.encode(beaconsOf(input.beacons)), { maxBytes: 1000 });
    expect(Buffer.from(message).toString('hex')).toBe(expected.protobuf_hex);
    expect(decode(hex)).toEqual(beaconsOf(input.beacons));
  });

  test.each(records('beacon/decode'))('$name', ({ hex, expect: expected }) => {
    if (expected.error) expect(() => decode(hex)).toThrow(CodecError);
    else expect(decode(hex)).toEqual(beaconsOf(expected.beacons));
  });

  test.each(records('beacon/merge'))('$name', ({ input, expect: expected }) => {
    const options = { localCas: input.local_cas, nowUnixMs: input.now };
    const { value, change } = decode(input.this_hex).merge(decode(input.other_hex), options);
    expect(value).toEqual(beaconsOf(expected.result));
    expect(change).toEqual(expected.change === null ? undefined : beaconsOf(expected.change));
    expect(change?.mergeContent()).toEqual(expected.change_content);
  });

  test.each(records('beacon/tombstones'))(
    '$name',
    ({ input, expect: { left, removed, total } }) => {
      const rest = beaconsOf(input.beacons).removeTombstones(input.limit_ms ?? undefined);
      expect(rest).toEqual({ value: beaconsOf(left), removed, total });
    },
  );

  test('keep all 64 bits of an id', () => {
    const beacons = beaconsOf([
      { id: '18446744073709551615', published_at: 1, deleted_at: 0, published_by: 'a' },
    ]);
    expect(beaconsCodec.decode(beaconsCodec.encode(beacons))).toEqual(beacons);
  });
});

test('every record is replayed', () => {
  expect([...unread]).toEqual([]);
});
