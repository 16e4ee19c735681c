import { once } from 'node:events';
import { createServer } from 'node:net';
import Fastify from 'fastify';
import { expect, onTestFinished, test } from 'vitest';
import { freePortFrom, listen } from '../../src/http/listen.ts';

const HOST = '127.0.0.1';

test('a free port is one that nobody listens on', async () => {
  const holder = createServer();
  holder.listen(0, HOST);
  await once(holder, 'listening');
  const address = holder.address();
  const taken = typeof address === 'object' && address !== null ? address.port : Number.NaN;
  const found = await freePortFrom(HOST, taken, 50);
  expect(found).not.toBe(taken);
  const second = createServer();
  second.listen(found, HOST);
  await once(second, 'listening');
  expect(await freePortFrom(HOST, taken, 1)).toBe(0);
  for (const server of [holder, second]) {
    server.close();
    await once(server, 'close');
  }
});

test('port 0 stays 0', async () => {
  expect(await freePortFrom(HOST, 0, 100)).toBe(0);
});

test('a port that may move skips those that browsers and fetch() refuse', async () => {
  expect(await freePortFrom(HOST, 6665, 100)).toBeGreaterThan(6669);
  const app = Fastify().get('/', () => 'page');
  onTestFinished(() => app.close());
  const port = await listen(app, { host: HOST, port: 4045, flag: '-port', moreTries: 100 });
  expect(await (await fetch(`http://${HOST}:${port}/`)).text()).toBe('page');
});
