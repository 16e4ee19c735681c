import { jsonLww, LwwMap } from '@ml/kv';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { SimCluster } from '../support/cluster.ts';
import { host, pagesOf } from '../support/pages.ts';

let cluster: SimCluster;
const at = (index: number, options = {}) => {
  const app = pagesOf(cluster.members[index], cluster, options);
  return async (method, path: string, payload?: string | Buffer) => {
    const answer = await app.inject({
      method,
      url: `/api/v1/kv${path}`,
      payload,
      headers: { host },
    });
    return answer.statusCode === 200 ? answer.json() : answer.statusCode;
  };
};

beforeEach(async () => {
  cluster = new SimCluster();
  cluster.add('a');
  cluster.add('b');
  cluster.add('observer', { config: { ring: { mode: 'observer' } } });
  await cluster.start(1000);
});
afterEach(() => cluster[Symbol.asyncDispose]());

test('any JSON reaches the others, and a deleted key can be written again at once', async () => {
  const [a, b] = [at(0), at(1)];
  const texts = {
    'a/null': 'null',
    'a/false': 'false',
    'ä ?': '"[[9007199254740993"',
    ['__proto__']: '{"__proto__":1e+30}',
  };
  for (const [key, text] of Object.entries(texts)) {
    await a('PUT', `/${encodeURIComponent(key)}`, text);
    await cluster.runtime.runFor(500);
    expect(JSON.stringify((await b('GET', `/${encodeURIComponent(key)}`)).value)).toBe(text);
  }
  await b('DELETE', '/a/null');
  await b('DELETE', '/a/false');
  await b('PUT', '/a/false', '0');
  await cluster.runtime.runFor(500);
  expect(await a('GET', '?prefix=a/')).toEqual([{ key: 'a/false', value: 0 }]);
  expect([await a('GET', '/a/null'), await a('DELETE', '/a/null')]).toEqual([404, 404]);
});

test('bad input is refused, and changes nothing', async () => {
  const a = at(0);
  await a('PUT', '/k', '1');
  const deep = '['.repeat(20_000) + ']'.repeat(20_000);
  for (const body of [
    undefined,
    '',
    'dark',
    '1 2',
    '1e999',
    '[9007199254740993]',
    deep,
    Buffer.of(34, 255, 34),
  ]) {
    expect(await a('PUT', '/k', body)).toBe(400);
  }
  for (const path of ['/a%0Ab', `/${'k'.repeat(257)}`, '/k?ttl=5'])
    expect(await a('PUT', path, '2')).toBe(400);
  for (const length of [65_535, 2_000_000])
    expect(await a('PUT', '/k', `"${'x'.repeat(length)}"`)).toBe(413);
  expect(await a('PUT', '/collectors/ml-ring', '2')).toBe(409);
  expect(await a('GET', '')).toEqual([{ key: 'k', value: 1 }]);
});

test('an observer, a read-only listener and a leaving node take no writes', async () => {
  await at(0)('PUT', '/k', '1');
  await cluster.during(cluster.members[0].member.leave());
  expect(await at(0)('PUT', '/k', '2')).toBe(503);
  for (const node of [at(2), at(1, { onlyAt: 'http://127.0.0.1:4041' })]) {
    expect([await node('PUT', '/k', '2'), await node('DELETE', '/k')]).toEqual([403, 403]);
    expect(await node('GET', '/k')).toEqual({ key: 'k', value: 1 });
  }
});

test.each([
  [5000, 1000],
  [80, 65_534],
])('%i values of %i characters fill the store, and can still shrink', async (count, length) => {
  const item = { type: 'value', value: 'x'.repeat(length), updatedUnixMs: 1 };
  const items = new Map(Array.from({ length: count }, (_, i) => [`${i}`, item]));
  await cluster.members[0].kv
    .client(jsonLww('ml-values'))
    .cas('ml/values', () => new LwwMap(items));
  const a = at(0);
  expect(await a('PUT', '/new', '1')).toBe(507);
  expect(await a('PUT', '/0', '1')).toMatchObject({ value: 1 });
  for (let key = 0; key < count / 50; key++) await a('DELETE', `/${key}`);
  expect(await a('PUT', '/new', '1')).toMatchObject({ value: 1 });
});

test('a trailing slash does not reach the key without it', async () => {
  const a = at(0);
  await a('PUT', '/flags', '1');
  expect([
    await a('PUT', '/flags/', '2'),
    await a('DELETE', '/flags/'),
    await a('GET', '/flags/'),
  ]).toEqual([400, 400, 400]);
  await a('PUT', '/flags%2F', '3');
  expect(await a('GET', '')).toEqual([
    { key: 'flags', value: 1 },
    { key: 'flags/', value: 3 },
  ]);
});

test.each(['if-match', 'if-none-match', 'if-unmodified-since'])(
  'a write with %s is refused',
  async (header) => {
    await at(0)('PUT', '/lock', '1');
    const app = pagesOf(cluster.members[0], cluster);
    for (const method of ['PUT', 'DELETE'] as const) {
      const headers = { host, [header]: '*' };
      const answer = await app.inject({ method, url: '/api/v1/kv/lock', payload: '2', headers });
      expect(answer.statusCode).toBe(400);
    }
    expect((await at(0)('GET', '/lock')).value).toBe(1);
  },
);

test('a DELETE that answers 404 still wins over a PUT that is on its way', async () => {
  await at(0)('PUT', '/k', '1');
  expect(await at(1)('DELETE', '/k')).toBe(404);
  await cluster.runtime.runFor(2000);
  expect(await at(0)('GET', '')).toEqual([]);
});

test('a default applies only where nothing was written, and not at an observer', async () => {
  await at(0)('PUT', '/set', '1');
  for (const key of ['set', 'new'])
    expect(await at(1)('PUT', `-defaults/${key}`, '2')).toEqual({ key });
  expect(await at(2)('PUT', '-defaults/k', '2')).toBe(403);
  await cluster.runtime.runFor(2000);
  expect(await at(1)('GET', '')).toEqual([
    { key: 'new', value: 2 },
    { key: 'set', value: 1 },
  ]);
});

test('a node without a file refuses a durable write', async () => {
  for (const [method, path] of [
    ['PUT', '/k'],
    ['PUT', '-defaults/k'],
    ['DELETE', '/k'],
  ])
    expect(await at(0)(method, `${path}?durable=true`, '1')).toBe(400);
  expect(await at(0)('GET', '')).toEqual([]);
});

test('deleting the key that holds the values needs a confirmation, however old they are', async () => {
  await at(0)('PUT', '/k', '1');
  await cluster.runtime.runFor(660_000);
  const app = pagesOf(cluster.members[0], cluster);
  const remove = (query: string) =>
    app.inject({ method: 'DELETE', url: `/api/v1/store/ml/values${query}`, headers: { host } });
  expect((await remove('')).json().detail).toContain('holds all JSON values');
  expect((await remove('?confirm=ml/values')).statusCode).toBe(200);
});

test('a durable write answers when it is saved, or with 507', async () => {
  const saves = [];
  const valuesFile = { path: 'f', read: async () => undefined, write: async (t) => saves.push(t) };
  await cluster.during(cluster.add('saver', { valuesFile }).start());
  await cluster.runtime.runFor(1000);
  expect(await at(3)('PUT', '/k?durable', '1')).toBe(400);
  await at(3)('PUT', '/k?durable=true', '1');
  expect(saves).toEqual([expect.stringContaining('"k"')]);
  valuesFile.write = () => Promise.reject(new Error('ENOSPC'));
  expect(await at(3)('DELETE', '/k?durable=true')).toBe(507);
});

test('a batch is written in its order, and checked as single writes are', async () => {
  const a = at(0);
  const post = (batch: unknown) => a('POST', '', JSON.stringify(batch));
  const one = { key: 'k', value: 1 };
  expect(await post([one, { key: 'k', value: 2 }])).toEqual({ written: 2 });
  expect(await a('POST', '', '[{"key":"k","value":9007199254740993}]')).toBe(400);
  for (const batch of [one, [{ key: 'k' }], [{ ...one, ttl: 1 }], Array(251).fill(one)])
    expect(await post(batch)).toBe(400);
  expect(await post([{ key: 'k', value: 'x'.repeat(70_000) }])).toBe(400);
  expect(await post([{ key: 'ml/values', value: 1 }])).toBe(409);
  expect(await at(2)('POST', '', JSON.stringify([one]))).toBe(403);
  expect(await a('GET', '')).toEqual([{ key: 'k', value: 2 }]);
});

test('the values before the refused one of a batch stay, and those after it are not written', async () => {
  const a = at(0);
  const post = (batch: unknown) => a('POST', '', JSON.stringify(batch));
  const keys = async () => (await a('GET', '')).map(({ key }) => key);
  const around = (name, refused) => [{ key: name, value: 1 }, refused, { key: 'late', value: 1 }];
  expect(await post(around('a', { key: '', value: 1 }))).toBe(400);
  expect(await post(around('b', { key: 'ml/values', value: 1 }))).toBe(409);
  expect(await keys()).toEqual(['a', 'b']);

  // 80 of these values fill the 5 MiB. A key that a batch repeats takes its room only once.
  const large = (_, at) => ({ key: `large/${at}`, value: 'x'.repeat(65_000) });
  const all = Array.from({ length: 82 }, large);
  for (let at = 0; at < 75; at += 15)
    expect(await post(all.slice(at, at + 15))).toEqual({ written: 15 });
  expect(await post([all[75], all[75], ...all.slice(75)])).toBe(507);
  expect(await keys()).toHaveLength(2 + 80);
});

test('a PUT answers with the ETag that a GET gives', async () => {
  const pages = pagesOf(cluster.members[0], cluster);
  const request = { url: '/api/v1/kv/k', headers: { host } };
  const put = await pages.inject({ ...request, method: 'PUT', payload: '{ "a": 1.0 }' });
  expect(put.headers.etag).toMatch(/^".+"$/);
  expect((await pages.inject(request)).headers.etag).toBe(put.headers.etag);
});

test('a write that names the version it replaces is refused if this node has another', async () => {
  const a = at(0);
  expect(await a('PUT', '/k?replaces=none', '1')).toEqual({ key: 'k', value: 1 });
  await cluster.runtime.runFor(500);
  const request = { url: '/api/v1/kv/k', headers: { host } };
  const { etag } = (await pagesOf(cluster.members[1], cluster).inject(request)).headers;
  const path = `/k?replaces=${encodeURIComponent(etag)}`;
  const both = await Promise.all([a('PUT', path, '2'), a('PUT', path, '3')]);
  expect(both).toEqual([{ key: 'k', value: 2 }, 412]);
  expect([await a('DELETE', path), await a('PUT', '/k?replaces=none', '4')]).toEqual([412, 412]);
  expect([await a('PUT', '/k?replaces=', '5'), await a('GET', '/k')]).toEqual([400, both[0]]);
});
