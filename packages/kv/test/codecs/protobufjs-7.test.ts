import protobuf from 'protobufjs-7';
import { expect, test, vi } from 'vitest';

test.each(['beside version 8', 'alone'])(
  'protobufjs 7 %s keeps unknown fields at every depth',
  async (setup) => {
    vi.resetModules();
    if (setup === 'alone') vi.doMock('protobufjs', () => ({ default: protobuf }));
    const { messageCodec } = await import('../../src/protobufjs.ts');
    const added = 'string holder = 7; int64 at = 8; double share = 9; float rate = 10;';
    const [older, newer] = ['', added].map((more) => {
      const { root } =
        protobuf.parse(`syntax = "proto3"; message Score { uint32 points = 1; Score one = 2;
        repeated Score list = 3; map<string, Score> named = 4; map<sint64, Score> numbered = 5;
        map<bool, Score> flagged = 6; ${more} }`);
      const merge = (a, b) => ({ ...(b.points > a.points ? b : a), points: a.points | b.points });
      return messageCodec({ id: 'score', type: root.lookupType('Score'), merge });
    });
    const of = (holder) => ({ holder, at: 1_704_067_200_000, share: 0.1, rate: -1.5 });
    const written = newer.of({
      ...of('top'),
      points: 2,
      one: { ...of('one'), one: of('deep') },
      list: [of('first'), {}, of('third')],
      named: { '': of('empty'), 7: of('seven'), a: of('a') },
      numbered: { 0: of('zero'), '-9007199254740993': of('far') },
      flagged: { true: of('yes'), false: of('no') },
    });
    expect(written.message.flagged).toMatchObject({
      true: { holder: 'yes' },
      false: { holder: 'no' },
    });
    const received = older.decode(newer.encode(written));
    const { value } = older.of({ points: 1 }).merge(received, { localCas: false, nowUnixMs: 0 });
    const read = (one) => newer.decode(older.encode(one)).message.toJSON();
    expect(read(value)).toEqual({ ...written.message.toJSON(), points: 3 });
    const list = received.message.list.slice(1);
    expect(read(received.with({ list })).list).toEqual(written.message.toJSON().list.slice(1));
  },
);

test('a map with 64-bit keys can be read and written again', async () => {
  const { messageCodec } = await import('../../src/protobufjs.ts');
  const source = 'syntax = "proto3"; message M { uint32 n = 1; map<int64, string> names = 2; }';
  const type = protobuf.parse(source).root.lookupType('M');
  const codec = messageCodec({ id: 'm', type, merge: (a, b) => (b.n > a.n ? b : a) });
  const names = { 5: 'a', '-7': 'b', '9007199254740993': 'c' };
  expect({ ...codec.of({ n: 1, names }).with({ n: 2 }).message.names }).toEqual(names);
});

test.each([
  ['picks', (a, b) => (b.n > a.n ? b : a)],
  ['builds', (a, b) => ({ ...(b.n > a.n ? b : a), n: a.n | b.n })],
])('a new enum value survives with() and a merge that %s a message', async (_, merge) => {
  const { messageCodec } = await import('../../src/protobufjs.ts');
  const [older, newer] = ['', 'B = 1;'].map((more) => {
    const { root } = protobuf.parse(`syntax = "proto3"; enum E { A = 0; ${more} }
      message M { uint32 n = 1; E one = 2; repeated E list = 3; map<string, E> named = 4; M inner = 5; }`);
    return messageCodec({ id: 'm', type: root.lookupType('M'), merge });
  });
  const enums = { one: 1, list: [0, 1], named: { x: 1 }, inner: { one: 1 } };
  const received = older.decode(newer.encode(newer.of({ n: 2, ...enums })));
  const { value } = older.of({ n: 1 }).merge(received, { localCas: false, nowUnixMs: 0 });
  expect(newer.decode(older.encode(value.with({ n: 4 }))).message).toMatchObject(enums);
  expect(() => older.of({ one: 'B' })).toThrow('enum value expected');
});
