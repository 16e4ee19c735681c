import { hashKey } from '@ml/ring';
import type { FastifyInstance } from 'fastify';
import { describe, expect, test } from 'vitest';
import type { OwnersView } from '../../src/contract/schema/owners.ts';
import { host, pagesOf, withPages } from '../support/pages.ts';

describe('/api/v1/tokens', () => {
  test('has all tokens, their owners and the names of these', async () => {
    await withPages(async (app, { members }) => {
      const { rawPayload, headers } = await app.inject('/api/v1/tokens');
      const count = rawPayload.readUInt32LE(0);
      const ids = JSON.parse(rawPayload.subarray(4 + count * 6).toString());
      expect([count, ids]).toEqual([256, ['a', 'b<script>']]);
      const owned = new Map<string, number[]>(ids.map((id: string) => [id, []]));
      for (let i = 0; i < count; i++) {
        const owner = rawPayload.readUInt16LE(4 + count * 4 + i * 2);
        owned.get(ids[owner])?.push(rawPayload.readUInt32LE(4 + i * 4));
      }
      const own = members[0]?.desc.get('a')?.tokens ?? [];
      expect(owned.get('a')).toEqual([...own]);
      const again = await app.inject({
        url: '/api/v1/tokens',
        headers: { 'if-none-match': String(headers.etag) },
      });
      expect([again.statusCode, again.rawPayload.length]).toEqual([304, 0]);
    });
  });

  test('have another ETag when an instance is gone, and the old one for the time before', async () => {
    await withPages(async (app, { runtime }) => {
      const etag = async (query = '') => (await app.inject(`/api/v1/tokens${query}`)).headers.etag;
      const before = { etag: await etag(), unixMs: runtime.clock.unixMs() };
      await runtime.runFor(1000);
      await forget(app, { ids: ['b<script>'], force: true });
      expect(await etag()).not.toBe(before.etag);
      expect(await etag(`?at=${before.unixMs}`)).toBe(before.etag);
    });
  });
});

describe('/api/v1/owners', () => {
  test('names the replicas that a lookup in the ring finds', async () => {
    await withPages(async (app, { members }) => {
      const [first] = members;
      const ring = first?.member.ring;
      for (const key of ['tenant-1', 'tenant-2', 'ü/ß']) {
        const url = `/api/v1/owners?key=${encodeURIComponent(key)}`;
        const { token, walk }: OwnersView = (await app.inject(url)).json();
        expect(token).toBe(hashKey(key));
        const replicas = walk.flatMap((step) => ('replica' in step ? [step.id] : []));
        expect(replicas[0]).toBe(ring?.owner(key).id);
      }
    });
  });

  test.each([
    ['key=foobar', 0xbf9cf968],
    ['key=foobar&hash=fnv1-32', 0x31f0b262],
    ['key=bar&hash=tenant-labels&tenant=foo', 0x31f0b262],
    ['key=0x10&hash=token', 16],
    ['key=42&hash=token', 42],
  ])('places ?%s', async (query, token) => {
    await withPages(async (app) => {
      expect((await app.inject(`/api/v1/owners?${query}`)).json().token).toBe(token);
    });
  });

  test.each([
    ['', 'key'],
    ['key=x&hash=md5', 'hash'],
    ['key=x&hash=tenant-labels', 'tenant'],
    ['key=4294967296&hash=token', '4294967295'],
  ])('refuses ?%s and says why', async (query, reason) => {
    await withPages(async (app) => {
      const answer = await app.inject(`/api/v1/owners?${query}`);
      expect(answer.statusCode).toBe(400);
      expect(answer.json().detail).toContain(reason);
    });
  });

  test('answers for many keys at once, also to somebody who may change nothing', async () => {
    await withPages(async (app) => {
      const keys = Array.from({ length: 500 }, (_, n) => `key-${n}`);
      const answer = await app.inject({
        method: 'POST',
        url: '/api/v1/owners',
        headers: { host: 'elsewhere.test' },
        payload: { keys },
      });
      const { ids, owners } = answer.json();
      expect(owners).toHaveLength(500);
      const { walk }: OwnersView = (await app.inject('/api/v1/owners?key=key-7')).json();
      const single = walk.flatMap((step) => ('replica' in step ? [step.id] : []));
      expect(owners[7].map((at: number) => ids[at])).toEqual(single);
    });
  });
});

describe('/api/v1/forget', () => {
  test('takes a live instance out of the ring only by force, and then at once', async () => {
    await withPages(async (app) => {
      const refusal = await forget(app, { ids: ['b<script>'] });
      expect([refusal.statusCode, refusal.json().detail]).toEqual([
        409,
        'b<script> is alive: gossip reaches its process.',
      ]);
      const answer = await forget(app, { ids: ['b<script>'], force: true });
      expect([answer.statusCode, answer.json()]).toEqual([200, { ring: 'ml', ids: ['b<script>'] }]);
      expect((await app.inject('/api/v1/instances')).json()).toHaveLength(1);
      expect((await forget(app, { ids: ['b<script>'] })).statusCode).toBe(404);
    });
  });

  test('forgets nothing if a heartbeat came that the caller does not know', async () => {
    await withPages(async (app, { runtime }) => {
      const instances = (await app.inject('/api/v1/instances')).json();
      const ifHeartbeat = instances[1].ring.heartbeat;
      await runtime.runFor(20_000);
      const answer = await forget(app, { ids: ['b<script>'], ifHeartbeat });
      expect([answer.statusCode, answer.json().title]).toEqual([409, 'It is alive']);
      expect((await app.inject('/api/v1/instances')).json()).toHaveLength(2);
    });
  });

  test('stands behind the guard of all changes', async () => {
    await withPages(async (app) => {
      const answer = await app.inject({
        method: 'POST',
        url: '/api/v1/forget',
        headers: { host: 'evil.test' },
        payload: { ids: ['a'] },
      });
      expect(answer.headers['content-type']).toBe('application/problem+json');
      expect([answer.statusCode, answer.json().detail]).toEqual([
        403,
        expect.stringContaining('-server.allowed-hosts'),
      ]);
    });
  });
});

test('answers 503 before the node has started', async () => {
  const { SimCluster } = await import('../support/cluster.ts');
  await using cluster = new SimCluster();
  const answer = await pagesOf(cluster.add('a'), cluster).inject('/api/v1/cluster');
  expect([answer.statusCode, answer.json().title]).toEqual([503, 'This node has not started yet']);
});

async function forget(app: FastifyInstance, payload: object) {
  return await app.inject({ method: 'POST', url: '/api/v1/forget', headers: { host }, payload });
}
