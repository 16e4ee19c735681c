import { expect, test } from 'vitest';
import { ringCodec } from '../../src/model/codec.ts';
import { RingDesc } from '../../src/model/desc.ts';
import { InstanceDesc } from '../../src/model/instance.ts';
import { Tokens } from '../../src/model/tokens.ts';

function decoded(tokens: readonly number[], known?: RingDesc) {
  const heartbeatUnixS = known === undefined ? 1 : 2;
  const instance = InstanceDesc.of({ id: 'a', heartbeatUnixS, tokens: Tokens.of(tokens) });
  return ringCodec.decode(ringCodec.encode(RingDesc.of([instance])), known);
}

test('decoded tokens of every varint length stay as they are when the next message is decoded', () => {
  const tokens = [7, 14, 21, 28, 31].flatMap((bits) => [2 ** bits - 1, 2 ** bits]);
  const first = decoded(tokens);
  const changed = decoded([5, 2 ** 32 - 1], first);
  const heartbeat = decoded(tokens, first);
  decoded([1, 2, 3]);
  expect([...first.get('a').tokens]).toEqual(tokens);
  expect([...changed.get('a').tokens]).toEqual([5, 2 ** 32 - 1]);
  expect(heartbeat.get('a').tokens).toBe(first.get('a').tokens);
});

const MANY = Array.from({ length: 100 }, (_, at) => {
  const tokens = Tokens.of(Array.from({ length: 128 }, (_, i) => 2 ** 30 + i * 100 + at));
  return InstanceDesc.of({ id: `i${100 + at}`, heartbeatUnixS: 1, tokens });
});

test('the one new instance of a full state keeps only its own tokens in memory', () => {
  const ring = ringCodec.decode(ringCodec.encode(RingDesc.of(MANY)), RingDesc.of(MANY.slice(1)));
  expect(ring.instances[0].tokens.values.buffer.byteLength).toBe(4 * 128);
});

test('many new instances of a full state keep their tokens when the next message is decoded', () => {
  const ring = ringCodec.decode(ringCodec.encode(RingDesc.of(MANY)), RingDesc.of([MANY[50]]));
  decoded([1, 2, 3]);
  expect(ring.instances).toEqual(MANY);
});
