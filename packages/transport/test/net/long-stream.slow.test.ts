import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { listen } from '../../src/node.ts';

const MIB = 2 ** 20;

test('one stream carries 2 GiB to a slow reader in constant memory', async () => {
  await using transport = await listen({ host: '127.0.0.1', port: 0 });
  let readBytes = 0;
  await transport.listen({
    onPacket: () => {},
    async onStream(stream) {
      let chunks = 0;
      for await (const chunk of stream.source) {
        readBytes += chunk.length;
        if (++chunks % 8 === 0) await sleep(1);
      }
      await stream.close();
    },
  });
  const stream = await transport.dial(transport.advertised);
  const block = new Uint8Array(MIB);
  const before = process.memoryUsage.rss();
  for (let sent = 1; sent <= 2048; sent++) {
    await stream.write(block);
    // The kernel's buffers, and chunks that wait for the garbage collector.
    expect(sent - readBytes / MIB).toBeLessThan(64);
    expect((process.memoryUsage.rss() - before) / MIB).toBeLessThan(200);
  }
  await stream.closeWrite();
  for await (const _ of stream.source);
  expect(readBytes).toBe(2048 * MIB);
});
