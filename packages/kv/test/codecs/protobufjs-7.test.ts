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
    expect(warn.mock.calls.map(String)).toEqual([
      expect.stringContaining('unknown fields of Score'),
    ]);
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
