import { CodecError } from '@ml/kv';
import { assert } from '@ml/runtime';
import { snappyEncode } from '@ml/wire';
import { sameBytes } from '@ml/wire/internal';
import { ringCodec } from '../src/index.ts';
import { RingDesc } from '../src/model/desc.ts';
import { partitionRingCodec } from '../src/partition/codec.ts';
import { requestVectors } from '../test/support/request-vectors.ts';
import { fromHex, vectors } from '../test/support/vectors.ts';

const MERGE = { localCas: false, nowUnixMs: 1_000_000 } as const;

/** Messages `ring.Desc`, not compressed. */
export const ringSeeds: readonly Uint8Array[] = vectors.encoding.encode.map(({ hex }) =>
  fromHex(hex),
);

/** Messages `ring.PartitionRingDesc`, not compressed. */
export const partitionRingSeeds: readonly Uint8Array[] = requestVectors.encoding.map(({ hex }) =>
  fromHex(hex),
);

/** A ring that the member already has. */
const stored = ringSeeds.reduce(
  (ring, seed) => ring.merge(ringCodec.decode(snappyEncode(seed)), MERGE).value,
  RingDesc.empty,
);

/**
 * Any message decodes to a ring or is a CodecError. A ring has one encoding, brings nothing new the second time, and gives
 * the same result whether or not the decoder knew the stored ring.
 */
export function fuzzRing(message: Uint8Array): void {
  const bytes = snappyEncode(message);
  const ring = decoded(() => ringCodec.decode(bytes));
  if (ring === undefined) return;
  const encoded = ringCodec.encode(ring);
  assert(
    sameBytes(ringCodec.encode(ringCodec.decode(encoded)), encoded),
    'a decoded ring has one encoding',
  );
  const merged = stored.merge(ring, MERGE).value;
  assert(merged.merge(ring, MERGE).change === undefined, 'a ring brings news only once');
  const quick = stored.merge(ringCodec.decode(bytes, stored), MERGE).value;
  assert(
    sameBytes(ringCodec.encode(quick), ringCodec.encode(merged)),
    'the stored ring does not change what is decoded',
  );
}

/** As {@link fuzzRing}, for partition rings. */
export function fuzzPartitionRing(message: Uint8Array): void {
  const ring = decoded(() => partitionRingCodec.decode(snappyEncode(message)));
  if (ring === undefined) return;
  const encoded = partitionRingCodec.encode(ring);
  const again = partitionRingCodec.decode(encoded);
  assert(sameBytes(partitionRingCodec.encode(again), encoded), 'a decoded ring has one encoding');
  assert(ring.merge(again, MERGE).change === undefined, 'a ring brings nothing new to itself');
}

function decoded<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}
