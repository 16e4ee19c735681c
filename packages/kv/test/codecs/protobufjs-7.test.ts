import protobuf from 'protobufjs-7';
import { expect, test, vi } from 'vitest';

test.each(['beside version 8', 'alone'])(
  'protobufjs 7 works %s, with a warning about unknown fields',
  async (setup) => {
    vi.resetModules();
    if (setup === 'alone') vi.doMock('protobufjs', () => ({ default: protobuf }));
    const { messageCodec } = await import('../../src/protobufjs.ts');
    using warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    const [older, newer] = ['', 'string holder = 2;'].map((more) => {
      const { root } = protobuf.parse(
        `syntax = "proto3"; message Score { uint64 points = 1; ${more} }`,
      );
      const merge = (a, b) => (b.points > a.points ? b : a);
      return messageCodec({ id: 'score', type: root.lookupType('Score'), merge });
    });
    const received = older.decode(newer.encode(newer.of({ points: 1000n, holder: 'ann' })));
    const { value } = older.of({ points: 900 }).merge(received, { localCas: false, nowUnixMs: 0 });
    expect(newer.decode(older.encode(value)).message.toJSON()).toEqual({
      points: '1000',
      holder: 'ann',
    });
    expect(warn.mock.calls.map(String)).toEqual(
      [older, newer].map(() => expect.stringContaining('unknown fields of Score')),
    );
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
