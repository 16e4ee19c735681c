import { ringCodec } from '@ml/ring';
import { forgetInstance } from '@ml/ring/lifecycle';
import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { expect, test } from 'vitest';
import { storedRing } from '../../src/watch/rings.ts';
import { troubleOver } from '../../web/model/journal.ts';
import { verdictOf } from '../../web/model/verdict.ts';
import { SimCluster } from '../support/cluster.ts';
import { host, pagesOf } from '../support/pages.ts';
import { run } from '../support/run-verb.ts';

const MINUTE_MS = 60_000;

/** Servers on one machine, which start 35 s apart. By default, their members all have the machine's name. */
async function servers(
  ids: readonly string[],
  memberlist: object = { nodeName: 'vm', randomizeNodeName: true },
) {
  const cluster = new SimCluster();
  const start = async (id: string, clockSkewMs = 0) => {
    const server = cluster.add(id, { config: { memberlist }, clockSkewMs });
    await cluster.during(server.start());
    await cluster.runtime.runFor(35_000);
    return server;
  };
  const all = [];
  for (const id of ids) all.push(await start(id));
  const app = await pagesOf(all.at(-1), cluster).ready();
  const get = async (path: string) =>
    (await app.inject({ url: `/api/v1/${path}`, headers: { host } })).json();
  return {
    cluster,
    all,
    app,
    get,
    start,
    kill: (server) => cluster.network.kill(server.ip),
    stop: (server) => cluster.during(server.member.leave()),
    wait: (minutes: number) => cluster.runtime.runFor(minutes * MINUTE_MS),
    verdict: async () => verdictOf(await get('cluster')),
    trouble: async () => troubleOver((await get('journal')).entries),
  };
}

test('a crashed server stays missing beside later peers, until it is forgotten', async () => {
  const { cluster, all, app, get, kill, wait, verdict, trouble } = await servers([...'abcd']);
  kill(all[0]);
  await wait(10);
  const { issues, total } = await get('cluster');
  expect([total, issues]).toMatchObject([3, [{ kind: 'missing', ids: ['a'], crashed: true }]]);
  expect(await verdict()).toMatchObject({ word: 'Degraded', headline: 'a is missing' });
  expect(await run(app, 'ring show')).toEqual({
    code: 5,
    text: expect.stringContaining('a is missing. It has crashed'),
  });
  expect(await run(app, 'doctor cluster')).toEqual({
    code: 1,
    text: expect.stringContaining('a is missing'),
  });

  await cluster.during(run(app, 'ring forget a'));
  await wait(0.1);
  expect([(await verdict()).word, (await trouble()).at(-1).bad]).toEqual(['Healthy', 0]);
  expect((await run(app, 'ring show')).code).toBe(0);
});

test('a server that the ring has dropped is told as a crash, with its time', async () => {
  const { cluster, all, get, kill, wait } = await servers(['dev-3', 'dev-2', 'dev-1', 'dev-0']);
  const crashedAt = cluster.runtime.clock.unixMs();
  kill(all[0]);
  await wait(10);
  const [{ detail, since }] = (await get('cluster')).issues;
  expect(detail).toMatch(/^It has crashed/);
  expect(Math.abs(since - crashedAt)).toBeLessThan(16_000);
});

test("the journal's outage goes on when the ring drops a crashed server", async () => {
  const { all, get, kill, wait, trouble } = await servers([...'abcd'], {});
  kill(all[0]);
  await wait(10);
  expect((await trouble()).at(-1).bad).toBe(1);
  expect((await get('journal?id=a')).entries[0].kind).toBe('instanceDropped');
});

test.each([0.1, 5])(
  'a server that starts %d minutes after a crash replaces it',
  async (minutes) => {
    const { all, kill, start, wait, verdict, trouble } = await servers([...'abcd']);
    kill(all[0]);
    await wait(minutes);
    await start('e');
    await wait(5);
    expect([(await verdict()).word, (await trouble()).at(-1).bad]).toEqual(['Healthy', 0]);
  },
);

test('a rollout that kills the old pod after the new one has started ends healthy', async () => {
  const { all, kill, wait, verdict } = await servers([
    'web-5d8f7c9b4-x7k2p',
    'web-6c7b8d5f9-q9z4m',
    'web-6c7b8d5f9-b5n8w',
    'web-6c7b8d5f9-h2j6c',
  ]);
  kill(all[0]);
  await wait(5);
  expect((await verdict()).word).toBe('Healthy');
});

test.each([['s-3', 's-2', 's-1', 's-0'], [...'dcba']])(
  'the scale-down of %s ends healthy, and the gate opens unless its caller has been waiting',
  async (...ids) => {
    const { all, app, get, stop, wait, verdict } = await servers(ids);
    const gate = `safe-to-restart?target=${ids[1]}`;
    await wait(2);
    await stop(all[0]);
    await wait(1);
    expect((await verdict()).headline).toBe(`${ids[0]} is missing`);
    const { status, awaited } = await get(gate);
    expect(status).toBe(409);
    await wait(2.1);
    expect((await verdict()).word).toBe('Healthy');
    expect((await run(app, 'ring show')).text).toContain(`now: any one of ${ids.length - 1}`);
    expect(await get(gate)).toMatchObject({ ids: [ids[1]] });
    const again = `${gate}&awaited=${encodeURIComponent(JSON.stringify(awaited))}`;
    expect((await get(again)).status).toBe(409);
  },
);

test('the gate keeps a majority for the third of three servers, which may be slow to return', async () => {
  const { cluster, all, app, get, stop, wait, verdict } = await servers([...'cba']);
  await wait(2);
  await stop(all[0]);
  await wait(3.1);
  expect((await verdict()).word).toBe('Healthy');
  expect(await get('safe-to-restart?target=b')).toMatchObject({
    status: 409,
    detail: expect.stringContaining("majority of a key's replicas"),
  });
  expect((await run(app, 'ring show')).text).toContain('run ml-server ring forget');
  await cluster.during(run(app, 'ring forget c'));
  await wait(0.1);
  expect(await get('safe-to-restart?target=b')).toMatchObject({ ids: ['b'] });
});

test('two of three servers are healthy once the third is forgotten', async () => {
  const { cluster, all, app, kill, wait, verdict } = await servers([...'abc']);
  kill(all[0]);
  await wait(5);
  await cluster.during(run(app, 'ring forget a'));
  await wait(0.1);
  expect(await verdict()).toMatchObject({ tone: 'ok', headline: 'All 2 instances are healthy' });
});

test('servers that restart long after a crash agree with their peers, until it is forgotten', async () => {
  const { cluster, all, kill, start, stop, wait } = await servers([...'abcd']);
  const crashedAt = cluster.runtime.clock.unixMs();
  const viewOf = async (node) =>
    JSON.parse((await run(pagesOf(node, cluster), 'ring show --json')).text).cluster;
  const restart = async (at: number) => {
    await stop(all[at]);
    all[at] = await start(all[at].config.ring.instanceId);
  };
  kill(all[0]);
  // The last one to restart sees only servers that have registered after the crash.
  for (const at of [1, 2, 3]) {
    await wait(10);
    await restart(at);
    for (const node of all.slice(1)) {
      const { issues, safeToRestart } = await viewOf(node);
      expect([issues, safeToRestart.instances]).toMatchObject([[{ ids: ['a'], crashed: true }], 0]);
      expect(Math.abs(issues[0].since - crashedAt)).toBeLessThan(16_000);
    }
  }
  await cluster.during(run(await pagesOf(all[1], cluster).ready(), 'ring forget a'));
  await wait(10);
  await restart(2);
  for (const node of all.slice(1)) expect((await viewOf(node)).issues).toEqual([]);
});

test.each(['a', 'e'])('a server named %s ends a crash whose tombstone was renewed', async (id) => {
  const { all, kill, start, wait, verdict } = await servers([...'abcd']);
  kill(all[0]);
  await wait(20);
  await start(id);
  expect((await verdict()).word).toBe('Healthy');
  await wait(10);
  expect((await verdict()).word).toBe('Healthy');
});

test('renewed tombstones remove no instance when a long partition heals', async () => {
  const { cluster, all, get, wait } = await servers([...'abcd']);
  const ips = all.map(({ ip }) => ip);
  const cut = cluster.network.partition(ips.slice(0, 2), ips.slice(2));
  await wait(20);
  cut[Symbol.dispose]();
  for (let seconds = 0; seconds < 180; seconds++) {
    await cluster.runtime.runFor(1000);
    expect(all.map(({ desc, config }) => desc.has(config.ring.instanceId))).not.toContain(false);
  }
  expect(await get('cluster')).toMatchObject({ healthy: 4, issues: [] });
});

test('a server whose clock is ahead dates no tombstone into the future', async () => {
  const { cluster, all, kill, start, wait } = await servers(['s-0', 's-1', 's-2']);
  kill(all[0]);
  await wait(4);
  await start('s-3', 4 * MINUTE_MS);
  await wait(6);
  const tombstone = storedRing(all[1].kv, all[1].watch.ring().key).get('s-0');
  expect(tombstone.heartbeatUnixS).toBeLessThan(cluster.runtime.clock.unixMs() / 1000);
});

test.each([
  ['a member', { config: { ring: { key: 'go', joinForeign: true } } }],
  [
    'the console',
    {
      config: { ring: { key: 'go', mode: 'observer' } },
      knowledge: { explicit: new Set(), showsWorkers: true },
    },
  ],
])("%s renews no tombstone that another program's ring has written", async (_, options) => {
  await using cluster = new SimCluster();
  const [program, ours] = [
    cluster.add('program', { config: { ring: { key: 'other' } } }),
    cluster.add('ours', options),
  ];
  await cluster.start();
  const key = 'collectors/go';
  const write = (change) => cluster.during(program.kv.client(ringCodec).cas(key, change));
  const beat = (id: string) =>
    write((desc = RingDesc.empty) => {
      const heartbeatUnixS = Math.floor(cluster.runtime.clock.unixMs() / 1000);
      return desc.set(InstanceDesc.of({ id, addr: `${id}:9095`, heartbeatUnixS }));
    });
  const pass = async (minutes: number) => {
    for (let step = 0; step < 4 * minutes; step++) {
      await beat('go-1');
      await cluster.runtime.runFor(15_000);
    }
  };
  await beat('go-0');
  await pass(3);
  await write((desc) => RingDesc.of(desc.instances.filter(({ id }) => id !== 'go-0')));
  await pass(7);
  const { missing } = ours.watch.rings.find((ring) => ring.key === key).departures;
  expect(missing).toMatchObject([{ id: 'go-0', crashedUnixMs: expect.any(Number) }]);
  expect(storedRing(program.kv, key).has('go-0')).toBe(false);
});

test('the journal names a member by its instance, and counts it once', async () => {
  const { all, get, kill, wait, trouble } = await servers([...'abc']);
  kill(all[0]);
  await wait(1.5);
  const { entries } = await get('journal?id=a');
  expect(entries.map(({ id, kind }) => `${id} ${kind}`)).toContain('a died');
  expect(JSON.stringify([entries, (await get('cluster')).issues[0].accuser])).not.toContain('vm-');
  expect(Math.max(...(await trouble()).map(({ bad }) => bad))).toBe(1);
});

test('a crashed server is replaced at once, also after an earlier scale-down', async () => {
  const { all, kill, start, stop, wait, verdict } = await servers([...'abcd']);
  await wait(2);
  await stop(all[1]);
  await wait(4);
  kill(all[0]);
  await wait(0.1);
  await start('e');
  await wait(5);
  expect((await verdict()).word).toBe('Healthy');
});

test('a crashed server stays replaced if its successor is rolled out before the ring drops it', async () => {
  const { all, kill, start, stop, wait, verdict } = await servers([...'abcd']);
  kill(all[0]);
  await wait(0.1);
  await stop(await start('e'));
  await start('f');
  await wait(5);
  expect((await verdict()).word).toBe('Healthy');
});

test.each(['before', 'after'])(
  'a peer that started just before a leave does not hide a crash %s that leave',
  async (order) => {
    const { all, kill, start, stop, wait, verdict } = await servers([...'abcd']);
    if (order === 'before') kill(all[1]);
    await stop(all[0]);
    if (order === 'after') kill(all[1]);
    await wait(0.1);
    await start('e');
    await wait(5);
    expect((await verdict()).headline).toBe('b is missing');
  },
);

test('a rollout with a surge does not hide a crash, and the journal says so', async () => {
  const { all, get, kill, start, stop, wait, verdict, trouble } = await servers([...'abcd']);
  kill(all[0]);
  await wait(5);
  await start('e');
  await stop(all[1]);
  await wait(5);
  expect([(await verdict()).headline, (await trouble()).at(-1).bad]).toEqual(['a is missing', 1]);
  expect((await get('journal?id=a')).entries[0].text).toMatch(/^a is missing again/);
});

test('a node that starts after the ring has dropped a crashed server knows of the crash', async () => {
  const { cluster, all, kill, stop, wait } = await servers([...'abcde']);
  const crashedAt = cluster.runtime.clock.unixMs();
  kill(all[0]);
  await wait(4);
  await stop(all[1]);
  const late = [
    cluster.add('b', { config: { memberlist: { joinMembers: [`${all[2].ip}:7946`] } } }),
    cluster.add('observer', { config: { ring: { mode: 'observer' } } }),
  ];
  await cluster.during(late[1].start());
  await cluster.during(late[0].start());
  await wait(10);
  for (const node of late) {
    const { issues } = JSON.parse(
      (await run(pagesOf(node, cluster), 'ring show --json')).text,
    ).cluster;
    expect(issues).toMatchObject([{ kind: 'missing', ids: ['a'], crashed: true }]);
    expect(Math.abs(issues[0].since - crashedAt)).toBeLessThan(16_000);
  }
});

test('a restart under a new name does not hide a crash', async () => {
  const { all, kill, start, stop, wait, verdict } = await servers([...'abcd']);
  await wait(2);
  kill(all[0]);
  await wait(0.1);
  await stop(all[1]);
  await start('e');
  await wait(5);
  expect((await verdict()).headline).toBe('a is missing');
});

test('a crashed server that a program forgets is not missing', async () => {
  const { cluster, all, kill, wait, verdict } = await servers([...'abcd']);
  kill(all[0]);
  await wait(1);
  await cluster.during(forgetInstance(all[1].kv.client(ringCodec), 'collectors/ml-ring', 'a'));
  await wait(5);
  expect((await verdict()).word).toBe('Healthy');
});

test('a machine that is named after its IP is replaced under another name', async () => {
  const { all, kill, start, wait, verdict } = await servers(
    [17, 4, 230, 96].map((host) => `ip-10-0-1-${host}`),
  );
  kill(all[0]);
  await wait(1);
  await start('ip-10-0-2-51');
  await wait(5);
  expect((await verdict()).word).toBe('Healthy');
});
