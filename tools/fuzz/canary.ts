import type { FuzzTarget } from './target.ts';

/**
 * A decoder with a planted bug: it trusts the length of a record of type 7. Fuzzing must find it, or it finds nothing
 * else either.
 */
export const canary: FuzzTarget = {
  seeds: [Uint8Array.of(1, 2, 65, 66, 2, 1, 67, 3, 0)],
  run: (bytes) => {
    for (let at = 0; at + 2 <= bytes.length;) {
      const [type = 0, length = 0] = bytes.subarray(at, at + 2);
      at += 2 + length;
      if (at > bytes.length && type === 7) throw new RangeError('read behind the end');
    }
  },
};
