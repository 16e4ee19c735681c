import { fastify } from 'fastify';
import { expect, test } from 'vitest';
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

const token = async (): Promise<string> => 's3cret:x';
const basic = (pair: string): string => `Basic ${Buffer.from(pair).toString('base64')}`;

test.each([
  ['a bearer token', 'Bearer s3cret:x'],
  ['basic auth', basic('anybody:s3cret:x')],
  ['basic auth without a name', basic(':s3cret:x')],
])('a change is taken with the right token as %s', async (_how, authorization) => {
  expect(await statusOf({ token }, authorization)).toBe(200);
});

test.each([
  ['nothing', undefined],
  ['another token', 'Bearer other'],
  ['the start of the token', 'Bearer s3cret'],
  ['an empty password', basic('s3cret:x:')],
  ['another scheme', 'Digest s3cret:x'],
])('a change is refused with %s', async (_what, authorization) => {
  expect(await statusOf({ token }, authorization)).toBe(401);
  expect(await statusOf({ token }, authorization, 'DELETE')).toBe(401);
});

test.each([
  ['the console, which asks for the token by itself', '/api/v1/forget', 'Bearer'],
  ['the page /ring, for which the browser has to ask', '/ring', 'Basic'],
])('a change without a token is answered as fits %s', async (_whom, url, scheme) => {
  const app = fastify();
  guardAccess(app, { allowedHosts: [], token });
  app.post(url, async () => 'done');
  const { statusCode, headers } = await app.inject({ method: 'POST', url });
  expect(statusCode).toBe(401);
  expect(headers['www-authenticate']).toContain(`${scheme} realm="ml-server"`);
});

test('reading needs no token', async () => {
  expect(await statusOf({ token }, undefined, 'GET')).toBe(200);
});

test('changes are refused where they are not to be taken, whatever token they have', async () => {
  const policy = { token, onlyAt: 'http://127.0.0.1:4041' };
  expect(await statusOf(policy, 'Bearer s3cret:x')).toBe(403);
  expect(await statusOf(policy, undefined, 'GET')).toBe(200);
});
