import { describe, expect, test } from 'vitest';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import { clusterSchema } from '../../src/contract/schema/cluster.ts';
import type { JournalView } from '../../src/contract/schema/history.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import { instancesSchema, membersSchema } from '../../src/contract/schema/instances.ts';
import { SimCluster } from '../support/cluster.ts';
import { pagesOf } from '../support/pages.ts';

/** Six instances in three zones, three replicas of each key, of which a majority is needed. */
async function withZones(
  use: (ask: <T>(path: string) => Promise<T>, cluster: SimCluster) => Promise<void>,
): Promise<void> {
  await using cluster = new SimCluster();
  for (const name of ['a-0', 'a-1', 'b-0', 'b-1', 'c-0', 'c-1']) {
    const ring = {
      instanceAvailabilityZone: `zone-${name[0]}`,
      zoneAwarenessEnabled: true,
      lifecycler: 'classic',
      heartbeatTimeoutMs: 60_000,
    } as const;
    cluster.add(name, { config: { ring, memberlist: { randomizeNodeName: name === 'b-1' } } });
  }
  const [first] = await cluster.start(30_000);
  if (first === undefined) return expect.unreachable();
  const app = pagesOf(first, cluster);
  await use(async (path) => {
    const answer = await app.inject(`/api/v1${path}`);
    expect(answer.statusCode).toBe(200);
    return answer.json();
  }, cluster);
}

describe('the verdict', () => {
  test('says that all keys work and any one zone may go down while all is well', async () => {
    await withZones(async (ask) => {
      const view = await ask<ClusterView>('/cluster');
      expect(clusterSchema.parse(view)).toEqual(view);
      expect(view).toMatchObject({
        self: 'a-0',
        instance: 'a-0',
        ring: { name: 'ml', rf: 3, needed: 2, zones: ['zone-a', 'zone-b', 'zone-c'] },
        rings: [{ name: 'ml', key: 'collectors/ml-ring', total: 6, healthy: 6 }],
        total: 6,
        healthy: 6,
        keys: [0, 0, 1],
        safeToRestart: {
          zones: ['zone-a', 'zone-b', 'zone-c'],
          instances: 6,
          otherwiseLost: 0,
        },
        issues: [],
      });
    });
  });

  test('counts keys: with one instance dead all still work, but only its zone may go down', async () => {
    await withZones(async (ask, { network, members, runtime }) => {
      network.kill(members[3]?.ip ?? '');
      // Gossip declares it dead after 26 to 43 s, depending on the order of the probes.
      await runtime.runFor(45_000);
      const view = await ask<ClusterView>('/cluster');
      expect([view.total, view.healthy]).toEqual([6, 5]);
      const [lost, atQuorum, full] = view.keys;
      expect(lost).toBe(0);
      const dead = (await ask<InstanceView[]>('/instances')).find(({ id }) => id === 'b-1');
      expect(dead).toMatchObject({ healthy: false, gossip: { state: 'dead' } });
      expect(dead?.holds).toBeCloseTo(atQuorum, 6);
      expect(atQuorum + full).toBeCloseTo(1, 6);
      expect(view.safeToRestart.zones).toEqual(['zone-b']);
      expect(view.safeToRestart.otherwiseLost).toBeCloseTo(atQuorum, 6);
      expect(view.issues).toMatchObject([{ kind: 'gone', ids: ['b-1'], zone: 'zone-b' }]);
      expect(view.issues[0]?.accuser).toBeDefined();
    });
  });

  test('names an instance as soon as it is suspected, and lets only its zone restart', async () => {
    await withZones(async (ask, { network, members, runtime }) => {
      network.kill(members[3]?.ip ?? '');
      const suspected = async (): Promise<ClusterView> => {
        await runtime.runFor(1000);
        const view = await ask<ClusterView>('/cluster');
        return view.issues.length > 0 ? view : await suspected();
      };
      const view = await suspected();
      expect(view.issues).toMatchObject([{ kind: 'suspected', ids: ['b-1'] }]);
      expect(view.healthy).toBe(6);
      expect(view.safeToRestart.instances).toBeLessThan(6);
      expect(view.safeToRestart.zones).toEqual(['zone-b']);
    });
  });

  test('names nobody as the accuser of instances that different members suspected', async () => {
    await withZones(async (ask, { network, members, runtime }) => {
      for (const at of [2, 3]) {
        network.kill(members[at]?.ip ?? '');
        await runtime.runFor(25_000);
      }
      await runtime.runFor(60_000);
      const { entries } = await ask<JournalView>('/journal');
      const accusers = entries.flatMap(({ kind, by }) => (kind === 'suspected' ? [by] : []));
      // The set-up needs this, and the probe order decides it. If that order changes, vary the time between the crashes.
      expect(new Set(accusers).size).toBe(2);
      const { issues } = await ask<ClusterView>('/cluster');
      expect(issues).toMatchObject([{ ids: ['b-0', 'b-1'], confirmedBy: [] }]);
      expect(issues[0]?.accuser).toBeUndefined();
    });
  });

  test('tells the share of keys that cannot be written when two zones have trouble', async () => {
    await withZones(async (ask, { network, members, runtime }) => {
      for (const at of [1, 3]) network.kill(members[at]?.ip ?? '');
      await runtime.runFor(120_000);
      const view = await ask<ClusterView>('/cluster');
      const instances = await ask<InstanceView[]>('/instances');
      const held = instances.filter(({ id }) => ['a-1', 'b-1'].includes(id));
      expect(view.keys[0]).toBeGreaterThan(0);
      expect(view.keys[0]).toBeLessThan(Math.min(...held.map(({ holds }) => holds)));
      expect(view.issues.map(({ ids }) => ids).sort()).toEqual([['a-1'], ['b-1']]);
    });
  });

  test('names the instance whose settings differ from those of the others', async () => {
    await using cluster = new SimCluster();
    const first = cluster.add('a');
    cluster.add('b');
    cluster.add('c', { config: { ring: { heartbeatTimeoutMs: 120_000 } } });
    await cluster.start();
    const view: ClusterView = (await pagesOf(first, cluster).inject('/api/v1/cluster')).json();
    const detail = '-ring.heartbeat-timeout is 120s at c instead of 20s.';
    expect(view).toMatchObject({ healthy: 3, issues: [{ kind: 'drift', ids: ['c'], detail }] });
  });

  test('names the addresses that did not answer when this node is alone', async () => {
    await using cluster = new SimCluster();
    const alone = cluster.add('a', { listed: false });
    cluster.list('10.0.0.9');
    const starting = alone.start();
    await cluster.runtime.runFor(30_000);
    await starting;
    const view: ClusterView = (await pagesOf(alone, cluster).inject('/api/v1/cluster')).json();
    expect(view.issues).toMatchObject([
      {
        kind: 'alone',
        tried: [{ address: '10.0.0.9:7946', error: expect.stringMatching(/^10\.0\.0\.9:7946 /) }],
      },
    ]);
  });

  test('tells on both sides when a node advertises an address that nobody can reach', async () => {
    await using cluster = new SimCluster();
    const first = cluster.add('a');
    cluster.add('b');
    cluster.add('c');
    const lost = cluster.add('d', { advertised: '10.99.99.99' });
    // It leaves the ring within 10 s, and the others report it only until then.
    await cluster.start(1000);
    const issues = async (pages): Promise<ClusterView['issues']> =>
      (await pages.inject('/api/v1/cluster')).json().issues;
    const ofFirst = pagesOf(first, cluster);
    const details = new Set<string>();
    for (let second = 0; second < 300; second++) {
      await cluster.runtime.runFor(1000);
      for (const { ids, detail } of await issues(ofFirst)) if (ids[0] === 'd') details.add(detail);
    }
    expect([...details].join()).toMatch(/does not answer gossip at 10\.99\.99\.99:7946/);
    expect((await issues(pagesOf(lost, cluster)))[0]).toMatchObject({
      kind: 'unreachable',
      detail: expect.stringContaining('No other member can reach this node at 10.99.99.99:7946'),
    });
  });
});

describe('an instance', () => {
  test('is told as the ring and as gossip see it, in the order of ids', async () => {
    await withZones(async (ask) => {
      const instances = await ask<InstanceView[]>('/instances');
      expect(instancesSchema.parse(instances)).toEqual(instances);
      expect(instances.map(({ id }) => id)).toEqual(['a-0', 'a-1', 'b-0', 'b-1', 'c-0', 'c-1']);
      expect(instances[1]).toMatchObject({
        zone: 'zone-a',
        addr: '10.0.0.2:4040',
        tokens: 128,
        healthy: true,
        ring: { state: 'ACTIVE', healthy: true, readOnly: false },
        gossip: { name: 'a-1', state: 'alive', addr: '10.0.0.2:7946', rttMs: expect.any(Number) },
        lostIfDown: 0,
      });
      const held = instances.reduce((sum, { holds }) => sum + holds, 0);
      expect(held).toBeCloseTo(3, 6);
    });
  });

  test('belongs to the member of its name, also if that has a random suffix', async () => {
    await withZones(async (ask) => {
      const instances = await ask<InstanceView[]>('/instances');
      expect(instances[3]?.gossip?.name).toMatch(/^b-1-[0-9a-f]{8}$/);
    });
  });

  test('has its heartbeats, or a problem with the way to the journal', async () => {
    await withZones(async (ask, cluster) => {
      const { heartbeats } = await ask<{ heartbeats: number[] }>('/instances/c-1');
      expect(heartbeats.length).toBeGreaterThan(1);
      const [first] = cluster.members;
      if (first === undefined) return expect.unreachable();
      const answer = await pagesOf(first, cluster).inject('/api/v1/instances/c-7');
      expect(answer.headers['content-type']).toBe('application/problem+json');
      expect([answer.statusCode, answer.json()]).toEqual([
        404,
        {
          type: 'about:blank',
          title: 'Not in the ring',
          status: 404,
          detail: 'The ring ml has no instance "c-7".',
          next: 'See /api/v1/journal?id=c-7 for what happened to it.',
        },
      ]);
    });
  });
});

describe('an earlier moment', () => {
  test('shows the ring as it was before an instance died and was forgotten', async () => {
    await withZones(async (ask, cluster) => {
      const { runtime, network, members } = cluster;
      const before = runtime.clock.unixMs();
      await runtime.runFor(5000);
      network.kill(members[5]?.ip ?? '');
      await runtime.runFor(120_000);
      const dead = runtime.clock.unixMs();
      await runtime.runFor(5000);
      const [first] = members;
      if (first === undefined) return expect.unreachable();
      const payload = { ids: ['c-1'] };
      const answer = await pagesOf(first, cluster).inject({
        method: 'POST',
        url: '/api/v1/forget',
        payload,
        headers: { host: 'localhost' },
      });
      expect(answer.json()).toEqual({ ring: 'ml', ids: ['c-1'] });
      await runtime.runFor(5000);
      const at = async (query: string) => {
        const { now, total, healthy, issues } = await ask<ClusterView>(`/cluster${query}`);
        return { now, total, healthy, issues: issues.map(({ kind }) => kind) };
      };
      const now = runtime.clock.unixMs();
      expect(await at('')).toEqual({ now, total: 5, healthy: 5, issues: [] });
      expect(await at(`?at=${dead}`)).toEqual({
        now: dead,
        total: 6,
        healthy: 5,
        issues: ['gone'],
      });
      expect(await at(`?at=${before}`)).toEqual({ now: before, total: 6, healthy: 6, issues: [] });
      const then = await ask<InstanceView[]>(`/instances?at=${dead}`);
      expect(then[5]).toMatchObject({ id: 'c-1', tokens: 128, healthy: false });
    });
  });

  test('is refused if this node did not run then', async () => {
    await withZones(async (_ask, cluster) => {
      const [first] = cluster.members;
      if (first === undefined) return expect.unreachable();
      const answer = await pagesOf(first, cluster).inject('/api/v1/cluster?at=1000');
      expect([answer.statusCode, answer.json().title]).toEqual([404, 'Too long ago']);
    });
  });
});

test('the members are told as gossip sees them, also those in no ring', async () => {
  await using cluster = new SimCluster();
  const first = cluster.add('a');
  cluster.add('watcher', { config: { ring: { mode: 'observer' } } });
  await cluster.start();
  await cluster.runtime.runFor(5000);
  const members = (await pagesOf(first, cluster).inject('/api/v1/members')).json();
  expect(membersSchema.parse(members)).toEqual(members);
  expect(members).toMatchObject([
    { name: 'a', state: 'alive', addr: '10.0.0.1:7946' },
    { name: 'watcher', state: 'alive', addr: '10.0.0.2:7946', rttMs: expect.any(Number) },
  ]);
});
