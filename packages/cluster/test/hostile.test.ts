import type { Packet } from '@ml/transport';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesFrame, FRAME, FrameReader, valueFrame } from '../src/connections/frames.ts';
import { handshakeFrame } from '../src/connections/handshake.ts';
import { MessageTransport } from '../src/connections/message-transport.ts';
import { decodeValue, encodeValue } from '../src/encoding/payload.ts';
import { Health } from '../src/liveness/health.ts';
import { decodeMemberData, encodeMemberData } from '../src/members/member-data.ts';
import { World } from './support/world.ts';

test('frames come out as they went in, however their bytes are cut', async () => {
  const frames = fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 20 });
  await fc.assert(
    fc.property(frames, fc.integer({ min: 1, max: 100 }), (bodies, size) => {
      const bytes = Buffer.concat(bodies.map((body) => bytesFrame(FRAME.packet, body)));
      const reader = new FrameReader();
      const got: Uint8Array[] = [];
      for (let at = 0; at < bytes.length; at += size) {
        got.push(...reader.push(bytes.subarray(at, at + size)).map(({ body }) => body));
      }
      expect(got.map((body) => [...body])).toEqual(bodies.map((body) => [...body]));
      expect(reader.buffered).toBe(0);
    }),
  );
});

test('a value is read as it was written, and damaged ones are refused', async () => {
  await fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 4 }), fc.nat(), (value, cut) => {
      fc.pre(!JSON.stringify(value).includes('"__proto__":'));
      const bytes = encodeValue(value, new Uint8Array(0));
      expect(decodeValue(bytes)).toEqual(JSON.parse(JSON.stringify(value)));
      expect(() => decodeValue(bytes.subarray(0, cut % bytes.length))).toThrow();
    }),
  );
  // Arrays in arrays, each said to hold 2^24 values.
  const bomb = new Uint8Array(5000).map((_, at) => [0xdd, 1, 0, 0, 0][at % 5] ?? 0);
  expect(() => decodeValue(bomb)).toThrow();
});

test('data with the key __proto__ is refused before it is sent, because receivers would drop it', () => {
  const none = new Uint8Array(0);
  expect(() => encodeValue(JSON.parse('[{"__proto__":1}]'), none)).toThrow(
    'the data cannot be sent: The key __proto__ is not allowed',
  );
  expect(decodeValue(encodeValue({ text: '__proto__' }, none))).toEqual({ text: '__proto__' });
});

test('metadata of other software is no reason to fail', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40 }), fc.boolean(), (bytes, isOurs) => {
      const { meta } = decodeMemberData(isOurs ? Uint8Array.of(0xc1, 1, ...bytes) : bytes);
      expect(typeof meta).toBe('object');
    }),
  );
  const ours = encodeMemberData({ http: 1 });
  const behindZone = Uint8Array.of(1, 1, 3, ...Buffer.from('eu1'), ...ours);
  expect(decodeMemberData(behindZone)).toEqual({ hasMessages: true, meta: { http: 1 } });
  expect(decodeMemberData(Uint8Array.of(1, 1, 3, ...Buffer.from('eu1'))).hasMessages).toBe(false);
});

test('a member survives whatever a connection for messages brings', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const attacker = world.network.transport({ host: '10.0.0.99', port: 1 });
  const from = {
    name: 'attacker',
    address: { host: '10.0.0.99', port: 1 },
    meta: new Uint8Array(0),
  };
  const greeting = handshakeFrame({ label: '', to: a.cluster.self.id, from });
  const attacks = [
    ...(await fc.sample(fc.uint8Array({ maxLength: 200 }), { numRuns: 100, seed: 1 })),
    ...(
      await fc.sample(fc.tuple(fc.integer({ min: 1, max: 9 }), fc.uint8Array({ maxLength: 60 })), {
        numRuns: 200,
        seed: 2,
      })
    ).map(([type, body]) => {
      const frame = bytesFrame(FRAME.packet, body);
      frame[4] = type;
      return Buffer.concat([greeting, frame]);
    }),
    Buffer.concat([greeting, valueFrame(FRAME.answer, [1, 'not asked'])]),
    Buffer.concat([greeting, valueFrame(FRAME.request, [{}, [], null])]),
  ];
  for (const bytes of attacks) {
    const to = { host: a.host, port: 7946 };
    const stream = await world.runtime.settle(
      attacker.dial(to, { type: 'messages', timeoutMs: 1000 }),
    );
    stream.write(bytes).catch(() => {});
    await world.runtime.runFor(20);
    void stream[Symbol.asyncDispose]();
  }
  await world.runtime.runFor(60_000);
  expect(a.cluster.members).toHaveLength(2);
  b.cluster.handle('echo', (data) => data);
  expect(await world.runtime.settle(a.cluster.request(b.cluster.self, 'echo', 1))).toBe(1);
});

test('gossip over a connection for messages is charged to the IP that sends it, whatever address it tells', async () => {
  const { runtime, network } = new World();
  const ignore = (): void => {};
  const self = { name: 'a', address: { host: '10.0.0.1', port: 7946 }, meta: new Uint8Array(0) };
  await using transport = new MessageTransport({
    inner: network.transport(self.address),
    runtime,
    label: '',
    self: () => self,
    health: new Health({ runtime, signal: new AbortController().signal, busyTimeoutMs: undefined }),
    onFrame: ignore,
    onEnded: ignore,
    onReturned: ignore,
    onDropped: ignore,
  });
  const packets: Packet[] = [];
  await transport.listen({ onPacket: (packet) => packets.push(packet), onStream: ignore });
  const attacker = network.transport({ host: '10.0.0.99', port: 1 });
  const dialling = attacker.dial(self.address, { type: 'messages', timeoutMs: 1000 });
  await using stream = await runtime.settle(dialling);
  const from = { ...self, name: 'b', address: { host: '10.0.0.2', port: 7946 } };
  await stream.write(handshakeFrame({ label: '', to: 'a', from }));
  await stream.write(bytesFrame(FRAME.packet, Uint8Array.of(1)));
  await runtime.runFor(100);
  expect(packets).toMatchObject([{ from: { host: '10.0.0.2', source: '10.0.0.99' } }]);
});
