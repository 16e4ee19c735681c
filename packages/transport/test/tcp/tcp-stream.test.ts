import { expect, test } from 'vitest';
import { STREAM_TYPE } from '../../src/tcp/wire.ts';
import { type MemoryMember, memoryMember } from '../helpers/memory-member.ts';

async function accept(member: MemoryMember) {
  const peer = await member.connect();
  peer.send(STREAM_TYPE);
  await member.runtime.runFor(5);
  return { peer, stream: member.streams.at(-1) };
}

test.each([Number.NaN, undefined, '5'])('hold(%j) is refused', async (bytes) => {
  const { stream } = await accept(await memoryMember());
  expect(() => stream.hold(bytes)).toThrow('pass a count of bytes');
});

test.each([Infinity, -Infinity, -5000])(
  'after hold(%s), another stream is still cut at the limit and says why',
  async (bytes) => {
    const member = await memoryMember({ maxBufferedBytes: 1000 });
    (await accept(member)).stream.hold(bytes);
    const { stream } = await accept(member);
    stream.hold(1001);
    await expect(member.runtime.settle(stream.write(Uint8Array.of(1)))).rejects.toThrow(
      'maxBufferedBytes',
    );
    await expect(stream.source[Symbol.asyncIterator]().next()).rejects.toThrow('maxBufferedBytes');
  },
);

test.each([
  ['close', 'is silent', 5],
  ['close', 'keeps sending', 30],
  ['close', 'closes', 0],
  [Symbol.asyncDispose, 'keeps sending', 0],
])('%s with a peer that %s takes %i s', async (method, behaviour, seconds) => {
  const member = await memoryMember();
  const { runtime } = member;
  const { peer, stream } = await accept(member);
  if (behaviour === 'closes') peer.end();
  if (behaviour === 'keeps sending')
    for (let at = 0; at < 60; at++) runtime.timers.after(at * 1000, () => peer.send(1));
  const startedAt = runtime.clock.now();
  await runtime.settle(stream[method]());
  expect((runtime.clock.now() - startedAt) / 1000).toBeCloseTo(seconds, 1);
});
