import { expect, test } from 'vitest';
import { createMemberlistKv, jsonLww, memberlistKvDefaults } from '../../src/index.ts';
import { portOf } from '../../src/internal.ts';
import { PORT, TestCluster } from '../support/cluster.ts';

function world() {
  const cluster = new TestCluster();
  cluster.setSeeds('10.0.0.1');
  const start = (options = {}, host = cluster.nextIp()) => {
    const runtime = cluster.runtime.node(host);
    const transport = cluster.network.transport({ host, port: PORT });
    return cluster.settle(createMemberlistKv({ name: host, runtime, transport, ...options }));
  };
  /** The member counts of two stores, 30 s after a long partition between them. */
  const afterPartition = async (options) => {
    const stores = [await start(options), await start(options)];
    const counts = () => stores.map(({ memberlist }) => memberlist.memberCount);
    expect(counts()).toEqual([2, 2]);
    {
      using _cut = cluster.network.partition(['10.0.0.1'], ['10.0.0.2']);
      await cluster.runtime.runFor(600_000);
      expect(counts()).toEqual([1, 1]);
    }
    await cluster.runtime.runFor(30_000);
    return counts();
  };
  return { cluster, start, afterPartition };
}

test.for([
  ['an IP', { join: ['10.0.0.1'] }, 2],
  ['a host name', { join: ['seeds'] }, 2],
  ['a DNS prefix', { join: ['dns+seeds:7946'] }, 2],
  ['the defaults spread', { ...memberlistKvDefaults, join: ['seeds'] }, 2],
  ['no rejoin', { join: ['seeds'], rejoinMissingIntervalMs: 0 }, 1],
])('the members after a long partition, with %s', async ([_, options, count]) => {
  const { cluster, afterPartition } = world();
  expect(await afterPartition({ resolver: cluster.resolver, ...options })).toEqual([count, count]);
});

test('a store without codecs counts, and keeps the counters of a member that has left', async () => {
  const { cluster, start } = world();
  const [a, b] = [await start(), await start({ join: ['10.0.0.1'] })];
  await a.counter('visits').add(2);
  await cluster.settle(a.shutdown());
  const c = await start({ join: [b.identity.addr] });
  expect(await c.counter('visits').value()).toBe(2);
});

test.for(['at the start', 'later'])(
  'a codec with the id "counter", given %s, replaces ours',
  async (when) => {
    const { cluster, start } = world();
    const codec = jsonLww('counter');
    const a = await start({ codecs: [codec] });
    const empty = codec.decode(new TextEncoder().encode('{}'));
    await a.client(codec).cas('key', () => empty.set('n', 7, cluster.runtime.clock.unixMs()));
    const b = await start({ join: ['10.0.0.1'], codecs: when === 'later' ? [] : [codec] });
    await cluster.settle(portOf(b).addCodec(codec));
    expect((await b.client(codec).get('key')).get('n')).toBe(7);
  },
);

test.for([
  { join: ['seeds'] },
  { join: ['10.0.0.1,dns+seeds:7946'] },
  { join: 'seeds' },
  { join: ['dnssrv+seeds'], resolveHost: async () => [] },
])('%j needs a resolver', async (options) => {
  await expect(world().start(options)).rejects.toThrow(/seeds.*" needs the option resolver/);
});

test('a malformed seed is refused', async () => {
  await expect(world().start({ join: 'http://10.0.0.2' })).rejects.toThrow('it is a URL');
});

test('dns and resolveHost each replace the resolver, and all three together are refused', async () => {
  const { cluster, start } = world();
  const { resolver } = cluster;
  const resolveHost = async () => ['10.0.0.1'];
  const dns = { resolve: async () => ({ addresses: ['10.0.0.1'], failures: [], notFound: [] }) };
  const first = await start();
  await start({ join: ['unknown'], resolver, resolveHost });
  await start({ join: ['dns+unknown:7946'], resolver, dns });
  expect(first.memberlist.memberCount).toBe(3);
  await expect(start({ resolver, dns, resolveHost })).rejects.toThrow('resolver has no effect');
});

test.for([
  [{ minJoinBackoffMs: 120_000 }, /minimum join backoff/],
  [{ casMinBackoffMs: 20_000 }, /minimum CAS backoff/],
  [{ abortIfJoinFails: true, maxJoinRetries: 0 }, /retried forever/],
  [{ rejoinSeeds: ['127.0.0.1:1'], rejoinMissingIntervalMs: 0 }, /never used/],
])('the settings %j warn', async ([settings, warning]) => {
  const { cluster, start } = world();
  await start(settings);
  const warnings = cluster.log.lines.filter(({ level }) => level === 'warn');
  expect(warnings.map(({ message }) => message).join()).toMatch(warning);
});

test('await using leaves, and advances virtual time that stands still', async () => {
  const { cluster, start } = world();
  const stays = await start();
  const names = [];
  {
    await using a = await start({ join: ['10.0.0.1'] });
    await using b = await start({ join: ['10.0.0.1'] });
    names.push(a.name, b.name);
    await cluster.settle(Promise.all([a.ready(), b.ready()]));
    await a.values().set('last', 1);
  }
  await cluster.runtime.runFor(10);
  expect(names.map((name) => stays.memberlist.member(name).state)).toEqual(['left', 'left']);
  expect(await stays.values().get('last')).toBe(1);
});

test.for(['together', 'in settle()', 'in a partition', 'after a crash'])(
  'stores can be disposed %s',
  async (how) => {
    const { cluster, start } = world();
    const stores = [
      await start(),
      await start({ join: ['10.0.0.1'] }),
      await start({ join: ['10.0.0.1'] }),
    ];
    await cluster.runtime.runFor(30_000);
    const [stays, ...going] = stores;
    for (const kv of going) await kv.values().set(kv.name, 1);
    if (how === 'in a partition')
      cluster.network.partition(['10.0.0.1'], ['10.0.0.2'], ['10.0.0.3']);
    if (how === 'after a crash') for (const kv of going) kv.runtime.crash();
    const startedAt = cluster.runtime.now;
    const disposals = Promise.all(going.map((kv) => kv[Symbol.asyncDispose]()));
    await (how === 'in settle()' ? cluster.settle(disposals) : disposals);
    expect(cluster.runtime.now - startedAt).toBeLessThan(2000);
    expect(going.map((kv) => kv.state.type)).toEqual(['terminated', 'terminated']);
    await cluster.runtime.runFor(10);
    if (how === 'together' || how === 'in settle()') expect(stays.memberlist.memberCount).toBe(1);
  },
);
