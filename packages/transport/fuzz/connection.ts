import { assert, type Random } from '@ml/runtime';
import { concatBytes, md5, sameBytes } from '@ml/wire/internal';
import { encodeFrame } from '../src/tcp/persistent/frames.ts';
import { encodePacket, PERSISTENT_TYPE } from '../src/tcp/wire.ts';
import { type MemoryMember, memoryMember } from '../test/helpers/memory-member.ts';

const payload = new TextEncoder().encode('payload');

/** A packet, the start of a stream, a persistent connection, and what others send to the port by mistake. */
export const connectionSeeds: readonly Uint8Array[] = [
  encodePacket({ sender: '10.0.0.1:7946', payload, digest: md5(payload) }),
  encodePacket({ sender: '', payload: new Uint8Array(0), digest: md5(new Uint8Array(0)) }),
  Uint8Array.of(2, 6, 131, 164),
  concatBytes([
    Uint8Array.of(PERSISTENT_TYPE),
    encodeFrame({ type: 'hello', address: { host: '10.0.0.1', port: 7946 }, id: '/peer' }),
    encodeFrame({ type: 'packet', bytes: payload }),
    encodeFrame({ type: 'ping' }),
    encodeFrame({ type: 'status', lagMs: 1000 }),
  ]),
  ...['GET / HTTP/1.1\r\n\r\n', 'PROXY TCP4 ', 'SSH-2.0-x\r\n'].map((text) =>
    new TextEncoder().encode(text),
  ),
];

let started: Promise<MemoryMember> | undefined;

/**
 * A member takes any bytes on a connection, in pieces of any size, whether or not the connection is closed in order. All
 * inputs go to the same member, which delivers whole packets only and keeps no connection open for ever.
 */
export async function fuzzConnection(input: Uint8Array, random: Random): Promise<void> {
  started ??= memoryMember();
  const member = await started;
  member.transport.connections?.start('/member');
  const peer = await member.connect();
  for (let at = 0; at < input.length;) {
    const length = 1 + random.int(input.length);
    peer.send(...input.subarray(at, at + length));
    at += length;
    if (random.int(3) === 0) await member.runtime.runFor(random.int(100));
  }
  if (random.int(5) > 0) peer.end();
  else peer.socket.destroy();
  await member.runtime.runFor(10);
  for (const { bytes } of member.packets.splice(0)) {
    if (input[0] === PERSISTENT_TYPE) continue;
    assert(sameBytes(md5(bytes), input.subarray(-16)), 'a packet has the digest that was sent');
  }
  for (const stream of member.streams.splice(0)) void stream[Symbol.asyncDispose]();
}
