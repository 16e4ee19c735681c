import { fastify } from 'fastify';
import { describe, expect, onTestFinished, test } from 'vitest';
import { type AccessPolicy, guardAccess } from '../../src/http/guard.ts';

async function statusOf(
  policy: Partial<AccessPolicy>,
  authorization?: string,
  method: 'POST' | 'DELETE' | 'GET' = 'POST',
): Promise<number> {
  const app = fastify();
  guardAccess(app, { allowedHosts: [], ...policy });
  app.route({ method: ['GET', 'POST', 'DELETE'], url: '/', handler: async () => 'done' });
  const headers = authorization === undefined ? {} : { authorization };
  return (await app.inject({ method, url: '/', headers })).statusCode;
}

const tokens = async () => ['next', 's3cret:x'];
const basic = (pair: string): string => `Basic ${Buffer.from(pair).toString('base64')}`;

test.each([
  ['a bearer token', 'Bearer s3cret:x'],
  ['basic auth', basic('anybody:s3cret:x')],
  ['basic auth without a name', basic(':s3cret:x')],
])('a change is taken with the right token as %s', async (_how, authorization) => {
  expect(await statusOf({ tokens }, authorization)).toBe(200);
});

test.each([
  ['nothing', undefined],
  ['another token', 'Bearer other'],
  ['the start of the token', 'Bearer s3cret'],
  ['an empty password', basic('s3cret:x:')],
  ['another scheme', 'Digest s3cret:x'],
])('a change is refused with %s', async (_what, authorization) => {
  expect(await statusOf({ tokens }, authorization)).toBe(401);
  expect(await statusOf({ tokens }, authorization, 'DELETE')).toBe(401);
});

test.each([
  ['the console, which asks for the token by itself', '/api/v1/forget', 'Bearer'],
  ['the page /ring, for which the browser has to ask', '/ring', 'Basic'],
])('a change without a token is answered as fits %s', async (_whom, url, scheme) => {
  const app = fastify();
  guardAccess(app, { allowedHosts: [], tokens });
  app.post(url, async () => 'done');
  const { statusCode, headers } = await app.inject({ method: 'POST', url });
  expect(statusCode).toBe(401);
  expect(headers['www-authenticate']).toContain(`${scheme} realm="ml-server"`);
});

test('reading needs no token', async () => {
  expect(await statusOf({ tokens }, undefined, 'GET')).toBe(200);
});

test('changes are refused where they are not to be taken, whatever token they have', async () => {
  const policy = { tokens, onlyAt: 'http://127.0.0.1:4041' };
  expect(await statusOf(policy, 'Bearer s3cret:x')).toBe(403);
  expect(await statusOf(policy, undefined, 'GET')).toBe(200);
});

describe('who gets changes, values and the configuration', () => {
  const CLOSED = [
    '/api/v1/kv',
    '/api/v1/kv-events',
    '/api/v1/store',
    '/api/v1/store/x',
    '/api/v1/tasks',
    '/api/v1/members-to-come',
    '/memberlist',
    '/config',
  ];
  const OPEN = ['/metrics', '/ready', '/api/v1/members', '/api/v1/owners'];

  function appOf(policy: Partial<AccessPolicy>) {
    const app = fastify();
    guardAccess(app, { allowedHosts: [], ...policy });
    for (const url of [...CLOSED, ...OPEN]) app.get(url, async () => 'done');
    app.post('/ring', async () => 'done');
    onTestFinished(() => app.close());
    return app;
  }
  const REQUESTS = [
    ...[...CLOSED, ...OPEN].map((url) => ({ method: 'GET', url }) as const),
    { method: 'POST', url: '/ring' } as const,
  ];

  /** The URLs that are refused with a hint at the token. An injected request has come to no loopback address. */
  async function refused(policy: Partial<AccessPolicy>, isLocal: boolean, headers = {}) {
    const app = appOf(policy);
    const base = isLocal ? await app.listen({ host: '127.0.0.1', port: 0 }) : '';
    const urls: string[] = [];
    for (const { method, url } of REQUESTS) {
      const body = isLocal
        ? await (await fetch(base + url, { method, headers })).text()
        : (await app.inject({ method, url, headers })).body;
      if (body === 'done') continue;
      expect(body).toContain('-server.admin-token-file');
      urls.push(url);
    }
    return urls;
  }
  const ALL = [...CLOSED, '/ring'];
  const withToken = { authorization: 'Bearer s3cret:x' };

  test.each([
    ['a request to loopback', {}, true, {}, []],
    ['one to another address', {}, false, {}, ALL],
    ['one through a proxy on loopback', {}, true, { forwarded: 'for=10.0.0.9' }, ALL],
    ['one with X-Forwarded-For', {}, true, { 'x-forwarded-for': '127.0.0.1' }, ALL],
    ['one with X-Forwarded-Proto', {}, true, { 'x-forwarded-proto': 'https' }, ALL],
    ['one to the admin listener', { isAdmin: true }, false, {}, []],
    ['a local one that lacks the token', { tokens }, true, {}, ALL],
    ['one to the admin listener that lacks it', { tokens, isAdmin: true }, true, {}, ALL],
    ['a remote one that lacks the token', { tokens }, false, {}, ALL],
    ['a remote one with the token', { tokens }, false, withToken, []],
    ['a proxied one with the token', { tokens }, true, { ...withToken, forwarded: 'for=x' }, []],
  ])('%s', async (_what, policy, isLocal, headers, expected) => {
    expect(await refused(policy, isLocal, headers)).toEqual(expected);
  });
});
