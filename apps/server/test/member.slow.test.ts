import { ConfigError } from '@ml/config';
import { portOf } from '@ml/kv/internal';
import { MlError } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import { SimCluster } from './support/cluster.ts';

describe('three members with one DNS name', () => {
  test('form one cluster and one ring, and each has tokens', async () => {
    await using cluster = new SimCluster();
    for (const name of ['a', 'b', 'c']) cluster.add(name);
    const nodes = await cluster.start();
    for (const node of nodes) {
      expect(
        portOf(node.kv)
          .status()
          .members.map(({ name }) => name),
      ).toEqual(['a', 'b', 'c']);
      expect(node.desc.instances.map(({ id, state }) => [id, state])).toEqual([
        ['a', 'ACTIVE'],
        ['b', 'ACTIVE'],
        ['c', 'ACTIVE'],
      ]);
      expect(node.desc.get('a')?.tokens.size).toBe(128);
    }
  });

  test('become ready', async () => {
    await using cluster = new SimCluster();
    for (const name of ['a', 'b', 'c']) cluster.add(name);
    const nodes = await cluster.start();
    await cluster.runtime.runFor(15_000);
    expect(await Promise.all(cluster.members.map((member) => member.readiness()))).toEqual([
      'ready',
      'ready',
      'ready',
    ]);
    expect(nodes[0]?.member.services()).toEqual([
      { name: 'memberlist_kv', state: 'Running' },
      { name: 'ring', state: 'Running' },
      { name: 'lifecycler', state: 'Running' },
    ]);
  });

  test('register the address of their pages in the ring', async () => {
    await using cluster = new SimCluster();
    cluster.add('a', { config: { ring: { instanceAddr: '192.0.2.7', instancePort: 99 } } });
    cluster.add('b');
    const [first] = await cluster.start();
    expect(first?.desc.get('a')?.addr).toBe('192.0.2.7:99');
    expect(first?.desc.get('b')?.addr).toBe('10.0.0.2:4040');
  });

  test('see a member leave the ring and the cluster', async () => {
    await using cluster = new SimCluster();
    for (const name of ['a', 'b', 'c']) cluster.add(name);
    const [a, b] = await cluster.start();
    expect(b).toBeDefined();
    if (b !== undefined) await cluster.during(b.member.leave());
    await cluster.runtime.runFor(2000);
    expect(a?.desc.has('b')).toBe(false);
    expect(
      portOf(a?.kv)
        .status()
        .members.map(({ name }) => name),
    ).toEqual(['a', 'c']);
    expect(await cluster.members[1]?.readiness()).toMatch(/^stopping: /);
  });

  test('join again after a long partition, when they have forgotten each other', async () => {
    await using cluster = new SimCluster();
    for (const name of ['a', 'b', 'c']) cluster.add(name);
    const nodes = await cluster.start();
    const cut = cluster.network.partition(['10.0.0.1'], ['10.0.0.2', '10.0.0.3']);
    await cluster.runtime.runFor(180_000);
    expect(portOf(nodes[0]?.kv).status().members).toHaveLength(1);
    expect(cluster.members[0]?.metrics.value('ml_cluster_isolated')).toBe(1);
    cut[Symbol.dispose]();
    await cluster.runtime.runFor(150_000);
    for (const node of nodes) expect(portOf(node.kv).status().members).toHaveLength(3);
    expect(cluster.members[0]?.metrics.value('ml_cluster_isolated')).toBe(0);
  });
});

describe('an observer', () => {
  test('sees the ring without being in it', async () => {
    await using cluster = new SimCluster();
    cluster.add('a');
    cluster.add('watcher', { config: { ring: { mode: 'observer' } } });
    const [, watcher] = await cluster.start();
    expect(watcher?.member.ring?.lifecycler).toBeUndefined();
    expect(watcher?.desc.instances.map(({ id }) => id)).toEqual(['a']);
    expect(await cluster.members[1]?.readiness()).toBe('ready');
  });

  test('is not ready while the ring is empty', async () => {
    await using cluster = new SimCluster();
    const config = { ring: { mode: 'observer' as const }, memberlist: { joinMembers: [] } };
    const lone = cluster.add('watcher', { config });
    await cluster.start();
    expect(await lone.readiness()).toBe('ring: the ring "ml" is empty');
  });

  test('follows the first ring of -ring.observe as its own', async () => {
    await using cluster = new SimCluster();
    cluster.add('a', { config: { ring: { key: 'ring' } } });
    const lone = cluster.add('watcher', {
      config: { ring: { mode: 'observer', observe: ['collectors/ring', 'collectors/ml-ring'] } },
    });
    const [, watcher] = await cluster.start();
    expect(watcher?.member.ring?.ring).toMatchObject({ name: 'ingester', key: 'collectors/ring' });
    expect(watcher?.desc.instances.map(({ id }) => id)).toEqual(['a']);
    expect(await lone.readiness()).toBe('ready');
  });

  test('has metrics of the other rings in -ring.observe', async () => {
    await using cluster = new SimCluster();
    cluster.add('a');
    cluster.add('b', { config: { ring: { key: 'other', observe: ['collectors/ml-ring'] } } });
    const [, b] = await cluster.start();
    const labels = { name: 'ml-ring', state: 'ACTIVE' };
    expect(b?.metrics.value('pyroscope_ring_members', labels)).toBe(1);
  });
});

describe('a basic lifecycler', () => {
  test('makes a member ACTIVE and ready at once', async () => {
    await using cluster = new SimCluster();
    const lone = cluster.add('a', {
      config: {
        ring: { lifecycler: 'basic', numTokens: 4 },
        memberlist: { joinMembers: [] },
      },
    });
    const [node] = await cluster.start();
    expect(node?.member.ring?.lifecycler?.entry.state).toBe('ACTIVE');
    expect(node?.member.ring?.lifecycler?.entry.tokens.size).toBe(4);
    expect(await lone.readiness()).toBe('ready');
  });
});

describe('a member that is not ready', () => {
  test('says that it has not been started', async () => {
    await using cluster = new SimCluster();
    expect(await cluster.add('a').readiness()).toBe('start: the node has not been started');
  });

  test('names DNS when nothing is found', async () => {
    await using cluster = new SimCluster();
    const lone = cluster.add('a', { listed: false });
    await cluster.start();
    expect(await lone.readiness()).toBe(
      'dns: nothing found for "dnssrv+members.test"; a Kubernetes Service needs publishNotReadyAddresses: true',
    );
  });

  test('names DNS when lookups fail', async () => {
    await using cluster = new SimCluster();
    const lone = cluster.add('a');
    cluster.zone.fail('*', 'servfail');
    await cluster.start(60_000);
    expect(await lone.readiness()).toMatch(
      /^dns: cannot look up "dnssrv\+members\.test".*SERVFAIL/,
    );
  });

  test('names addresses that do not answer', async () => {
    await using cluster = new SimCluster();
    const lone = cluster.add('a', { listed: false });
    cluster.list('10.9.9.9');
    await cluster.start(60_000);
    expect(await lone.readiness()).toMatch(/^join: no member has answered yet at 10\.9\.9\.9:7946/);
  });

  test('waits a limited time for others when it finds only itself', async () => {
    await using cluster = new SimCluster();
    const lone = cluster.add('a');
    void lone.start();
    await cluster.runtime.runFor(5000);
    expect(await lone.readiness()).toMatch(/^join: the join entries lead to this node only/);
    await cluster.runtime.runFor(20_000);
    expect(await lone.readiness()).toBe('ready');
  });

  test('becomes ready when DNS works again', async () => {
    await using cluster = new SimCluster();
    cluster.add('a', { config: { memberlist: { joinMembers: [] } } });
    const late = cluster.add('b');
    cluster.zone.fail('*', 'servfail');
    await cluster.start(30_000);
    expect(await late.readiness()).toMatch(/^dns/);
    cluster.zone.heal('*');
    await cluster.runtime.runFor(120_000);
    expect(await late.readiness()).toBe('ready');
  });
});

describe('starting', () => {
  test('fails without an answer if abort-if-fast-join-fails is set', async () => {
    await using cluster = new SimCluster();
    const lone = cluster.add('a', {
      listed: false,
      config: { memberlist: { abortIfFastJoinFails: true } },
    });
    const start = cluster.during(lone.start());
    await expect(start).rejects.toSatisfy((error) => MlError.is(error));
    expect(await lone.readiness()).toMatch(/^failed: /);
  });

  test('can be aborted', async () => {
    await using cluster = new SimCluster();
    const lone = cluster.add('a');
    cluster.zone.fail('*', 'hang');
    const abort = new AbortController();
    const start = lone.start(abort.signal);
    const outcome = expect(cluster.during(start)).rejects.toThrow();
    abort.abort();
    await outcome;
  });

  test('refuses a wrong join entry', async () => {
    await using cluster = new SimCluster();
    expect(() => cluster.add('a', { config: { memberlist: { joinMembers: ['dns+a'] } } })).toThrow(
      ConfigError,
    );
  });
});

describe('metrics', () => {
  test('have the namespace, except memberlist_* and ml_*', async () => {
    await using cluster = new SimCluster();
    const { metrics } = cluster.add('a');
    await cluster.start(20_000);
    const own = metrics.names().filter((name) => !name.startsWith('pyroscope_'));
    expect(own.filter((name) => !/^(memberlist|ml)_/.test(name))).toEqual([]);
    expect(metrics.names().filter((name) => name.startsWith('pyroscope_ml_'))).toEqual([]);
    expect(own).toContain('ml_ring_heartbeats_ahead');
    expect(metrics.value('ml_cluster_servers')).toBe(1);
    expect(metrics.value('pyroscope_dns_lookups_total', { name: 'memberlist' })).toBeGreaterThan(0);
    expect(metrics.value('pyroscope_ring_members', { name: 'ml', state: 'ACTIVE' })).toBe(1);
  });

  test('have no prefix when the namespace is empty', async () => {
    await using cluster = new SimCluster();
    const { metrics } = cluster.add('a', { config: { metrics: { namespace: '' } } });
    await cluster.start(20_000);
    expect(metrics.value('ring_members', { name: 'ml', state: 'ACTIVE' })).toBe(1);
  });
});
