import installed from 'protobufjs-8.2';
import { expect, test, vi } from 'vitest';

vi.mock('protobufjs', () => import('protobufjs-8.2'));

/** What a newer type reads after an older one, which lacks `added`, has changed its message. */
async function afterOlderWith(protobuf, { source, added, fields }) {
  const { messageCodec } = await import('../../src/protobufjs.ts');
  const [older, newer] = ['', added].map((more) => {
    const type = protobuf.parse(source.replaceAll('MORE', more)).root.lookupType('M');
    return messageCodec({ id: 'm', type, merge: (a, b) => (b.n > a.n ? b : a) });
  });
  const received = older.decode(newer.encode(newer.of(fields)));
  return newer.decode(older.encode(received.with({ n: 2 }))).message;
}

test('a new enum value survives with() under protobufjs 8.2, whose verify() refuses it', async () => {
  const source = 'syntax = "proto3"; enum E { A = 0; MORE } message M { uint32 n = 1; E e = 2; }';
  const read = await afterOlderWith(installed, { source, added: 'B = 1;', fields: { e: 1 } });
  expect(read).toMatchObject({ n: 2, e: 1 });
});

test('a type of a second copy keeps the unknown fields in a group', async () => {
  const { default: second } = await vi.importActual('protobufjs');
  const source = `syntax = "proto2"; message M { optional uint32 n = 1;
    optional group One = 2 { optional uint32 a = 1; MORE }
    repeated group List = 300 { optional uint32 a = 1; MORE } }`;
  const fields = { one: { a: 1, name: 'one' }, list: [{}, { name: 'second' }] };
  const read = await afterOlderWith(second, { source, added: 'optional string name = 7;', fields });
  expect(read).toMatchObject(fields);
});
