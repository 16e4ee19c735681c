import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import { Hono } from 'hono';
import { sessionMiddleware } from 'hono-sessions';
import { expect, test } from 'vitest';
import { forHono } from '../src/session-store.ts';

test('a slower request does not undo a logout', async () => {
  await using cluster = await joinCluster({ host: '127.0.0.1', port: 0, log: false });
  const app = new Hono()
    .use(sessionMiddleware({ store: forHono(sessionStore(cluster)) }))
    .get('/login', (c) => c.text(c.get('session').set('user', 'ann') ?? ''))
    .get('/logout', (c) => c.text(c.get('session').deleteSession() ?? ''))
    .get('/me', (c) => c.text(c.get('session').get('user') ?? 'nobody'))
    .get('/slow', async (c) => {
      await get('/logout');
      return c.text(c.get('session').set('visited', true) ?? '');
    });
  const [cookie] = (await app.request('/login')).headers.get('set-cookie').split(';');
  const get = async (path) => await (await app.request(path, { headers: { cookie } })).text();
  expect(await get('/me')).toBe('ann');
  await get('/slow');
  expect(await get('/me')).toBe('nobody');
});
