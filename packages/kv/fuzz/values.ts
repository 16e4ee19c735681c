import { assert, MlError } from '@ml/runtime';
import { encodeUtf8, ProtobufWriter, snappyDecode, snappyEncode } from '@ml/wire';
import { concatBytes, sameBytes } from '@ml/wire/internal';
import { Beacons, beaconsCodec } from '../src/codecs/beacons.ts';
import type { Codec } from '../src/codecs/codec.ts';
import { counterCodec } from '../src/codecs/counter.ts';
import { electedReplicaCodec } from '../src/codecs/elected-replica.ts';
import type { AnyMergeable } from '../src/codecs/mergeable.ts';
import { resetsCodec } from '../src/counters/reset-shares.ts';
import { ephemeralCodec } from '../src/ephemeral/codec.ts';

interface Format {
  readonly codec: Codec<AnyMergeable>;
  /** Inputs are compressed after their mutation, or few would get past snappy. */
  readonly pack: (message: Uint8Array) => Uint8Array;
  readonly seed: Uint8Array;
}

const UNIX_MS = 1_700_000_000_000;
const MERGE = { localCas: false, nowUnixMs: UNIX_MS };
const beacons = new Beacons([
  [1n, { publishedUnixMs: UNIX_MS, deletedUnixMs: 0, publishedBy: 'a' }],
  [2n ** 63n, { publishedUnixMs: UNIX_MS, deletedUnixMs: UNIX_MS + 1, publishedBy: 'b' }],
]);

const FORMATS: readonly Format[] = [
  {
    codec: counterCodec,
    pack: (message) => message,
    seed: encodeUtf8('{"a":[1,0],"__proto__":[9007199254740991,2]}'),
  },
  {
    codec: ephemeralCodec,
    pack: (message) => message,
    seed: new ProtobufWriter()
      .bytes(
        1,
        new ProtobufWriter()
          .text(1, 'key')
          .text(2, '[1]')
          .int64(4, UNIX_MS + 1)
          .int64(5, UNIX_MS + 2)
          .finish(),
      )
      .finish(),
  },
  {
    codec: resetsCodec,
    pack: (message) => message,
    seed: encodeUtf8('[[["k","w.1",[2,1],9],["k","m-3",[1,0],8]],[[-1,["w",5,[2,3]]],[-1]],5]'),
  },
  {
    codec: beaconsCodec,
    pack: snappyEncode,
    seed: snappyDecode(beaconsCodec.encode(beacons), { maxBytes: 1000 }),
  },
  {
    codec: electedReplicaCodec,
    pack: snappyEncode,
    seed: new ProtobufWriter()
      .text(1, 'a')
      .int64(2, UNIX_MS)
      .int64(4, UNIX_MS)
      .int64(5, 1)
      .finish(),
  },
];

/** The first byte chooses the format. */
export const valueSeeds: readonly Uint8Array[] = FORMATS.map(({ seed }, at) =>
  concatBytes([Uint8Array.of(at), seed]),
);

/** Any bytes are a value of one of these formats that can be merged and relayed, or an error of the codec. */
export function fuzzValue(input: Uint8Array): void {
  const format = FORMATS[(input[0] ?? 0) % FORMATS.length];
  assert(format !== undefined, 'the index is in range');
  const { codec, pack, seed } = format;
  let value: AnyMergeable;
  try {
    value = codec.decode(pack(input.subarray(1)));
  } catch (error) {
    if (MlError.is(error, 'ML_KV_CODEC')) return;
    throw error;
  }
  const merged = codec.decode(pack(seed)).merge(value, MERGE).value;
  assert(merged.merge(value, MERGE).change === undefined, 'a second merge changes nothing');
  const encoded = codec.encode(merged);
  const relayed = codec.decode(encoded);
  assert(sameBytes(codec.encode(relayed), encoded), 'a decoded value has one encoding');
  assert(merged.merge(relayed, MERGE).change === undefined, 'a value learns nothing from itself');
}
