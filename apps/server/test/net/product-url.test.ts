import { fastify } from 'fastify';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fetchProductConfig } from '../../src/config/config-source.ts';

const app = fastify({ forceCloseConnections: true });
let url: string;

beforeAll(async () => {
  app.get('/api/v1/status/config', async () => ({ status: 'success', data: {} }));
  app.get('/status/config', async () => 'GET /status/config\n---\nlive_store: {}\n');
  app.get('/private', async ({ headers }) => `login: ${headers.authorization}`);
  app.get('/large', async () => '#'.repeat(2 ** 21));
  url = await app.listen({ host: '127.0.0.1', port: 0 });
});

afterAll(() => app.close());

test('a URL without a path finds the route of the product', async () => {
  expect(await fetchProductConfig(url)).toBe('\n---\nlive_store: {}\n');
});

test('a password in the URL is sent as basic auth, and stays out of errors', async () => {
  const login = url.replace('//', '//me:secret@');
  expect(await fetchProductConfig(`${login}/private`)).toBe(`login: Basic ${btoa('me:secret')}`);
  await expect(fetchProductConfig(`${login}/none`)).rejects.toThrow(`"${url}/none": status 404`);
});

test.each([
  ['/large', 'limit of 1 MiB'],
  ['/api/v1/status/config', 'not a configuration'],
])('the answer of %s is refused', async (path, cause) => {
  await expect(fetchProductConfig(url + path)).rejects.toThrow(cause);
});
