import { fastify } from 'fastify';
import { expect, test } from 'vitest';
import { nodeAskReady } from '../../src/http/node-ask-ready.ts';

test('reports the status, follows no redirect, and shares a request between callers', async () => {
  const app = fastify({ forceCloseConnections: true });
  let requests = 0;
  app.get('/ready', async () => `ready ${++requests}`);
  app.get('/moved/ready', (_request, reply) => reply.redirect('/ready'));
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  const ask = nodeAskReady();
  try {
    const answers = await Promise.all(['', '', '/moved'].map((path) => ask(`${url}${path}/ready`)));
    expect([answers, requests]).toEqual([[200, 200, 302], 1]);
  } finally {
    await app.close();
  }
  expect(await ask(`${url}/ready`)).toBe('ECONNREFUSED');
  expect(await ask('http://127.0.0.1:99999/ready')).toBe('not a valid URL');
});
