import { expect, test } from 'vitest';
import { joinPairs } from '../../src/codecs/full-state.ts';
import { StateCache } from '../../src/store/state-cache.ts';
import { mapCodec, put, seen, TestCluster } from '../support/cluster.ts';

test('a long state is encoded once for several joins, and again after a write', async () => {
  const c = new TestCluster();
  let encoded = 0;
  const encode = (value) => {
    encoded += 1;
    return mapCodec.encode(value);
  };
  const seed = await c.start({ codecs: [{ ...mapCodec, encode }] });
  const join = () => c.start({ config: { join: [seed.ip] } });
  const long = Array.from({ length: 2000 }, () => c.runtime.random.int(1e9));
  await put(c, seed, 'key', 'long', long);
  await join();
  encoded = 0;
  expect(seen(await join(), 'key', 'long')).toEqual(long);
  expect(encoded).toBe(0);
  await put(c, seed, 'key', 'new', 1);
  await c.runtime.runFor(10_000);
  expect(seen(await join(), 'key', 'new')).toBe(1);
  await c.close();
});

test('the state follows removed and extra pairs, and only equal bytes match', () => {
  const cache = new StateCache();
  const [a, b] = [{ version: 1 }, { version: 2 }];
  const [first, second] = [1, 2].map((byte) => new Uint8Array(5000).fill(byte));
  cache.join(new Map().set(a, first).set(b, second), []);
  expect([cache.matches(a, first), cache.matches(a, second)]).toEqual([true, false]);
  expect(cache.join(new Map().set(a, cache.pairOf(a)), [])).toEqual(joinPairs([first]));
  expect(cache.pairOf(b)).toBeUndefined();
  expect(cache.join(new Map().set(a, cache.pairOf(a)), [second])).toEqual(
    joinPairs([first, second]),
  );
  cache.join(new Map().set(b, new Uint8Array(2 ** 21)), []);
  expect(cache.pairOf(b)).toBeUndefined();
});
