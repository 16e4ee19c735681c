// The adapters with the oldest and the newest version that we support. Other tests use those in between.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import fastifyCookie from '@fastify/cookie';
import limit11 from '@fastify/rate-limit';
import limit10 from '@fastify/rate-limit-10';
import fastifySession from '@fastify/session';
import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import { fastifyRateLimitStore } from '@ml/cluster/fastify-rate-limit';
import { keyvStore } from '@ml/cluster/keyv';
import { throttlerStorage } from '@ml/cluster/nestjs-throttler';
import { postgresStore } from '@ml/cluster/postgres';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import { Reflector } from '@nestjs/core';
import throttler68 from '@nestjs/throttler';
import throttler60 from '@nestjs/throttler-6.0';
import express from 'express';
import { rateLimit } from 'express-rate-limit-7';
import session from 'express-session-1.18';
import Fastify from 'fastify';
import Keyv5 from 'keyv-5.5';
import Keyv6 from 'keyv-6';
import oldPg from 'pg-8.0';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Postgres } from '../harness/postgres.ts';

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

/** Two replicas of an app. Each request goes to the other one, and gives its status and the seconds until its limit resets. */
async function limitedApp(plugin, options, routes = (_app) => {}) {
  const apps = [];
  for (const cluster of await pair()) {
    const app = Fastify();
    const store = fastifyRateLimitStore(cluster);
    await app.register(plugin, { max: 1, timeWindow: 60_000, store, ...options });
    routes(app.get('/', async () => ''));
    apps.push(app);
  }
  return async (url = '/') => {
    const { statusCode, headers, body } = await apps.reverse()[0].inject(url);
    return { status: statusCode, resetS: Number(headers['x-ratelimit-reset']), body };
  };
}

describe.each([
  ['10.0', limit10],
  ['11', limit11],
])('@fastify/rate-limit %s', (_version, plugin) => {
  test('counts each limit apart, over all replicas', async () => {
    const get = await limitedApp(plugin, {}, (app) => {
      app.get('/own', { config: { rateLimit: { max: 1 } } }, async () => '');
      for (const max of [1, 2]) {
        const options = { config: { rateLimit: false }, onRequest: app.rateLimit({ max }) };
        app.get(`/manual/${max}`, options, async () => '');
      }
    });
    const paths = ['/', '/own', '/manual/1', '/manual/2'];
    const statuses = [];
    for (const path of [...paths, ...paths]) statuses.push((await get(path)).status);
    expect(statuses).toEqual([200, 200, 200, 200, 429, 429, 429, 200]);
  });

  test('continueExceeding starts the window again', async () => {
    let timeWindow = 60_000;
    const get = await limitedApp(plugin, { continueExceeding: true, timeWindow: () => timeWindow });
    await get();
    timeWindow = 100;
    expect(await get()).toMatchObject({ status: 429, resetS: 1 });
    await expect
      .poll(() => get(), { interval: 200, timeout: 20_000 })
      .toMatchObject({ status: 200 });
  });
});

test('@fastify/rate-limit 11 backs off exponentially, reads without a hit, and refunds', async () => {
  const get = await limitedApp(limit11, { exponentialBackoff: true }, (app) => {
    const check = app.createRateLimit({ max: 5 });
    const calls = { hit: {}, read: { increment: false }, refund: { refund: true } };
    app.get('/:call', { config: { rateLimit: false } }, async (request) => {
      return (await check(request, calls[request.params.call])).remaining;
    });
  });
  const seen = [];
  for (const _ of [1, 2, 3, 4]) seen.push((await get()).resetS);
  for (const call of ['read', 'hit', 'read', 'refund', 'refund', 'hit'])
    seen.push(Number((await get(`/${call}`)).body));
  expect(seen).toEqual([60, 60, 120, 240, 5, 4, 4, 5, 5, 4]);
});

test.each([
  ['6.0', throttler60],
  ['6.8', throttler68],
])('@nestjs/throttler %s blocks for blockDuration', async (_version, { ThrottlerGuard }) => {
  const headers = {};
  const context = {
    getClass: () => Object,
    getHandler: () => pair,
    switchToHttp: () => ({
      getRequest: () => ({ ip: '127.0.0.1', headers: {} }),
      getResponse: () => ({ header: (name, value) => Object.assign(headers, { [name]: value }) }),
    }),
  };
  const throttlers = [{ ttl: 60_000, limit: 1, blockDuration: 900_000 }];
  const [here, there] = (await pair()).map(
    (cluster) => new ThrottlerGuard(throttlers, throttlerStorage(cluster), new Reflector()),
  );
  await Promise.all([here.onModuleInit(), there.onModuleInit()]);
  expect(await here.canActivate(context)).toBe(true);
  await expect(there.canActivate(context)).rejects.toThrow('Too Many Requests');
  expect(headers).toMatchObject({ 'X-RateLimit-Reset': 60, 'Retry-After': 900 });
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
