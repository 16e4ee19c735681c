import type { Random } from '../../packages/runtime/src/index.ts';

const MAX_BYTES = 4096;
/** Bytes at which lengths, signs and continuations change. */
const EDGES = [0, 1, 0x7f, 0x80, 0xfe, 0xff] as const;

/** A random input: a seed with up to eight changes, or sometimes random bytes. */
export function randomInput(random: Random, seeds: readonly Uint8Array[]): Uint8Array {
  const seed = seeds[random.int(seeds.length + 1)];
  if (seed === undefined) return random.bytes(random.int(64));
  let bytes: Uint8Array = seed.slice(0, MAX_BYTES);
  for (let left = random.int(8); left >= 0; left--) bytes = changed(bytes, random, seeds);
  return bytes;
}

function changed(bytes: Uint8Array, random: Random, seeds: readonly Uint8Array[]): Uint8Array {
  const at = random.int(bytes.length + 1);
  const length = 1 + random.int(8);
  switch (random.int(6)) {
    case 0:
      return replaced(bytes, { at, removed: length, added: [] });
    case 1:
      return replaced(bytes, { at, removed: 0, added: random.bytes(length) });
    case 2: {
      const other = seeds[random.int(seeds.length)] ?? bytes;
      const from = random.int(other.length + 1);
      return replaced(bytes, { at, removed: length, added: other.subarray(from, from + 64) });
    }
    case 3:
      return replaced(bytes, { at, removed: 1, added: [EDGES[random.int(EDGES.length)] ?? 0] });
    default: {
      const copy = bytes.slice();
      if (at < copy.length) copy[at] = (copy[at] ?? 0) ^ (1 << random.int(8));
      return copy;
    }
  }
}

/** The bytes with `added` in the place of the `removed` ones from `at` on. */
function replaced(
  bytes: Uint8Array,
  { at, removed, added }: { at: number; removed: number; added: ArrayLike<number> },
): Uint8Array {
  const rest = bytes.subarray(Math.min(at + removed, bytes.length));
  const result = new Uint8Array(at + added.length + rest.length);
  result.set(bytes.subarray(0, at));
  result.set(added, at);
  result.set(rest, at + added.length);
  return result.subarray(0, MAX_BYTES);
}

/** A shorter input that fails too, found by leaving out one piece after the other. */
export async function shrunk(
  input: Uint8Array,
  fails: (input: Uint8Array) => Promise<boolean>,
): Promise<Uint8Array> {
  let best = input;
  for (let size = best.length >> 1; size >= 1; size >>= 1) {
    for (let at = 0; at < best.length;) {
      const shorter = replaced(best, { at, removed: size, added: [] });
      if (await fails(shorter)) best = shorter;
      else at += size;
    }
  }
  return best;
}
