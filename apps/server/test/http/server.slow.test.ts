import { gunzipSync } from 'node:zlib';
import { portOf } from '@ml/kv/internal';
import {
  OwnerDesc,
  PartitionDesc,
  PartitionRingDesc,
  partitionRingCodec,
} from '@ml/ring/partition';
import type { FastifyInstance } from 'fastify';
import { describe, expect, test } from 'vitest';
import { SimCluster } from '../support/cluster.ts';
import { host, pagesOf, withPages } from '../support/pages.ts';

const json = { accept: 'application/json' };

describe('/ready', () => {
  test('answers 503 with the stage, then 200', async () => {
    await using cluster = new SimCluster();
    const lone = cluster.add('a');
    const app = pagesOf(lone, cluster);
    const before = await app.inject('/ready');
    expect(before.statusCode).toBe(503);
    expect(before.body).toBe('not ready, stage start: the node has not been started\n');
    await cluster.start(30_000);
    const after = await app.inject('/ready');
    expect([after.statusCode, after.body]).toEqual([200, 'ready\n']);
  });

  test('differs from /-/healthy, which only says that the process answers', async () => {
    await using cluster = new SimCluster();
    const app = pagesOf(cluster.add('a'), cluster);
    expect((await app.inject('/-/healthy')).statusCode).toBe(200);
    expect((await app.inject('/-/ready')).statusCode).toBe(503);
  });
});

describe('/ring', () => {
  test('answers JSON with the fields of the reference', async () => {
    await withPages(async (app) => {
      const answer = await app.inject({ url: '/ring', headers: json });
      expect(answer.headers['content-type']).toBe('application/json');
      const { shards, now } = answer.json();
      expect(now).toMatch(/^\d{4}-\d\d-\d\dT/);
      expect(shards).toHaveLength(2);
      expect(Object.keys(shards[0])).toEqual([
        'id',
        'state',
        'address',
        'timestamp',
        'registered_timestamp',
        'read_only',
        'read_only_updated_timestamp',
        'zone',
        'tokens',
      ]);
      expect(shards[0].tokens).toHaveLength(128);
    });
  });

  test('shows a page without external parts, with all names escaped', async () => {
    await withPages(async (app) => {
      const { body, headers } = await app.inject('/ring');
      expect(body).toContain('the next healthy one owns it 20 s after a crash');
      expect(headers['content-type']).toBe('text/html; charset=utf-8');
      expect(headers['content-security-policy']).toContain("default-src 'none'");
      expect(body).toContain('b&#60;script&#62;');
      expect(body).not.toContain('b<script>');
      expect(body).not.toMatch(/(?:src|href)="(?:https?:)?\/\//);
      expect(body).toContain('<svg');
    });
  });

  test.each([['/ring/ml'], ['/ring/ml-ring'], ['/ml/ring']])('is also at %s', async (url) => {
    await withPages(async (app) => {
      expect((await app.inject({ url, headers: json })).json().shards).toHaveLength(2);
    });
  });

  test('shows the first ring of -ring.observe for an observer', async () => {
    await using cluster = new SimCluster();
    cluster.add('a', { config: { ring: { key: 'other' } } });
    const watcher = cluster.add('watcher', {
      config: { ring: { mode: 'observer', observe: ['collectors/other'] } },
    });
    await cluster.start();
    const app = pagesOf(watcher, cluster);
    for (const url of ['/ring', '/ring/other', '/ring/collectors%2Fother']) {
      const { shards } = (await app.inject({ url, headers: json })).json();
      expect(shards.map(({ id }: { id: string }) => id)).toEqual(['a']);
    }
  });

  test('names the known rings when it is asked for another one', async () => {
    await withPages(async (app) => {
      const answer = await app.inject('/ring/distributor');
      expect(answer.statusCode).toBe(404);
      expect(answer.body).toContain('there are: ml');
    });
  });

  test('shows every ring in the store, its own first', async () => {
    await using cluster = new SimCluster();
    cluster.add('a');
    const b = cluster.add('b', { config: { ring: { key: 'other' } } });
    await cluster.start();
    const app = pagesOf(b, cluster);
    expect((await app.inject('/ring/none')).body).toBe('no ring "none"; there are: ml, ml-ring\n');
    const { shards } = (await app.inject({ url: '/ring/ml-ring', headers: json })).json();
    expect(shards.map(({ id }: { id: string }) => id)).toEqual(['a']);
  });

  test('removes an instance on POST and redirects to the page', async () => {
    await withPages(async (app) => {
      const answer = await app.inject({
        method: 'POST',
        url: '/ring',
        headers: { host, 'content-type': 'application/x-www-form-urlencoded' },
        payload: new URLSearchParams({ forget: 'b<script>', force: 'true' }).toString(),
      });
      expect([answer.statusCode, answer.headers.location, answer.body]).toEqual([302, '#', '']);
      const { shards } = (await app.inject({ url: '/ring', headers: json })).json();
      expect(shards.map(({ id }: { id: string }) => id)).toEqual(['a']);
    });
  });

  test('also takes the instance from the query', async () => {
    await withPages(async (app) => {
      const url = `/ring?forget=${encodeURIComponent('b<script>')}&force=true`;
      expect((await app.inject({ method: 'POST', url, headers: { host } })).statusCode).toBe(302);
    });
  });

  test('answers 404 with similar names for an unknown instance', async () => {
    await withPages(async (app) => {
      const answer = await app.inject({
        method: 'POST',
        url: '/ring?forget=b%3Cscrip',
        headers: { host },
      });
      expect(answer.statusCode).toBe(404);
      expect(answer.body).toContain('b<script>');
      expect(answer.headers['content-type']).toBe('text/plain; charset=utf-8');
    });
  });

  test('needs the name of an instance', async () => {
    await withPages(async (app) => {
      expect(
        (await app.inject({ method: 'POST', url: '/ring', headers: { host } })).statusCode,
      ).toBe(400);
    });
  });

  test('refuses a request from a page of another origin', async () => {
    await withPages(async (app) => {
      const answer = await app.inject({
        method: 'POST',
        url: '/ring?forget=a',
        headers: { host, origin: 'http://evil.test', 'sec-fetch-site': 'cross-site' },
      });
      expect(answer.statusCode).toBe(403);
      expect((await app.inject({ url: '/ring', headers: json })).json().shards).toHaveLength(2);
    });
  });

  test('lists tokens on request', async () => {
    await withPages(async (app) => {
      expect((await app.inject('/ring?tokens=true')).body).toContain('Hide tokens');
    });
  });

  test('refuses changes before the member runs', async () => {
    await using cluster = new SimCluster();
    const app = pagesOf(cluster.add('a'), cluster);
    const answer = await app.inject({ method: 'POST', url: '/ring?forget=a', headers: { host } });
    expect(answer.statusCode).toBe(503);
    expect((await app.inject({ url: '/ring', headers: json })).json().shards).toBeNull();
  });
});

describe('/partition-ring', () => {
  const key = 'collectors/ingester-partitions';

  test('shows the partition ring that another member wrote', async () => {
    await using cluster = new SimCluster();
    const first = cluster.add('a');
    cluster.add('b');
    const [, writer] = await cluster.start();
    const ring = PartitionRingDesc.of(
      [new PartitionDesc({ id: 1, stateCode: 2, stateUnixS: 1_753_280_196 })],
      [new OwnerDesc({ id: 'ingester-1', partitionId: 1, updatedUnixS: 5 })],
    );
    await cluster.during(
      writer?.kv.client(partitionRingCodec).cas(key, () => ring) ?? Promise.reject(),
    );
    await cluster.runtime.runFor(2000);
    const app = pagesOf(first, cluster);
    for (const url of ['/partition-ring', `/partition-ring/${key}`]) {
      expect((await app.inject({ url, headers: json })).json()).toMatchObject({
        partitions: [{ id: 1, state: 2, owner_ids: ['ingester-1'], tokens: null }],
      });
    }
    const page = await app.inject('/partition-ring');
    expect(page.body).toContain('data-name="Owners">ingester-1</td>');
    expect(page.body).toContain('Active');
  });

  test('is 404 without one', async () => {
    await withPages(async (app) => {
      const answer = await app.inject('/partition-ring/x');
      expect([answer.statusCode, answer.body]).toEqual([
        404,
        'no partition ring "x"; there are none\n',
      ]);
    });
  });
});

describe('/memberlist', () => {
  test('answers JSON with the fields of the reference', async () => {
    await withPages(async (app) => {
      const body = (await app.inject({ url: '/memberlist', headers: json })).json();
      expect(Object.keys(body)).toEqual([
        'Now',
        'Memberlist',
        'SortedMembers',
        'Store',
        'StoreSizes',
        'TotalStoreSize',
        'ZoneAwareRouting',
        'MessageHistoryBufferBytes',
        'SentMessages',
        'ReceivedMessages',
      ]);
      expect(body.SortedMembers[0]).toEqual({
        Name: 'a',
        Addr: '10.0.0.1',
        Port: 7946,
        Meta: expect.any(String),
        State: 0,
        PMin: 1,
        PMax: 5,
        PCur: 2,
        DMin: 0,
        DMax: 113, // K-80
        DCur: 0,
      });
      expect(body.Store['collectors/ml-ring']).toMatchObject({
        CodecID: 'ringDesc',
        Deleted: false,
        UpdateTime: '0001-01-01T00:00:00Z',
      });
      expect(Object.keys(body.SentMessages[0])).toEqual([
        'ID',
        'Time',
        'Size',
        'Pair',
        'Version',
        'Changes',
      ]);
    });
  });

  test('shows members, keys and messages', async () => {
    await withPages(async (app) => {
      const { body } = await app.inject('/memberlist');
      expect(body).toContain('b&#60;script&#62;');
      expect(body).toContain('collectors/ml-ring');
      expect(body).toContain('viewKey=collectors%2Fml-ring&amp;format=json-pretty');
      expect(body).toContain('Delete all messages');
    });
  });

  test('shows one value as JSON, pretty JSON and for reading', async () => {
    await withPages(async (app) => {
      const at = async (format: string) =>
        (await app.inject(`/memberlist?viewKey=collectors%2Fml-ring&format=${format}`)).body;
      const value = JSON.parse(await at('json'));
      expect(value.ingesters.a).toMatchObject({ addr: '10.0.0.1:4040', id: 'a' });
      expect(JSON.parse(await at('json-pretty'))).toEqual(value);
      expect(await at('json-pretty')).toContain('\n    "ingesters"');
      expect(await at('struct')).toContain("addr: '10.0.0.1:4040'");
    });
  });

  test('sends the encoded value of a key', async () => {
    await withPages(async (app, cluster) => {
      const answer = await app.inject('/memberlist?downloadKey=collectors%2Fml-ring');
      const entry = portOf(cluster.members[0]?.kv).entry('collectors/ml-ring');
      expect(answer.headers['content-type']).toBe('application/octet-stream');
      expect(answer.headers['content-disposition']).toBe(
        `attachment; filename="${entry?.version}-collectors%2Fml-ring"`,
      );
      expect(Buffer.compare(answer.rawPayload, entry?.encode() ?? Buffer.alloc(0))).toBe(0);
    });
  });

  test.each([
    ['viewKey=nothing', 404],
    ['downloadKey=nothing', 404],
    ['viewMsg=x', 400],
    ['viewMsg=-1', 400],
    ['viewMsg=999999999', 404],
    ['deleteMessages=true', 405],
  ])('answers ?%s with %d', async (query, status) => {
    await withPages(async (app) => {
      expect((await app.inject(`/memberlist?${query}`)).statusCode).toBe(status);
    });
  });

  test('shows one message', async () => {
    await withPages(async (app) => {
      const { SentMessages } = (await app.inject({ url: '/memberlist', headers: json })).json();
      const answer = await app.inject(`/memberlist?viewMsg=${SentMessages[0].ID}&format=json`);
      expect(Object.keys(JSON.parse(answer.body))).toEqual(['ingesters']);
    });
  });

  test('deletes messages on POST', async () => {
    await withPages(async (app) => {
      const url = '/memberlist?deleteMessages=true';
      const answer = await app.inject({ method: 'POST', url, headers: { host } });
      expect([answer.statusCode, answer.headers.location]).toEqual([
        302,
        '/memberlist?deleteMessages=false',
      ]);
      const body = (await app.inject({ url: '/memberlist', headers: json })).json();
      expect([body.SentMessages, body.ReceivedMessages]).toEqual([null, null]);
    });
  });
});

describe('deleting a key on /memberlist', () => {
  const key = 'collectors/ml-ring';
  const post = (app: FastifyInstance, form: Readonly<Record<string, string>>) =>
    app.inject({
      method: 'POST',
      url: '/memberlist',
      headers: { host, 'content-type': 'application/x-www-form-urlencoded' },
      payload: new URLSearchParams(form).toString(),
    });

  test('asks for the name of a key that was written in the last ten minutes', async () => {
    await withPages(async (app, cluster) => {
      const [first, second] = cluster.members;
      for (const confirm of ['', 'collectors/ml']) {
        const question = await post(app, { deleteKey: key, confirm });
        expect(question.statusCode).toBe(409);
        expect(question.body).toContain('Type its name');
        expect(portOf(first?.kv).entry(key)?.deleted).toBe(false);
      }
      expect((await post(app, { deleteKey: key, confirm: key })).statusCode).toBe(302);
      expect(portOf(first?.kv).entry(key)?.deleted).toBe(true);
      expect((await app.inject({ url: '/ring', headers: json })).json().shards).toBeNull();
      await cluster.runtime.runFor(2000);
      expect(portOf(second?.kv).entry(key)?.deleted).toBe(true);
    });
  });

  test('of a ring takes its instances out until they may write it again', async () => {
    await withPages(async (app, cluster) => {
      const shards = async () =>
        (await app.inject({ url: '/ring', headers: json })).json().shards?.length ?? 0;
      expect(await shards()).toBe(2);
      await post(app, { deleteKey: key, confirm: key });
      await cluster.runtime.runFor(74_000);
      expect(await shards()).toBe(0);
      await cluster.runtime.runFor(8000);
      expect(await shards()).toBe(2);
      await cluster.runtime.runFor(120_000);
      expect(await shards()).toBe(2);
    });
  });

  test('needs no name for a key that nobody has written for ten minutes', async () => {
    await withPages(async (app, cluster) => {
      const kv = cluster.members[0]?.kv;
      if (kv === undefined) return expect.unreachable();
      await kv.counter('old').add(1);
      await cluster.runtime.runFor(601_000);
      expect((await post(app, { deleteKey: 'old' })).statusCode).toBe(302);
      expect(portOf(kv).entry('old')?.deleted).toBe(true);
      expect((await post(app, { deleteKey: 'old' })).statusCode).toBe(404);
    });
  });
});

test.each([
  ['/ring?forget=a'],
  ['/ring/ml?forget=a'],
  ['/memberlist?deleteMessages=true'],
  [`/memberlist?deleteKey=collectors/ml-ring&confirm=collectors/ml-ring`],
])('POST %s is refused for a page whose own name leads to this node', async (url) => {
  await withPages(async (app) => {
    const headers = {
      host: 'evil.test:4040',
      origin: 'http://evil.test:4040',
      'sec-fetch-site': 'same-origin',
    };
    const answer = await app.inject({ method: 'POST', url, headers });
    expect(answer.statusCode).toBe(403);
    expect(answer.body).toContain('-server.allowed-hosts');
    expect((await app.inject({ url: '/ring', headers: json })).json().shards).toHaveLength(2);
  });
});

describe('the other pages', () => {
  test.each([['/admin'], ['/services'], ['/config'], ['/metrics']])('%s is there', async (url) => {
    await withPages(async (app) => {
      expect((await app.inject(url)).statusCode).toBe(200);
    });
  });

  test('the configuration is shown whole, as changes and as defaults', async () => {
    await withPages(async (app) => {
      const text = async (url: string) => (await app.inject(url)).body;
      expect(await text('/config')).toContain('gossip_interval: 200ms');
      expect(await text('/config?mode=diff')).not.toContain('gossip_interval');
      expect(await text('/config?mode=diff')).toContain('node_name: a');
      expect(await text('/config?mode=defaults')).toContain('node_name: ""');
      expect(await text('/api/v1/status/config/diff')).toBe(await text('/config?mode=diff'));
      expect(await text('/api/v1/status/config/default')).toBe(await text('/config?mode=defaults'));
      expect((await app.inject('/config?mode=x')).statusCode).toBe(400);
    });
  });

  test('the build information is JSON', async () => {
    await withPages(async (app) => {
      expect((await app.inject('/api/v1/status/buildinfo')).json()).toMatchObject({
        status: 'success',
        data: { version: '1.2.3', revision: 'abc' },
      });
    });
  });

  test('pages of Pyroscope that a node does not have say or lead to what it has', async () => {
    await withPages(async (app) => {
      const swagger = await app.inject('/api/swagger.json');
      expect(swagger.headers.location).toBe('/api/v1/openapi.json');
      for (const url of ['/debug/pprof/', '/debug/pprof/heap', '/debug/fgprof']) {
        const answer = await app.inject(url);
        expect(answer.statusCode).toBe(404);
        expect(answer.body).toContain('SIGUSR1');
      }
    });
  });

  test('an unknown path is 404, as plain text', async () => {
    await withPages(async (app) => {
      const answer = await app.inject('/<script>');
      expect(answer.statusCode).toBe(404);
      expect(answer.headers['content-type']).toBe('text/plain; charset=utf-8');
      expect(answer.headers['x-content-type-options']).toBe('nosniff');
    });
  });

  test('large answers are compressed for clients that accept gzip', async () => {
    await withPages(async (app) => {
      const headers = { 'accept-encoding': 'gzip' };
      const packed = await app.inject({ url: '/metrics', headers });
      expect(packed.headers['content-encoding']).toBe('gzip');
      const plain = await app.inject('/metrics');
      expect(plain.headers['content-encoding']).toBeUndefined();
      expect(gunzipSync(packed.rawPayload).toString()).toBe(plain.body);
    });
  });

  test('a body above the limit is refused', async () => {
    await withPages(async (app) => {
      const answer = await app.inject({
        method: 'POST',
        url: '/ring',
        headers: { host, 'content-type': 'application/x-www-form-urlencoded' },
        payload: `forget=${'x'.repeat(100_000)}`,
      });
      expect(answer.statusCode).toBe(413);
    });
  });
});
