import { afterEach, beforeAll, describe, expect, test } from 'vitest';

import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { Certificates } from '../harness/certificates.ts';
import { CoreDns, ZONE } from '../harness/coredns.ts';
import { eventually } from '../harness/eventually.ts';
import { GoPeers } from '../harness/go-peer.ts';
import { Namespace } from '../harness/netns.ts';
import { ringDigest } from '../harness/ring-digest.ts';
import { seesOnlyActive } from '../harness/sees-only-active.ts';

let cleanup = new AsyncDisposableStack();

afterEach(async () => {
  await cleanup[Symbol.asyncDispose]();
  cleanup = new AsyncDisposableStack();
});

describe('the Go peer', () => {
  beforeAll(async () => {
    await goBinary('peer');
  }, BUILD_LIMIT_MS);

  test('forms a ring with another process and both hold the same bytes', async () => {
    const seed = cleanup.use(await GoPeers.start({ name: 'seed' }));
    const { first } = seed;
    const second = cleanup.use(
      await GoPeers.start({
        name: 'late',
        join: [first.gossipAddress],
        flags: { 'ring.lifecycler': 'basic', 'ring.num-tokens': 7 },
      }),
    );
    for (const peer of [first, second.first]) await seesOnlyActive(peer, ['late', 'seed']);
    await eventually(
      async () => {
        const digest = await first.ringDigest();
        expect(await second.first.ringDigest()).toEqual(digest);
        expect(ringDigest(await first.ring())).toBe(digest.sha256);
      },
      { what: 'both rings are equal' },
    );
    await eventually(
      async () => {
        const metrics = await first.metrics();
        expect(metrics.value('memberlist_client_cluster_members_count')).toBe(2);
        expect(metrics.value('pyroscope_ring_members', { state: 'ACTIVE' })).toBe(2);
      },
      { what: 'the metrics count both' },
    );
    const [late] = (await first.ring()).filter((i) => i.id === 'late');
    expect(late?.tokens).toHaveLength(7);
  });

  test('runs several members in one process, each with its zone and control address', async () => {
    const { peers } = cleanup.use(
      await GoPeers.start({
        name: 'z',
        count: 6,
        flags: {
          'ring.zones': 'a,b,c',
          'ring.replication-factor': 3,
          'ring.zone-awareness-enabled': true,
        },
      }),
    );
    const ids = peers.map((p) => p.instanceId);
    for (const peer of peers) await seesOnlyActive(peer, ids);
    const zoneOf = new Map((await peers[0]?.ring())?.map((i) => [i.id, i.zone]));
    const keys = [0, 1, 0x7fffffff, 0xffffffff];
    const [first, ...others] = await Promise.all(peers.map((p) => p.lookup({ keys, op: 'Write' })));
    for (const set of first ?? []) {
      expect(new Set(set.instances.map((id) => zoneOf.get(id))).size).toBe(3);
      expect(set.maxErrors).toBe(1);
    }
    for (const other of others) expect(other).toEqual(first);
  });

  test('shares, changes and deletes values of a string codec', async () => {
    const flags = { 'text-codecs': 'note', 'memberlist.obsolete-entries-timeout': '1s' };
    const { peers } = cleanup.use(await GoPeers.start({ name: 'kv', count: 2, flags }));
    const [a, b] = [peers[0], peers[1]];
    await a?.putText('notes/1', 'note', { version: 1, body: 'hello' });
    await eventually(
      async () => expect(await b?.text('notes/1', 'note')).toEqual({ version: 1, body: 'hello' }),
      { what: 'the second peer receives the text' },
    );
    await b?.deleteKey('notes/1');
    await eventually(async () => expect(await a?.text('notes/1', 'note')).toBeUndefined(), {
      what: 'the text is gone on the first peer',
    });
  });

  test('leaves properly and is shown as left, with its instance gone', async () => {
    const stays = cleanup.use(await GoPeers.start({ name: 'stays' }));
    const goes = cleanup.use(
      await GoPeers.start({ name: 'goes', join: [stays.first.gossipAddress] }),
    );
    await seesOnlyActive(stays.first, ['goes', 'stays']);
    await goes.first.leave();
    expect(await goes.process.ended).toEqual({ code: 0, signal: undefined });
    await seesOnlyActive(stays.first, ['stays']);
    const states = async () => (await stays.first.members()).map((m) => [m.name, m.state]);
    await expect.poll(states, { timeout: 60_000 }).toEqual([
      ['goes', 'left'],
      ['stays', 'alive'],
    ]);
  });

  test('notices a frozen peer, tells when it suspected it, and sees it come back', async () => {
    const group = cleanup.use(await GoPeers.start({ name: 'w', count: 2 }));
    const watcher = group.first;
    const frozen = cleanup.use(
      await GoPeers.start({ name: 'frozen', join: [watcher.gossipAddress] }),
    );
    await seesOnlyActive(watcher, ['frozen', 'w-0', 'w-1']);
    const frozenAtMs = Date.now();
    frozen.process.pause();
    const suspected = await eventually(
      async () => {
        const events = await watcher.events();
        const event = events.find((e) => e.member === 'frozen' && e.to === 'suspect');
        if (event === undefined) expect.fail('no suspicion yet');
        return event;
      },
      { what: 'the frozen peer is suspected' },
    );
    expect(suspected.unixMs - frozenAtMs).toBeGreaterThan(1_000);
    frozen.process.resume();
    await eventually(async () => expect(await watcher.aliveNames()).toContain('frozen'), {
      what: 'the resumed peer is alive again',
    });
    expect((await frozen.first.events()).some((e) => e.type === 'refuted')).toBe(true);
  });

  test('gossips over TLS, and not with a peer it cannot verify', async () => {
    const certificates = cleanup.use(await Certificates.create());
    const seed = cleanup.use(
      await GoPeers.start({ name: 'seed', flags: certificates.flags('member') }),
    );
    const join = [seed.first.gossipAddress];
    const friend = cleanup.use(
      await GoPeers.start({ name: 'friend', join, flags: certificates.flags('member') }),
    );
    await seesOnlyActive(seed.first, ['friend', 'seed']);
    await seesOnlyActive(friend.first, ['friend', 'seed']);
    const stranger = { ...certificates.flags('member'), 'memberlist.tls-ca-path': undefined };
    const flags = { ...stranger, 'memberlist.abort-if-fast-join-fails': true };
    await expect(GoPeers.start({ name: 'blind', join, flags })).rejects.toThrow(/fast-join/);
  });

  test('reports why it cannot start', async () => {
    const flags = { 'memberlist.join': '127.0.0.1:1', 'memberlist.abort-if-fast-join-fails': true };
    await expect(GoPeers.start({ flags })).rejects.toThrow(/fast-join/);
  });
});

describe('CoreDNS in a network namespace', () => {
  beforeAll(async () => {
    await Promise.all([goBinary('coredns'), goBinary('peer')]);
  }, BUILD_LIMIT_MS);

  async function dnsSite(): Promise<{ namespace: Namespace; dns: CoreDns }> {
    const namespace = cleanup.use(
      await Namespace.create({
        resolvConf: { nameservers: ['127.0.0.1'], search: [ZONE], ndots: 2 },
      }),
    );
    return { namespace, dns: cleanup.use(await CoreDns.start({ namespace })) };
  }

  async function addresses(namespace: Namespace, entry: string): Promise<number> {
    const peer = await GoPeers.start({
      name: 'resolver',
      namespace,
      bindAddress: '127.0.0.1',
      flags: { 'memberlist.join': entry, 'ring.lifecycler': 'none' },
    });
    try {
      return (await peer.first.metrics()).value('pyroscope_dns_provider_results');
    } finally {
      await peer.process.kill();
    }
  }

  test.each([
    ['dns+one:7946', 1],
    ['dns+three:7946', 3],
    ['dns+hundred:7946', 100],
    ['dns+alias.cluster.test:7946', 3],
    ['dns+v6:7946', 1],
    ['dns+dual:7946', 2],
    ['dnssrv+gossip', 3],
    ['dnssrv+_gossip._tcp.cluster.test', 3],
    ['dnssrv+ports.cluster.test', 3],
    ['dnssrvnoa+many.cluster.test', 100],
    ['dnssrv+dangling.cluster.test', 1],
    ['dns+absent:7946', 0],
  ])('answers the Go resolver: %s gives %i addresses', async (entry, count) => {
    const { namespace, dns } = await dnsSite();
    expect(await addresses(namespace, entry)).toBe(count);
    expect(dns.queries()).not.toEqual([]);
    if (entry.includes('many')) {
      expect(dns.queries()).toContain('SRV many.cluster.test. tcp');
    }
  });

  test('changes a running name between good, absent, failing and silent', async () => {
    const { namespace, dns } = await dnsSite();
    const ask = async (kind = '4'): Promise<string> => {
      const script = `new (require('node:dns').promises.Resolver)({ timeout: 3000, tries: 1 }).resolve${kind}('three.${ZONE}').then((a) => console.log(a.length), (e) => console.log(e.code))`;
      return (await namespace.exec(process.execPath, '-e', script)).trim();
    };
    expect(await ask()).toBe('3');
    await dns.setAnswer('three', 'nxdomain');
    expect(await ask()).toBe('ENOTFOUND');
    await dns.setAnswer('three', 'servfail');
    expect(await ask()).toBe('ESERVFAIL');
    await dns.setAnswer('three', 'silent');
    expect(await ask()).toBe('ETIMEOUT');
    expect(await ask('Srv')).toBe('ETIMEOUT');
    await dns.setAnswer('three', 'zone');
    await dns.patchRecords({ three: ['A 127.0.0.99'] });
    expect(await ask()).toBe('1');
  });
});
