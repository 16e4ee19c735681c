import { describe, expect, test } from 'vitest';
import { hashKey, joinRing, ringOf } from '../src/index.ts';
import { cluster, KEYS, seeds } from './support/stores.ts';

describe('a key', () => {
  const ring = ringOf(['a', 'b', 'c'], { replicationFactor: 2 });

  test('with an id spreads over the instances, and agrees with its string', () => {
    const counts = { a: 0, b: 0, c: 0 };
    for (let id = 1; id <= 9000; id++) counts[ring.owner({ id }).id] += 1;
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(2000);
    for (const id of [7, -7, 2 ** 40, 2n ** 63n, 'x'])
      expect(ring.owners({ id })).toEqual(ring.owners(String(id)));
  });

  test('with a position is not hashed', () => {
    for (const key of KEYS)
      expect(ring.owners({ position: hashKey(key) })).toEqual(ring.owners(key));
  });

  test.each([
    42,
    0,
    7n,
    2 ** 40,
    null,
    {},
    { id: Number.NaN },
    { position: -1 },
    { position: '1' },
  ])('such as %o is refused', (key) => {
    expect(() => ring.owner(key)).toThrow('a numeric id as { id }');
    expect(() => ring.owners(key)).toThrow('a numeric id as { id }');
  });
});

describe('isMine()', () => {
  test.each([
    ['default ids', () => ({})],
    ['ids of their own', (at) => ({ id: `worker-${at}` })],
    ['one id for two processes', (at) => ({ id: `worker-${at % 2}` })],
  ])('is true at one process for each key, with %s', async (_, instanceOf) => {
    const { start, runtime } = cluster();
    const rings = [];
    for (const at of [1, 2, 3]) {
      rings.push((await start(at, seeds(1), { instance: instanceOf(at) })).ring);
      await runtime.runFor(10_000);
    }
    rings.push((await start(4, seeds(1), { mode: 'observer' })).ring);
    await runtime.runFor(10_000);
    const claims = KEYS.map((key) => rings.filter((ring) => ring.isMine(key)).length);
    expect(new Set(claims)).toEqual(new Set([1]));
    expect(() => rings[0].isMine(42)).toThrow('{ id }');
  });
});

describe('a zone', () => {
  const join = async (options) => {
    const { runtime, openStore } = cluster();
    const { kv } = await runtime.settle(openStore(1, []));
    return await runtime.settle(
      joinRing({ kv, name: 'logs', instance: { zone: 'a' }, ...options }),
    );
  };

  test.each([{}, { unregisterOnShutdown: false }, { replicationFactor: 2 }])(
    'that would not spread the replicas is refused: %o',
    async (config) => {
      await expect(join({ config })).rejects.toThrow('set config.zoneAwarenessEnabled to true');
    },
  );

  test.each([
    { replicas: 3 },
    { config: { zoneAwarenessEnabled: false } },
    { config: { replicationFactor: 1 } },
  ])('is accepted with %o', async (options) => {
    expect((await join(options)).lifecycler.entry.zone).toBe('a');
  });

  test('of ringOf() needs the switch only with several replicas', () => {
    const instances = ['x', { id: 'y', zone: 'a' }];
    expect(() => ringOf(instances, { replicationFactor: 2 })).toThrow('set zoneAwarenessEnabled');
    expect(ringOf(instances).owners('key')).toHaveLength(1);
  });
});
