import { afterEach, beforeAll, describe, expect, test } from 'vitest';

import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { FaultSites } from '../harness/faultnet.ts';
import { type GoPeer, GoPeers } from '../harness/go-peer.ts';
import {
  probeTcp,
  probeUdp,
  startEcho,
  type TcpProbe,
  type UdpProbe,
} from '../harness/net-probe.ts';
import { seesOnlyActive } from '../harness/sees-only-active.ts';

let cleanup = new AsyncDisposableStack();

async function cleanUp() {
  await cleanup[Symbol.asyncDispose]();
  cleanup = new AsyncDisposableStack();
}

afterEach(cleanUp);

describe('the fault-injecting network', () => {
  beforeAll(async () => {
    await Promise.all([goBinary('peer'), goBinary('faultnet'), goBinary('netprobe')]);
  }, BUILD_LIMIT_MS);

  async function pair(seed = 7): Promise<{
    net: FaultSites['net'];
    udp: (count: number) => Promise<UdpProbe>;
    tcp: (bytes: number, waitMs?: number) => Promise<TcpProbe>;
  }> {
    const sites = cleanup.use(await FaultSites.create(2, seed));
    const target = `${sites.site(1).address}:7000`;
    cleanup.use(await startEcho(sites.site(1).namespace, target));
    const from = sites.site(0).namespace;
    return {
      net: sites.net,
      udp: async (count) => await probeUdp(from, target, { count, intervalMs: 2 }),
      tcp: async (bytes, waitMs = 2000) => await probeTcp(from, target, { bytes, waitMs }),
    };
  }

  function median(values: readonly number[]): number {
    return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
  }

  test('delivers everything at once while nothing is impaired', async () => {
    const { udp, tcp } = await pair();
    const probe = await udp(200);
    expect(probe).toMatchObject({ received: 200, duplicates: 0, reordered: 0 });
    expect(median(probe.rttMs)).toBeLessThan(5);
    expect((await tcp(4 << 20)).bytes).toBe(4 << 20);
  });

  test('delays by the latency of both directions', async () => {
    const { net, udp } = await pair();
    await net.impair({ latencyMs: 20, jitterMs: 5 });
    const { rttMs, received, reordered } = await udp(200);
    expect(received).toBe(200);
    expect(reordered).toBe(0);
    expect(median(rttMs)).toBeGreaterThan(38);
    expect(median(rttMs)).toBeLessThan(60);
  });

  test('loses, doubles and reorders about as often as it is told', async () => {
    const { net, udp, tcp } = await pair();
    await net.impair({ loss: 0.2 }, { from: ['10.77.0.1'] });
    const lossy = await udp(500);
    expect(lossy.received).toBeGreaterThan(350);
    expect(lossy.received).toBeLessThan(450);
    expect((await tcp(100_000, 10_000)).bytes).toBe(100_000);
    await net.impair({ duplicate: 0.3 });
    await net.impair({}, { from: ['10.77.0.2'] });
    expect((await udp(500)).duplicates).toBeGreaterThan(100);
    await net.impair({ reorder: 0.2, reorderMs: 30 });
    const shuffled = await udp(500);
    expect(shuffled.received).toBe(500);
    expect(shuffled.reordered).toBeGreaterThan(50);
  });

  test('loses the same packets again with the same seed, others with another', async () => {
    const lost: (readonly number[])[] = [];
    for (const seed of [11, 11, 12]) {
      const { net, udp } = await pair(seed);
      await net.impair({ loss: 0.3 }, { to: ['10.77.0.2'] });
      lost.push((await udp(200)).missing);
      await cleanUp();
    }
    expect(lost[0]).not.toEqual([]);
    expect(lost[1]).toEqual(lost[0]);
    expect(lost[2]).not.toEqual(lost[0]);
  });

  test('carries no more than the rate', async () => {
    const { net, tcp } = await pair();
    await net.impair({ rateBytesPerS: 1_000_000 }, { from: ['10.77.0.1'] });
    const { totalMs } = await tcp(1_000_000, 5000);
    expect(totalMs).toBeGreaterThan(900);
    expect(totalMs).toBeLessThan(3000);
  });

  test('lets nothing through a partition, one way if asked, and everything after healing', async () => {
    const { net, udp, tcp } = await pair();
    await net.partition(['10.77.0.1'], ['10.77.0.2']);
    expect((await udp(20)).received).toBe(0);
    expect((await net.link('10.77.0.1', '10.77.0.2')).counters.blocked).toBeGreaterThan(0);
    await net.heal();
    expect((await udp(20)).received).toBe(20);
    await net.block({ from: ['10.77.0.2'], to: ['10.77.0.1'] });
    const before = (await net.link('10.77.0.1', '10.77.0.2')).counters.delivered;
    expect((await udp(20)).received).toBe(0);
    expect((await net.link('10.77.0.1', '10.77.0.2')).counters.delivered).toBe(before + 20);
    await net.unblock({});
    expect((await tcp(10_000)).bytes).toBe(10_000);
  });

  test('separates a Go cluster and lets it come together again', async () => {
    const sites = cleanup.use(await FaultSites.create(3, 3));
    const peers: GoPeer[] = [];
    for (const [i, site] of sites.sites.entries()) {
      const group = cleanup.use(
        await GoPeers.start({
          name: `p${i}`,
          namespace: site.namespace,
          bindAddress: site.address,
          join: peers.slice(0, 1).map((p) => p.gossipAddress),
        }),
      );
      peers.push(group.first);
    }
    for (const peer of peers) await seesOnlyActive(peer, ['p0', 'p1', 'p2']);
    await sites.net.partition([sites.site(2).address]);
    await eventually(async () => expect(await peers[0]?.aliveNames()).toEqual(['p0', 'p1']), {
      what: 'the separated peer is suspected',
      withinMs: 30_000,
    });
    await sites.net.heal();
    await eventually(async () => expect(await peers[0]?.aliveNames()).toEqual(['p0', 'p1', 'p2']), {
      what: 'the peer is alive again',
      withinMs: 20_000,
    });
  });

  test('joins 20 namespaces', async () => {
    const sites = cleanup.use(await FaultSites.create(20, 5));
    const last = sites.site(19);
    cleanup.use(await startEcho(last.namespace, `${last.address}:7000`));
    const probes = await Promise.all(
      sites.sites
        .slice(0, 19)
        .map((s) => probeUdp(s.namespace, `${last.address}:7000`, { count: 20, intervalMs: 10 })),
    );
    for (const probe of probes) expect(probe).toMatchObject({ received: 20 });
    expect((await sites.net.stats()).links).toHaveLength(20 * 19);
  });
});
