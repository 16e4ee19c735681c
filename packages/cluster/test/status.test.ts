import { StaticResolver } from '@ml/dns-discovery/testing';
import { sleep } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import { type ClusterObserver, observeCluster } from '../src/health/observer.ts';
import { parseReport } from '../src/health/report.ts';
import { type Process, World } from './support/world.ts';

const codes = ({ cluster }: Process) => cluster.status().reasons.map(({ code }) => code);

describe('the status', () => {
  test('of a formed cluster is ready and healthy', async () => {
    const [a] = await new World().start(['a', 'b', 'c']);
    expect(a.cluster.status()).toEqual({ ready: true, healthy: true, members: 3, reasons: [] });
  });

  test('of a member that finds nobody names the seeds and the error', async () => {
    const [a] = await new World().start(['a'], { join: ['10.9.9.9:7946'] });
    expect(a.cluster.status()).toMatchObject({ ready: false, healthy: false });
    expect(a.cluster.status().reasons[0]).toEqual({
      code: 'joining',
      message: expect.stringMatching(/at 10\.9\.9\.9:7946;.* last error: \w+/),
    });
  });

  test('stays ready when a peer joins just after the member has found itself alone', async () => {
    const world = new World();
    const { runtime, network } = world;
    const host = '127.0.0.1';
    const start = (port, options) =>
      world.startOne(`p${port}`, { transport: network.transport({ host, port }), ...options });
    // Each DNS lookup is slower than the last, so the member finds itself alone between two of its 100 ms polls.
    let lookups = 1;
    const resolver = { lookupAddresses: () => sleep(runtime, 30 * ++lookups).then(() => [host]) };
    const { cluster } = await runtime.settle(start(7946, { join: ['dns+shop:7946'], resolver }));
    await runtime.runUntil(() => cluster.status().ready, { limitMs: 1000 });
    const second = start(7947, { join: [host] });
    const endsAt = runtime.now + 1000;
    await runtime.runUntil(() => !cluster.status().ready || runtime.now >= endsAt, {
      limitMs: 2000,
    });
    expect(cluster.status().reasons).toEqual([]);
    expect(cluster.members).toContainEqual((await second).cluster.self);
  });

  test('stays ready if its first peer then tells it of a member that hangs', async () => {
    const world = new World();
    const { runtime } = world;
    const [peer, hung] = await world.start(['peer', 'hung']);
    let lookups = 1;
    const resolver = {
      lookupAddresses: () => sleep(runtime, Math.min(90, 30 * ++lookups)).then(() => ['10.0.0.3']),
    };
    const starting = world.startOne('lone', { join: ['dns+shop:7946'], resolver });
    const { cluster } = await runtime.settle(starting);
    await runtime.runFor(11_000);
    hung.freeze();
    await runtime.runUntil(() => cluster.kv.waitingFor === undefined, { limitMs: 10_000 });
    expect(cluster.status().ready).toBe(true);
    void peer.cluster.kv.memberlist.join([cluster.address]);
    await runtime.runFor(150);
    expect(cluster.status()).toMatchObject({ ready: true, members: 2 });
  });

  test('stays ready but is unhealthy while a link is broken', async () => {
    const world = new World();
    const [a, b, c] = await world.start(['a', 'b', 'c']);
    const fault = world.network.partition([a.host], [b.host]);
    await world.runtime.runFor(20_000);
    expect(a.cluster.status()).toMatchObject({ ready: true, healthy: false });
    expect(a.cluster.status().reasons).toContainEqual({
      code: 'broken-link',
      message: `no direct connection to ${b.cluster.self.id}; messages are relayed by ${c.cluster.self.id}`,
    });
    fault[Symbol.dispose]();
    await world.runtime.runFor(60_000);
    expect(codes(a)).toEqual([]);
  });

  test('stays ready but says why jobs cannot run on the minority side of a partition', async () => {
    const world = new World();
    const [a, b, c] = await world.start(['a', 'b', 'c']);
    for (const { cluster } of [a, b, c]) cluster.once();
    await world.runtime.runFor(10_000);
    world.network.partition([a.host], [b.host, c.host]);
    await world.runtime.runFor(20_000);
    expect([a.cluster.status().ready, codes(a), codes(b)]).toEqual([true, ['jobs'], []]);
  });

  test('is not ready once the member is closed', async () => {
    const world = new World();
    const [a] = await world.start(['a', 'b']);
    await world.runtime.settle(a.cluster.close());
    expect([a.cluster.status().ready, codes(a)]).toEqual([false, ['stopping']]);
  });
});

describe('an observer', () => {
  function observer({ runtime, network }: World, join: string, label = 'shop'): ClusterObserver {
    const transport = network.transport({ host: '10.5.0.1', port: 7946 });
    const resolver = new StaticResolver({ random: runtime.random });
    return observeCluster({ runtime, transport, resolver, join: [join], label });
  }
  const shop = { gossip: { label: 'shop' } };

  test('finds all members through one, and leaves no trace', async () => {
    const world = new World();
    const all = await world.start(['a', 'b', 'c'], { ...shop, meta: { http: 3000 } });
    await world.runtime.settle(all[0].cluster.map('flags').set('dark', true));
    await world.runtime.runFor(1000);
    const logged = () =>
      all.flatMap(({ log }) => log.lines.filter(({ level }) => level !== 'debug'));
    const before = logged();

    const { reports, failures } = await world.runtime.settle(observer(world, '10.0.0.2').survey());
    expect(failures).toEqual([]);
    expect(reports.map(({ id }) => id)).toEqual(all.map(({ cluster }) => cluster.self.id));
    expect(reports[2]).toMatchObject({
      status: { healthy: true, members: 3 },
      members: expect.arrayContaining([
        {
          id: reports[0]?.id,
          name: 'a',
          address: '10.0.0.1:7946',
          state: 'alive',
          meta: { http: 3000 },
        },
      ]),
      maps: [{ name: 'flags', items: 1 }],
    });
    await world.runtime.runFor(60_000);
    expect(logged()).toEqual(before);
    expect(all.map(({ cluster }) => cluster.members.length)).toEqual([3, 3, 3]);
  });

  test('sees the last run of each job', async () => {
    const world = new World();
    const all = await world.start(['a', 'b', 'c'], shop);
    const voters = all.map(({ cluster }) => cluster.once());
    let dueUnixMs = 0;
    for (let run = 0; run < 2; run += 1) {
      await world.runtime.runFor(10_000);
      dueUnixMs = all[0].cluster.kv.runtime.clock.unixMs();
      const due = new Date(dueUnixMs);
      await world.runtime.settle(
        Promise.all(voters.map((once) => once.run('backup', due, () => {}))),
      );
    }
    await world.runtime.runFor(2000);
    const { reports } = await world.runtime.settle(observer(world, '10.0.0.1').survey());
    expect(reports[0]?.jobs).toMatchObject([{ job: 'backup', outcome: 'succeeded', dueUnixMs }]);
  });

  test('waits for members that are all busy', async () => {
    const world = new World();
    const [a] = await world.start(['a'], shop);
    const frozen = a.freeze();
    world.runtime.timers.after(8000, () => frozen[Symbol.dispose]());
    const { reports } = await world.runtime.settle(observer(world, '10.0.0.1').survey());
    expect(reports[0]?.status.reasons.map(({ code }) => code)).toContain('busy');
  });

  test('sees broken links and both sides of a partition, and forgets a member that left', async () => {
    const world = new World();
    const [a, b, c, d] = await world.start(['a', 'b', 'c', 'd'], shop);
    const watching = observer(world, a.cluster.address);
    await world.runtime.settle(watching.survey());
    await world.runtime.settle(d.cluster.shutdown());
    world.network.partition([a.host], [b.host]);
    await world.runtime.runFor(20_000);
    const linked = await world.runtime.settle(watching.survey());
    expect(linked.failures).toEqual([]);
    expect(linked.reports[0]?.brokenLinks).toEqual([
      { member: b.cluster.self.id, via: c.cluster.self.id },
    ]);

    world.network.partition([a.host], [c.host]);
    await world.runtime.runFor(20_000);
    const { reports } = await world.runtime.settle(watching.survey());
    expect(reports.map(({ members }) => members.length)).toEqual([1, 2, 2]);
  });

  test.each([
    ['10.0.0.1:7946', 'mail', /check that the label and the secret/],
    ['10.9.9.9:7946', 'shop', /did not answer within 3000 ms|nobody listens/],
    ['dns+nowhere.test:7946', 'shop', /no address/],
  ])('of %s with the label %s says why it gets no report', async (address, label, error) => {
    const world = new World();
    await world.start(['a'], shop);
    expect(await world.runtime.settle(observer(world, address, label).survey())).toEqual({
      reports: [],
      failures: [{ address, error: expect.stringMatching(error) }],
    });
  });

  test.each([null, {}, { id: 'a', status: { members: 'many' } }])(
    'refuses the report %j',
    (value) => {
      expect(() => parseReport(value)).toThrow('the report is damaged');
    },
  );
});
