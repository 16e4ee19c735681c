import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { md5 } from '@ml/wire/internal';
import { expect, test } from 'vitest';
import { encodePacket } from '../../src/tcp/wire.ts';
import { loopbackMember } from '../helpers/loopback-member.ts';
import { until } from '../helpers/real.ts';

test('a packet arrives once, however much of it is there when it is first read', async () => {
  await using member = await loopbackMember();
  const cuts = [[9, 0], [9, 0], [9, 1], [9, 20], [9, 37], [9], [262_116], [262_117], [400_000]];
  for (const [at, [length, cut]] of cuts.entries()) {
    const payload = Uint8Array.from({ length }, (_, i) => i + at);
    const bytes = encodePacket({ sender: '10.0.0.1:1', payload, digest: md5(payload) });
    const socket = connect(member.transport.advertised).setNoDelay(true).resume();
    if (cut !== undefined) {
      socket.write(bytes.subarray(0, cut));
      await sleep(10);
    }
    await once(socket.end(bytes.subarray(cut)), 'close');
    await until(() => member.packets.length > at);
    expect(Buffer.compare(member.packets[at].bytes, payload)).toBe(0);
    expect(member.packets[at].from).toEqual({ host: '10.0.0.1', port: 1, source: '127.0.0.1' });
  }
  expect(member.count('packets_received_total')).toBe(cuts.length);

  connect(member.transport.advertised)
    .end(Uint8Array.of(2, 7, 8))
    .resume();
  await until(() => member.streams.length > 0);
  const received = [];
  for await (const chunk of member.streams[0].source) received.push(...chunk);
  expect(received).toEqual([7, 8]);
  await member.streams[0].close();
});
