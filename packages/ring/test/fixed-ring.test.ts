import { expect, test } from 'vitest';
import { hashKey, RingOptionsError, ringOf, Write } from '../src/index.ts';

const ids = ['cache-1', 'cache-2', 'cache-3', 'cache-4', 'cache-5'];
const keys = Array.from({ length: 5000 }, (_, at) => `key-${at}`);

test('programs with the same list, in any order, find the same owner', () => {
  const [a, b] = [ringOf(ids), ringOf([...ids].reverse())];
  expect(keys.map((key) => a.owner(key).id)).toEqual(keys.map((key) => b.owner(key).id));
  // This must not change with a release: programs of two releases share the keys.
  expect(['a', 'b', 'c', 'd'].map((key) => a.owner(key).id)).toMatchInlineSnapshot(`
    [
      "cache-2",
      "cache-5",
      "cache-2",
      "cache-2",
    ]
  `);
});

test('each instance gets its share, and a new one takes only the keys that it holds', () => {
  const before = ringOf(ids);
  const after = ringOf([...ids, 'cache-6']);
  for (const id of ids) {
    const share = keys.filter((key) => before.owner(key).id === id).length / keys.length;
    expect(share).toBeGreaterThan(0.13);
    expect(share).toBeLessThan(0.27);
  }
  const moved = keys.filter((key) => before.owner(key).id !== after.owner(key).id);
  expect(moved.every((key) => after.owner(key).id === 'cache-6')).toBe(true);
  expect(moved.length / keys.length).toBeLessThan(0.25);
});

test('the replicas of a key are in different zones if that is asked for', () => {
  const instances = ids.map((id, at) => ({ id, addr: `${id}:6379`, zone: `zone-${at % 3}` }));
  const ring = ringOf(instances, { replicationFactor: 3, zoneAwarenessEnabled: true });
  const owners = ring.owners('customer-42');
  expect(new Set(owners.map(({ zone }) => zone)).size).toBe(3);
  expect(owners[0]).toBe(ring.owner('customer-42'));
  expect(ring.get(hashKey('customer-42'), Write).instances).toEqual(owners);
});

test('a zone that is undefined is none', () => {
  const instances = ids.map((id) => ({ id, ...({ zone: undefined } as object) }));
  const ring = ringOf(instances, { replicationFactor: 3, zoneAwarenessEnabled: true });
  expect(ring.owners('customer-42')).toHaveLength(3);
});

test('mistakes are named', () => {
  const make = (...given: readonly unknown[]) => Reflect.apply(ringOf, undefined, given);
  expect(() => make(ids, { replicas: 3 })).toThrow(RingOptionsError);
  expect(() => make(ids, { numToken: 3 })).toThrow('did you mean "numTokens"?');
  expect(() => make([{ id: 'a', adr: 'x' }])).toThrow('did you mean "addr"?');
  expect(() => make(['a', 'a'])).toThrow('two instances have the id "a"');
  expect(() => make(ids, { replicationFactor: 0 })).toThrow('replicationFactor is 0');
  const { get } = ringOf(ids);
  expect(() => Reflect.apply(get, ringOf(ids), ['text', Write])).toThrow('give hashKey("text")');
});

test('a number of tokens that would exhaust the heap is refused', () => {
  expect(() => ringOf(['a'], { numTokens: 1e9 })).toThrow('use an integer from 1 to 1000000');
});
