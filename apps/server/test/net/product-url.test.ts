import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fastify } from 'fastify';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readCommand } from '../../src/cli/command.ts';
import { fetchEach, type ProductRequest, readConfigFile } from '../../src/config/config-source.ts';
import { errorText } from '../../src/contract/error-text.ts';

const app = fastify({ forceCloseConnections: true });
let url: string;
const read = (place: string) => fetchProductConfig({ url: place });

async function fetchProductConfig(request: ProductRequest) {
  const [answer] = await fetchEach([request]);
  if (typeof answer !== 'string') throw answer;
  return answer;
}

beforeAll(async () => {
  app.get('/api/v1/status/config', async () => ({ status: 'success', data: {} }));
  app.get('/status/config', async () => 'GET /status/config\n---\nlive_store: {}\n');
  app.get('/private', async ({ headers }) => `login: ${headers.authorization}`);
  app.get(
    '/tenant',
    async ({ headers }) => `${headers.authorization}: ${headers['x-scope-orgid']}`,
  );
  app.get('/large', async () => '#'.repeat(2 ** 21));
  url = await app.listen({ host: '127.0.0.1', port: 0 });
});

afterAll(() => app.close());

test('a URL without a path finds the route of the product', async () => {
  expect(await read(url)).toBe('\n---\nlive_store: {}\n');
});

test('a password in the URL is sent as basic auth, and stays out of errors', async () => {
  const login = url.replace('//', '//me:secret@');
  expect(await read(`${login}/private`)).toBe(`login: Basic ${btoa('me:secret')}`);
  await expect(read(`${login}/none`)).rejects.toThrow(`"${url}/none": status 404`);
});

test.each([
  ['/large', 'limit of 1 MiB'],
  ['/api/v1/status/config', 'not a configuration'],
])('the answer of %s is refused', async (path, cause) => {
  await expect(read(url + path)).rejects.toThrow(cause);
});

test.each([
  'AAA/BBB',
  '123/BBB',
  'AAA?BBB',
  'AAA#BBB',
  'AAA@BBB',
  'AAA%BBB',
  'AAA\\BBB',
  'AAA:$&/BBB',
])('the password %s works as typed, and no error shows it', async (password) => {
  const login = url.replace('//', () => `//me:${password}@`);
  expect(await read(`${login}/private`)).toBe(`login: Basic ${btoa(`me:${password}`)}`);
  const withoutScheme = async () => readConfigFile('product.config', login.slice(7));
  const failures = [read(`${login}/none?token=BBB`), read(`${login}x`), withoutScheme()];
  for (const text of await Promise.all(failures.map((one) => one.catch(errorText)))) {
    expect(text).toContain('cannot read');
    expect(text).not.toMatch(/AAA|BBB/);
  }
});

test('a bearer token and a tenant are sent as headers', async ({ onTestFinished }) => {
  const dir = mkdtempSync(join(tmpdir(), 'ml-token-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const request = { url: `${url}/tenant`, bearerTokenFile: join(dir, 'token'), tenant: 'shop' };
  writeFileSync(request.bearerTokenFile, 'abc\r\n');
  expect(await fetchProductConfig(request)).toBe('Bearer abc: shop');
  const pasted = await fetchProductConfig({ ...request, bearerTokenFile: 'BBB' }).catch(errorText);
  expect(pasted).toContain('give the path');
  expect(pasted).not.toContain('BBB');
});

test('if no URL answers, the error names the headless Service', async () => {
  const stopped = fastify();
  const closed = await stopped.listen({ host: '127.0.0.1', port: 0 });
  await stopped.close();
  const start = async (place) =>
    readCommand([`-product.config=${place}`], {}, await fetchEach([{ url: place }]));
  await expect(start(closed)).rejects.toThrow('http://pyroscope-memberlist:4040');
  await expect(start(`${url}/absent`)).rejects.toThrow(/status 404$/);
});

test('a late answer meets the files as they were, and an unread URL shows no secret', async ({
  onTestFinished,
}) => {
  const dir = mkdtempSync(join(tmpdir(), 'ml-late-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const file = join(dir, 'node.yaml');
  writeFileSync(file, 'ring: { mode: member, key: mine }');
  const places = [url, `${url.replace('//', '//me:AAA@')}/none?token=BBB`];
  const fetched = await fetchEach(places.map((place) => ({ url: place })));
  const argv = [`-config.file=${file}`, `-product.config=${places}`];
  const { config, knowledge, urls, readAgain } = readCommand(argv, {}, fetched);
  expect(knowledge.unread).toEqual([`${url}/none?…`]);

  writeFileSync(file, '');
  expect(urls.read([fetched[0], fetched[0]]).config.ring).toEqual(config.ring);
  expect(readAgain().ring.mode).toBe('observer');
});
