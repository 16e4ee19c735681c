import { once } from 'node:events';
import { createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { start } from './ml-sim-process.ts';

// Only a process of its own can end with code 13.
test('advise names the cause if a URL accepts a connection and closes it at once', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const child = start(['advise', '--observer', `http://127.0.0.1:${server.address().port}`]);
  const [errors, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
  expect(code).toBe(2);
  expect(errors).toMatch(/URL of --observer: (no complete answer|other side closed|ECONNRESET)/);
});
