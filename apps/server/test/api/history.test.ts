import type { FastifyInstance } from 'fastify';
import { describe, expect, test } from 'vitest';
import type { JournalEntryView, SeriesView } from '../../src/contract/schema/history.ts';
import { journalSchema, seriesSchema } from '../../src/contract/schema/history.ts';
import { storeSchema } from '../../src/contract/schema/store.ts';
import type { SimCluster } from '../support/cluster.ts';
import { CLASSIC, host, withPages } from '../support/pages.ts';

describe('/api/v1/journal', () => {
  const entries = async (app: FastifyInstance, query = ''): Promise<JournalEntryView[]> => {
    const answer = (await app.inject(`/api/v1/journal${query}`)).json();
    expect(journalSchema.parse(answer)).toEqual(answer);
    return answer.entries;
  };

  test('tells what happened to members, instances and keys, the newest first', async () => {
    await withPages(async (app, { runtime }) => {
      const [b, a] = (await entries(app)).filter(({ kind }) => kind === 'joined');
      expect([a?.id, b?.id]).toEqual(['a', 'b<script>']);
      expect(b).toMatchObject({
        text: 'b<script> joined the cluster at 10.0.0.2:7946',
        state: 'ok',
      });
      await runtime.runFor(1000);
      const from = runtime.clock.unixMs();
      const url = `/ring?forget=${encodeURIComponent('b<script>')}&force=true`;
      await app.inject({ method: 'POST', url, headers: { host } });
      const late = await entries(app, `?from=${from}`);
      expect(late.map(({ kind, id, state }) => [kind, id, state])).toEqual([
        ['instanceLeft', 'b<script>', 'gone'],
        ['instanceForgotten', 'b<script>', 'gone'],
      ]);
      expect(late[1]).toMatchObject({ t: from, ring: 'ml', by: '127.0.0.1' });
      expect(await entries(app, '?limit=1')).toEqual(late.slice(0, 1));
      expect(await entries(app, `?to=${from - 1}&id=a`)).toMatchObject([
        { kind: 'instanceJoined', id: 'a' },
        { kind: 'joined', id: 'a' },
      ]);
    }, CLASSIC);
  });

  test('refuses an empty parameter', async () => {
    await withPages(async (app) => {
      const { statusCode, body } = await app.inject('/api/v1/journal?limit=');
      expect([statusCode, body]).toEqual([400, expect.stringContaining('limit is empty')]);
    });
  });

  test('tells of a crash: suspected, dead, then silent in the ring', async () => {
    await withPages(async (app, { runtime, network, members }) => {
      const from = runtime.clock.unixMs();
      network.kill(members[1]?.ip ?? '');
      await runtime.runFor(120_000);
      const found = (await entries(app, `?from=${from}`)).reverse();
      expect(found.map(({ kind, state }) => [kind, state])).toEqual([
        ['suspected', 'suspected'],
        ['died', 'gone'],
        ['verdictFail', undefined],
        ['instanceUnhealthy', 'unhealthy'],
      ]);
      expect(found[1]?.note).toMatch(/^\d+\.\d s after the suspicion$/);
    }, CLASSIC);
  });

  test.each([['from=soon'], ['limit=-1'], ['limit=many']])(
    'answers ?%s with 400',
    async (query) => {
      await withPages(async (app) => {
        expect((await app.inject(`/api/v1/journal?${query}`)).statusCode).toBe(400);
      });
    },
  );
});

test('the series show an instance fall silent', async () => {
  await withPages(async (app, { runtime, network, members }) => {
    await runtime.runFor(60_000);
    network.kill(members[1]?.ip ?? '');
    await runtime.runFor(120_000);
    const series: SeriesView = (await app.inject('/api/v1/series')).json();
    expect(seriesSchema.parse(series)).toEqual(series);
    expect(series.stepMs).toBe(10_000);
    expect([series.unhealthy[0], series.unhealthy.at(-1)]).toEqual([0, 1]);
    expect(series.oldestHeartbeatMs.at(-1)).toBeGreaterThan(100_000);
    expect(series.spreadP99Ms.some((value) => value !== null && value < 1000)).toBe(true);
    const later = (await app.inject(`/api/v1/series?from=${series.from + 15_000}`)).json();
    expect(later.from).toBe(series.from + 20_000);
  });
});

describe('/api/v1/store', () => {
  test('lists the keys, and decodes the value of one', async () => {
    await withPages(async (app) => {
      const keys = (await app.inject('/api/v1/store')).json();
      expect(storeSchema.parse(keys)).toEqual(keys);
      expect(keys).toMatchObject([{ key: 'collectors/ml-ring', codec: 'ringDesc' }]);
      const value = (await app.inject('/api/v1/store/collectors/ml-ring')).json();
      expect(value).toMatchObject({ ...keys[0], value: { ingesters: { a: { id: 'a' } } } });
      expect((await app.inject(value.download)).statusCode).toBe(200);
      expect((await app.inject('/api/v1/store/none')).statusCode).toBe(404);
    });
  });
});

describe('/api/v1/events', () => {
  interface Event {
    readonly name: string;
    // biome-ignore lint/suspicious/noExplicitAny: each event has other data.
    readonly data: any;
  }

  /** Reads events while `work` goes on. */
  async function during(
    app: FastifyInstance,
    cluster: SimCluster,
    work: () => Promise<void>,
  ): Promise<readonly Event[]> {
    const { stream } = await withStream(app);
    let text = '';
    stream().on('data', (bytes: Buffer) => {
      text += bytes.toString();
    });
    await work();
    await cluster.runtime.runFor(1000);
    // The stream hands its data over in the next turns.
    for (let turn = 0; turn < 20; turn++) await new Promise((done) => setImmediate(done));
    stream().destroy();
    return text
      .split('\n\n')
      .filter((part) => part !== '')
      .map((part) => {
        const [, name = '', data = ''] = /^event: (\w+)\ndata: (.*)$/.exec(part) ?? [];
        return { name, data: JSON.parse(data) };
      });
  }

  const withStream = async (app: FastifyInstance) =>
    await app.inject({ url: '/api/v1/events', payloadAsStream: true });

  test('begin with the verdict, and tell of each heartbeat', async () => {
    await withPages(async (app, cluster) => {
      const events = await during(app, cluster, async () => await cluster.runtime.runFor(20_000));
      expect(events[0]).toMatchObject({ name: 'cluster', data: { total: 2, healthy: 2 } });
      const beats = events.filter(({ name }) => name === 'heartbeat');
      expect(beats).toHaveLength(21);
      expect(new Set(beats.flatMap(({ data }) => data.ids))).toEqual(new Set(['a', 'b<script>']));
    });
  });

  test('tell of a crash without being asked again', async () => {
    await withPages(async (app, cluster) => {
      const events = await during(app, cluster, async () => {
        cluster.network.kill(cluster.members[1]?.ip ?? '');
        await cluster.runtime.runFor(30_000);
      });
      const instances = events.filter(({ name }) => name === 'instance');
      expect(instances.map(({ data }) => [data.id, data.gossip.state])).toEqual([
        ['b<script>', 'suspect'],
        ['b<script>', 'dead'],
      ]);
      const journal = events.filter(({ name }) => name === 'journal');
      expect(journal.map(({ data }) => data.kind)).toEqual(['suspected', 'died', 'verdictFail']);
      expect(events.findLast(({ name }) => name === 'cluster')?.data).toMatchObject({ healthy: 1 });
    }, CLASSIC);
  });

  test('tell once which keys a crash moves, as /owners has them', async () => {
    await withPages(async (app, cluster) => {
      const ask = () =>
        Promise.all(
          Array.from({ length: 40 }, async (_, at) =>
            (await app.inject(`/api/v1/owners?key=${at}-key`)).json(),
          ),
        );
      const before = await ask();
      const events = await during(app, cluster, async () => {
        await cluster.runtime.runFor(20_000);
        cluster.network.kill(cluster.members[1]?.ip ?? '');
        await cluster.runtime.runFor(90_000);
      });
      const after = await ask();
      const changes = events.filter(({ name }) => name === 'owners');
      expect(changes).toHaveLength(1);
      expect(new Set(before.map(({ owner }) => owner.id)).size).toBe(2);
      for (const [at, { token, owner }] of before.entries()) {
        const move = changes[0].data.moves.find(
          ({ first, last }) => first <= token && token <= last,
        );
        const expected = owner.id === 'a' ? undefined : [owner.id, after[at].owner?.id];
        expect(move && [move.before, move.after]).toEqual(expected);
      }
    });
  });

  test('tell to read instances and tokens again when one has gone', async () => {
    await withPages(async (app, cluster) => {
      const events = await during(app, cluster, async () => {
        const payload = { ids: ['b<script>'], force: true };
        await app.inject({ method: 'POST', url: '/api/v1/forget', headers: { host }, payload });
      });
      expect(events.map(({ name }) => name)).toContain('topology');
    });
  });
});

test('the OpenAPI document describes every path', async () => {
  await withPages(async (app) => {
    const document = (await app.inject('/api/v1/openapi.json')).json();
    expect(document.openapi).toBe('3.1.1');
    expect(Object.keys(document.paths).map((path) => path.replace('/api/v1', ''))).toEqual([
      '/cluster',
      '/members',
      '/joined',
      '/instances',
      '/instances/{id}',
      '/tokens',
      '/owners',
      '/safe-to-restart',
      '/forget',
      '/tasks',
      '/tasks/forecast',
      '/product',
      '/journal',
      '/series',
      '/verdicts',
      '/events',
      '/store',
      '/store/{key}',
      '/kv',
      '/kv/{key}',
      '/kv-defaults/{key}',
      '/kv-deletions',
      '/kv-events',
      '/ephemeral',
      '/ephemeral/{key}',
      '/ephemeral-deletions',
      '/ephemeral-events',
      '/counters',
      '/counters/{key}',
      '/counter-backups',
    ]);
    const refs = JSON.stringify(document).matchAll(/"#\/components\/schemas\/([^"]*)"/g);
    for (const [, name = ''] of refs) expect(document.components.schemas).toHaveProperty(name);
  });
});
