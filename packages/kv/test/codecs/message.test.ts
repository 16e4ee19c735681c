import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { protobufCodec } from '../../src/index.ts';
import { messageCodec } from '../../src/protobufjs.ts';
import { mapCodec, TestCluster } from '../support/cluster.ts';

const typeOf = (fields: string) =>
  protobuf.parse(`syntax = "proto3"; message Score { ${fields} }`).root.lookupType('Score');
const OLD = 'uint32 points = 1; uint32 level = 2;';
const highest = (a, b) => (b.points > a.points ? b : a);
const each = (a, b) => ({
  points: Math.max(a.points, b.points),
  level: Math.max(a.level, b.level),
});
const codecOf = (fields: string, merge = highest) =>
  messageCodec({ id: 'score', type: typeOf(fields), merge });
const newer = codecOf(`${OLD} string holder = 3; string game = 4;`);
const GOSSIP = { localCas: false, nowUnixMs: 0 };

/** What a newer member reads after an older one has merged two of its messages, in both orders. */
function mergedBy(older, one, other) {
  const [a, b] = [one, other].map((fields) => older.decode(newer.encode(newer.of(fields))));
  const [ab, ba] = [a.merge(b, GOSSIP), b.merge(a, GOSSIP)].map(({ value }) => older.encode(value));
  expect(ab).toEqual(ba);
  return { ...newer.decode(ab).message };
}

test('the winner of a merge keeps its unknown fields, and gets none of the loser', () => {
  const [ann, bob] = [
    { points: 9, holder: 'ann' },
    { points: 5, holder: 'bob', game: 'pinball' },
  ];
  expect(mergedBy(codecOf(OLD), ann, bob)).toEqual(ann);
  expect(mergedBy(codecOf(OLD), ann, { points: 9 })).toEqual(ann);
});

test('a message that the merge builds anew has the unknown fields of both', () => {
  const merged = mergedBy(
    codecOf(OLD, each),
    { points: 9, holder: 'ann' },
    { level: 2, game: 'go' },
  );
  expect(merged).toEqual({ points: 9, level: 2, holder: 'ann', game: 'go' });
});

test('with() keeps unknown fields, also nested ones and unknown enum values', () => {
  const fields = (more: string, kinds: string) =>
    `message Player { string name = 1; ${more} } enum Kind { A = 0; ${kinds} } uint32 points = 1; Player player = 2; Kind kind = 3;`;
  const [older, latest] = [
    codecOf(fields('', '')),
    codecOf(`${fields('uint32 age = 2;', 'B = 1;')} string game = 4;`),
  ];
  const written = { points: 1, player: { name: 'ann', age: 7 }, kind: 1, game: 'go' };
  const changed = older.decode(latest.encode(latest.of(written))).with({ points: 2 });
  expect(latest.decode(older.encode(changed)).message).toMatchObject({ ...written, points: 2 });
});

test('fields that do not fit the type are refused', () => {
  expect(() => newer.of({ points: 'many' })).toThrow('points');
  expect(() => newer.of({ pionts: 1 })).toThrow('no field pionts');
  expect(() => messageCodec({ id: 'score', type: {}, merge: highest })).toThrow('lookupType');
});

test('a CAS that changes nothing resolves at once only if the codec opts in', async () => {
  const cluster = new TestCluster();
  const released = protobufCodec({ id: 'released', encode: newer.encode, decode: newer.decode });
  const { kv } = await cluster.start({ codecs: [mapCodec, newer, released] });
  const write = (codec, points) => kv.client(codec).cas(codec.id, () => newer.of({ points }));
  for (const codec of [newer, released]) await write(codec, 900);
  await write(newer, 100);
  expect((await kv.client(newer).get('score')).message.points).toBe(900);
  await expect(cluster.settle(write(released, 100))).rejects.toThrow('changed nothing');
  await cluster.close();
});

test.each([
  ['uint32 n = 1;', { n: -1 }, { n: 2 ** 32 - 1 }],
  ['sint32 n = 1;', { n: 2 ** 31 }, { n: -(2 ** 31) }],
  ['repeated uint64 n = 1;', { n: [1, -1] }, { n: [2 ** 40] }],
  ['map<string, fixed32> n = 1;', { n: { a: 2 ** 32 } }, { n: { a: 0 } }],
  ['message In { int32 n = 1; } In in = 1;', { in: { n: 2 ** 31 } }, { in: { n: -1 } }],
])('a number outside the range of `%s` is refused', (fields, bad, good) => {
  expect(() => codecOf(fields).of(bad)).toThrow(/n: -?\d+ is no/);
  expect(() => codecOf(fields).of(good)).not.toThrow();
});

const MAGNITUDES = [
  0n,
  900n,
  1000n,
  2n ** 53n - 1n,
  2n ** 53n,
  2n ** 53n + 1n,
  10n ** 18n,
  2n ** 63n - 2n,
  2n ** 63n - 1n,
];

test.each(['uint64', 'fixed64', 'int64', 'sint64', 'sfixed64'])(
  '%s takes a bigint, and compares exactly',
  (type) => {
    const codec = codecOf(
      `message In { ${type} n = 1; } ${type} n = 1; repeated ${type} list = 2; map<string, In> map = 3;`,
    );
    const more = /^[uf]/.test(type) ? [10n ** 19n, 2n ** 64n - 1n] : MAGNITUDES.map((n) => -n - 1n);
    const pairs = [...MAGNITUDES, ...more].flatMap((n) => {
      const { message } = codec.of({ n, list: [n], map: { k: { n } } });
      return [message.n, message.list[0], message.map.k.n].map((long) => [n, long]);
    });
    for (const [n, long] of pairs) {
      expect([`${long}`, BigInt(long), long / 2]).toEqual([`${n}`, n, Number(n) / 2]);
      expect(pairs.map(([m, other]) => [long < other, long > m])).toEqual(
        pairs.map(([m]) => [n < m, n > m]),
      );
    }
    expect(() => codec.of({ n: 2n ** 64n })).toThrow(`is no ${type}`);
  },
);

test('a 64-bit field stays a Long, with the same JSON and prototype', () => {
  const { message } = codecOf('uint64 n = 1;').of({ n: 900 });
  const { Long } = protobuf.util;
  expect(message.n).toStrictEqual(Long.fromNumber(900, true));
  expect(JSON.stringify([message, message.n])).toBe(
    '[{"n":"900"},{"low":900,"high":0,"unsigned":true}]',
  );
  expect(Symbol.toPrimitive in Long.prototype).toBe(false);
});

test('a CAS stores what merge(stored, written) picks, or rejects if the tie rule would not', async () => {
  const cluster = new TestCluster();
  for (const merge of [highest, (a, b) => (b.points >= a.points ? b : a)]) {
    const codec = codecOf(OLD, merge);
    const client = (await cluster.start({ codecs: [mapCodec, codec] })).kv.client(codec);
    const write = (points, level) => client.cas('k', () => codec.of({ points, level }));
    await write(1, 5);
    await write(1, 5);
    await expect(write(1, 6)).rejects.toMatchObject({ code: 'ML_KV_CAS_MERGE' });
    await write(1, 4);
    expect((await client.get('k')).message.level).toBe(merge === highest ? 5 : 4);
    await write(2, 9);
  }
  await cluster.close();
});

test.each([
  [{ at: new Date(0) }, 'the Date in Score.at'],
  [{ byName: new Map([['a', {}]]) }, 'the Map in Score.byName'],
  [{ byName: { a: { secnods: 1 } } }, 'secnods'],
])('what protobufjs would store as empty is refused (%#)', (fields, reason) => {
  const codec = codecOf(
    'message Time { int64 seconds = 1; } Time at = 1; map<string, Time> by_name = 2;',
  );
  expect(() => codec.of({ at: { seconds: 1 } }).with(fields)).toThrow(reason);
});
