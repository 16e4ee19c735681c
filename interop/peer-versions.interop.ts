// The adapters with the oldest and the newest version that each peer range admits. Other tests use those in between.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import fastifyCookie from '@fastify/cookie';
import fastifySession from '@fastify/session';
import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import { keyvStore } from '@ml/cluster/keyv';
import { postgresStore } from '@ml/cluster/postgres';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import express from 'express';
import { rateLimit } from 'express-rate-limit-7';
import session from 'express-session-1.18';
import Fastify from 'fastify';
import Keyv5 from 'keyv-5.5';
import Keyv6 from 'keyv-6';
import oldPg from 'pg-8.0';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Postgres } from './harness/postgres.ts';

async function pair(options = {}) {
  const common = { host: '127.0.0.1', port: 0, log: false, ...options } as const;
  const a = await joinCluster(common);
  const b = await joinCluster({ ...common, join: a.address });
  onTestFinished(() => Promise.all([a.close(), b.close()]).then(() => {}));
  await expect.poll(() => a.members.length).toBe(2);
  return [a, b];
}

describe.each([
  ['5.5', Keyv5],
  ['6', Keyv6],
])('Keyv %s', (_version, Keyv) => {
  async function caches() {
    const [a, b] = await pair();
    const cacheOf = (cluster, namespace: string) => {
      const store = keyvStore(cluster);
      return { store, cache: new Keyv({ store, namespace }) };
    };
    return [cacheOf(a, 'prices'), cacheOf(b, 'prices'), cacheOf(b, 'users')];
  }

  test('lists and clears one namespace', async () => {
    const [{ cache: here }, { cache: there }, { cache: users }] = await caches();
    await here.setMany(['a', 'b', 'c'].map((key) => ({ key, value: 1 })));
    await users.set('a', 2);
    await here.delete(['c']);
    const seen = [];
    for await (const [key] of there.iterator()) seen.push(key);
    expect(new Set(seen)).toEqual(new Set(['a', 'b']));
    await here.clear();
    expect([await there.hasMany(['a', 'b']), await users.get('a')]).toEqual([[false, false], 2]);
  });

  test('fill stores with its TTL, unless the key was deleted meanwhile', async () => {
    const [{ store, cache }, { cache: there }] = await caches();
    await store.fill(cache, 'stale', () => there.delete('stale').then(() => 1));
    await store.fill(cache, 'fresh', () => 2, 1500);
    expect(await there.get(['stale', 'fresh'])).toEqual([undefined, 2]);
    await sleep(1600);
    expect(await store.iterator().next()).toMatchObject({ done: true });
  });
});

test('express-session 1.18 and express-rate-limit 7.0 share logins and hits', async () => {
  const urls = [];
  for (const cluster of await pair()) {
    const store = sessionStore(cluster);
    const app = express()
      .use(rateLimit({ limit: 2, store: rateLimitStore(cluster) }))
      .use(session({ secret: 's', resave: false, saveUninitialized: false, store }))
      .get('/', ({ session: data }, response) => {
        data.visits = (data.visits ?? 0) + 1;
        response.json(data.visits);
      });
    const server = app.listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    urls.push(`http://127.0.0.1:${server.address().port}`);
  }
  const first = await fetch(urls[0]);
  await first.text();
  const headers = { cookie: first.headers.get('set-cookie').split(';')[0] };
  expect(await (await fetch(urls[1], { headers })).json()).toBe(2);
  expect((await fetch(urls[0], { headers })).status).toBe(429);
});

test('under @fastify/session a slower request undoes neither a change nor a logout, and use extends a session', async () => {
  let meanwhile = async () => {};
  const [here, there] = (await pair()).map((cluster) => {
    const cookie = { secure: false, maxAge: 2000 };
    const store = sessionStore(cluster);
    return Fastify()
      .register(fastifyCookie)
      .register(fastifySession, { secret: 'x'.repeat(32), cookie, saveUninitialized: false, store })
      .get('/as/:user', async (request) => request.session.set('user', request.params.user) ?? '')
      .get('/logout', (request) => request.session.destroy().then(() => ''))
      .get('/slow', () => meanwhile().then(() => ''))
      .get('/me', async (request) => request.session.user ?? 'nobody');
  });
  const [{ name, value }] = (await here.inject('/as/ann')).cookies;
  const get = async (app, url) => (await app.inject({ url, cookies: { [name]: value } })).body;
  for (const end = Date.now() + 2500; Date.now() < end; await sleep(100))
    expect(await get(there, '/me')).toBe('ann');
  for (const [url, user] of [
    ['/as/bob', 'bob'],
    ['/logout', 'nobody'],
  ]) {
    meanwhile = () => get(there, url);
    await get(here, '/slow');
    expect(await get(here, '/me')).toBe(user);
  }
});

test('pg 8.0 holds jobs, locks and maps', async () => {
  await using postgres = await Postgres.create();
  const pool = new oldPg.Pool({ host: postgres.pool().options.host, user: 'postgres' });
  const store = postgresStore(pool);
  const [cluster] = await pair({ persist: store });
  await cluster.map('m').set('a', 1, { waitForReplicas: true });
  expect(await cluster.locks({ store }).request('a', ({ token }) => token)).toBe(1);
  expect(await cluster.once({ store }).run('a', new Date(), () => {})).toBe(true);
  expect((await pool.query('SELECT FROM ml_maps')).rowCount).toBe(1);
  await pool.end();
});
