import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { SimCluster } from '../support/cluster.ts';
import { host, pagesOf } from '../support/pages.ts';
import { run } from '../support/run-verb.ts';

let cluster: SimCluster;
const at = (index: number, headers = {}) => {
  const app = pagesOf(cluster.members[index], cluster);
  return async (method, path: string, payload?: string) => {
    const url = `/api/v1${path}`;
    const answer = await app.inject({ method, url, payload, headers: { host, ...headers } });
    return answer.statusCode === 200 ? answer.json() : answer.statusCode;
  };
};
const command = async (line: string) =>
  (await run(pagesOf(cluster.members[0], cluster), line)).text;

beforeEach(async () => {
  cluster = new SimCluster();
  cluster.add('a');
  cluster.add('b');
  cluster.add('observer', { config: { ring: { mode: 'observer' } } });
  await cluster.start(1000);
});
afterEach(() => cluster[Symbol.asyncDispose]());

describe('an ephemeral value', () => {
  test('spreads, shows the time that it has left, and lives while it is renewed', async () => {
    const [a, b] = [at(0), at(1)];
    const entry = { key: 'services/api', value: { port: 80 } };
    const register = () => a('PUT', '/ephemeral/services/api?ttl=10s', '{"port":80}');
    expect(await register()).toEqual({ ...entry, leftMs: 10_000 });
    await cluster.runtime.runFor(6000);
    expect(await at(2)('GET', '/ephemeral?prefix=services/')).toEqual([{ ...entry, leftMs: 4000 }]);
    await register();
    await cluster.runtime.runFor(9000);
    expect(await b('GET', '/ephemeral/services/api')).toEqual({ ...entry, leftMs: 1000 });
    await cluster.runtime.runFor(1000);
    expect([await b('GET', '/ephemeral/services/api'), await b('GET', '/kv')]).toEqual([404, []]);
  });

  test('of a program names the member with which it ends', async () => {
    const { kv } = cluster.members[1].member;
    await kv.ephemeral().set('worker', 1);
    await cluster.runtime.runFor(1000);
    expect(await at(0)('GET', '/ephemeral')).toEqual([
      { key: 'worker', value: 1, member: kv.name },
    ]);
  });

  test('can be written in a batch, replaced on a condition, and deleted', async () => {
    const a = at(0);
    expect(await a('POST', '/ephemeral?ttl=1m', '[{"key":"k","value":1}]')).toEqual({ written: 1 });
    expect(await a('PUT', '/ephemeral/k?ttl=1m&replaces=none', '2')).toBe(412);
    expect(await a('DELETE', '/ephemeral/k')).toEqual({ key: 'k', value: 1 });
    expect(await a('PUT', '/ephemeral/k?ttl=1m&replaces=none', '2')).toMatchObject({ value: 2 });
  });

  test.each([
    '',
    '?ttl=',
    '?ttl=30',
    '?ttl=10ms',
    '?ttl=-1s',
    '?ttl=9000h',
    '?ttl=1s&durable=true',
  ])('is refused with the query "%s"', async (query) => {
    expect(await at(0)('PUT', `/ephemeral/k${query}`, '1')).toBe(400);
    expect(await at(0)('GET', '/ephemeral')).toEqual([]);
  });

  test('has commands', async () => {
    await command('kv put --ttl=90s banner "soon"');
    expect(await command('kv list --ephemeral')).toMatch(/\nbanner +6 B +in 1m30s\n$/);
    expect(await command('kv get --ephemeral banner')).toBe('"soon"\n');
    expect(await command('kv watch --ephemeral banner')).toBe('"soon"\n');
    await command('kv delete --ephemeral banner');
    await expect(command('kv get --ephemeral banner')).rejects.toThrow('No such key');
  });
});

describe('a counter', () => {
  test('adds up the changes at all nodes, and can be deleted', async () => {
    const [a, b] = [at(0), at(1)];
    expect(await a('GET', '/counters/usage/acme')).toEqual({ key: 'usage/acme', total: 0 });
    await Promise.all([
      a('POST', '/counters/usage/acme', '7'),
      b('POST', '/counters/usage/acme', '-2'),
    ]);
    await cluster.runtime.runFor(1000);
    expect(await at(2)('GET', '/counters')).toEqual([{ key: 'usage/acme', total: 5 }]);
    expect(await a('DELETE', '/counters/usage/acme')).toEqual({ key: 'usage/acme', total: 5 });
    await cluster.runtime.runFor(1000);
    expect(await b('GET', '/counters')).toEqual([]);
    expect(await b('POST', '/counters/usage/acme', '1')).toEqual({ key: 'usage/acme', total: 1 });
  });

  test.each([undefined, '1.5', '"1"', '{"amount":1}', '9007199254740992'])(
    'refuses the amount %s',
    async (body) => expect(await at(0)('POST', '/counters/visits', body)).toBe(400),
  );

  test('touches no key of another kind', async () => {
    const a = at(0);
    await a('PUT', '/kv/flag', '1');
    for (const key of ['flag', 'ml/ephemeral', 'collectors/ml-ring'])
      expect(await a('POST', `/counters/${key}`, '1'), key).toBe(409);
    expect(await a('DELETE', '/counters/collectors/ml-ring')).toBe(409);
    const backup = JSON.stringify([{ key: 'ml/ephemeral', total: 1, shares: {} }]);
    expect(await a('POST', '/counter-backups', backup)).toBe(400);
    expect(await a('GET', '/store/collectors/ml-ring')).toMatchObject({ deleted: false });
  });

  test('has commands', async () => {
    expect(await command('counter add stock')).toBe('1\n');
    expect(await command('counter add stock -- -5')).toBe('-4\n');
    expect(await command('counter get stock')).toBe('-4\n');
    expect(await command('counter list')).toMatch(/\nstock +-4\n$/);
    await expect(command('counter add stock 1e3')).rejects.toThrow('no integer');
    expect(await command('counter delete stock')).toContain('stock, which was -4');
  });
});

describe('the guards of plain values', () => {
  const WRITES = [
    ['PUT', '/ephemeral/k?ttl=1m', '1'],
    ['POST', '/ephemeral?ttl=1m', '[]'],
    ['DELETE', '/ephemeral/k'],
    ['POST', '/counters/k', '1'],
    ['DELETE', '/counters/k'],
    ['POST', '/counter-backups', '[]'],
  ];
  const READS = [
    '/ephemeral',
    '/ephemeral/k',
    '/ephemeral-events',
    '/counters',
    '/counters/k',
    '/counter-backups',
  ];
  const ALL = [...WRITES, ...READS.map((path) => ['GET', path])];
  const statusesOf = async (send, requests) =>
    new Set(await Promise.all(requests.map((request) => send(...request))));

  test('refuse writes at an observer', async () => {
    expect(await statusesOf(at(2), WRITES)).toEqual(new Set([403]));
  });

  test('refuse a request that has come through a proxy', async () => {
    expect(await statusesOf(at(0, { via: 'proxy' }), ALL)).toEqual(new Set([403]));
  });

  test('refuse everything at an open node', async () => {
    vi.spyOn(cluster.members[0].member, 'refusesValues', 'get').mockReturnValue(true);
    expect(await statusesOf(at(0), ALL)).toEqual(new Set([403]));
  });
});

test.each(['.', '..'])(
  'the key %s works for a counter, and is refused for a value',
  async (key) => {
    expect(await command(`counter add ${key} 4`)).toBe('4\n');
    expect(await at(0)('GET', '/counters')).toEqual([{ key, total: 4 }]);
    expect(await at(0)('POST', `/counters/other?name=${key}`, '3')).toBe(400);
    expect(await command(`counter delete ${key}`)).toContain('which was 4');
    for (const line of [`kv put ${key} 1`, `kv put --ttl=1m ${key} 1`])
      await expect(command(line)).rejects.toThrow('other than . and ..');
    // A client resolves the dots of a path before it sends the request.
    const { pathname: url } = new URL(`http://${host}/api/v1/kv/${key}`);
    const app = pagesOf(cluster.members[0], cluster);
    const answer = await app.inject({ method: 'PUT', url, payload: '1', headers: { host } });
    expect(answer.json().next).toContain('the keys . and ..');
  },
);
