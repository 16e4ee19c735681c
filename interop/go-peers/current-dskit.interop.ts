import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';

import { BUILD_LIMIT_MS, goBinary, serverMain } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { GoPeers } from '../harness/go-peer.ts';
import type { Flags } from '../harness/managed-process.ts';
import { MixedCluster, type MixedNode } from '../harness/mixed-cluster.ts';
import { ringDigest } from '../harness/ring-digest.ts';
import { TsNode } from '../harness/ts-node.ts';
import { type Zone, Zones } from '../harness/zones.ts';

beforeAll(async () => {
  await Promise.all([serverMain(), goBinary('peer'), goBinary('peer-current')]);
}, BUILD_LIMIT_MS);

/** `v1.18` has neither zones nor the tracker. `ours` is current dskit in the all-Go cluster. */
type Seat = readonly [zone: Zone, role: 'bridge' | 'member', kind: 'ours' | 'current' | 'v1.18'];

/** The first is the seed. Bridges come before members, so that routing is on from the start. */
const SEATS: readonly Seat[] = [
  ['b', 'bridge', 'current'],
  ['a', 'bridge', 'ours'],
  ['c', 'bridge', 'ours'],
  ['a', 'member', 'current'],
  ['a', 'member', 'ours'],
  ['b', 'member', 'current'],
  ['b', 'member', 'ours'],
  ['c', 'member', 'current'],
  ['c', 'member', 'v1.18'],
];

/** Both clusters are measured in the same window, which holds about 90 heartbeats of each. */
const WINDOW_MS = 20_000;
const SKIPPED = 'memberlist_client_zone_aware_routing_select_nodes_skipped_total';
const NOT_UNDERSTOOD =
  /level=(warn|error).*(codec|compress|decode|marshal|unknown|invalid|ignored|of a peer)/i;

const nameOf = (seat: Seat): string => seat.join('-');

function flagsOf([zone, role, kind]: Seat): Flags {
  if (kind === 'v1.18') return {};
  return {
    'memberlist.zone-aware-routing.enabled': true,
    'memberlist.zone-aware-routing.instance-availability-zone': zone,
    'memberlist.zone-aware-routing.role': role,
    'memberlist.propagation-delay-tracker.enabled': true,
    'memberlist.propagation-delay-tracker.beacon-interval': '3s',
  };
}

interface Zoned {
  readonly zones: Zones;
  readonly cluster: MixedCluster;
}

function optionsOf(seat: Seat, zones: Zones) {
  return {
    name: nameOf(seat),
    namespace: zones.namespaces[seat[0]],
    program: seat[2] === 'v1.18' ? ('peer' as const) : ('peer-current' as const),
    flags: flagsOf(seat),
  };
}

async function startSeed(cleanup: AsyncDisposableStack, seed: Seat, zones: Zones): Promise<Zoned> {
  const go = [optionsOf(seed, zones)] as const;
  const flags = { 'ring.heartbeat-period': '2s' };
  return { zones, cluster: cleanup.use(await MixedCluster.start({ go, ts: [], flags })) };
}

/**
 * Starts both clusters seat by seat, so that they have the same age and their heartbeats the same phases. A member's start
 * sets its phase, and heartbeats that coincide share packets: Go members that start within a second, as they do in a
 * cluster of their own, send about 15% fewer bytes than those that start apart.
 */
async function startBoth(cleanup: AsyncDisposableStack): Promise<{ mixed: Zoned; allGo: Zoned }> {
  const [seed, ...others] = SEATS as readonly [Seat, ...Seat[]];
  const mixedZones = cleanup.use(await Zones.create());
  const goZones = cleanup.use(await Zones.create());
  const mixed = await startSeed(cleanup, seed, mixedZones);
  const allGo = await startSeed(cleanup, seed, goZones);
  for (const [index, seat] of others.entries()) {
    const { program, ...options } = optionsOf(seat, mixedZones);
    const ports = { gossipPort: 7946 + index, httpPort: 8080 + index };
    if (seat[2] === 'ours') await mixed.cluster.addTs({ ...options, ...ports });
    else await mixed.cluster.addGo({ ...options, program });
    await allGo.cluster.addGo(optionsOf(seat, goZones));
  }
  await Promise.all([seeSameView(mixed.cluster, 0), seeSameView(allGo.cluster, 0)]);
  return { mixed, allGo };
}

/** Waits until all have the same members and the same ring, with no heartbeat from before `sinceUnixS`. */
async function seeSameView(cluster: MixedCluster, sinceUnixS: number): Promise<void> {
  const look = async (): Promise<void> => {
    const digests = new Set<string>();
    for (const node of cluster.nodes) {
      const ring = await node.ring();
      const fresh = ring.filter(
        ({ state, timestamp }) => state === 'ACTIVE' && timestamp >= sinceUnixS,
      );
      expect(await node.aliveNames(), node.name).toEqual(cluster.names);
      expect(fresh.map(({ id }) => id).sort(), node.name).toEqual(cluster.names);
      digests.add(ringDigest(ring.map((instance) => ({ ...instance, timestamp: 0 }))));
    }
    expect(digests.size, 'different rings').toBe(1);
  };
  await eventually(look, { what: 'equal views', withinMs: 90_000 });
}

async function metric(node: MixedNode, name: string): Promise<number> {
  return (await (node.kind === 'go' ? node.peer : node.node).metrics()).value(name);
}

test.concurrent('both versions of dskit and ours share three zones, with no more traffic between them than Go alone', async () => {
  await using cleanup = new AsyncDisposableStack();
  const { mixed, allGo } = await startBoth(cleanup);
  const { cluster, zones } = mixed;
  const routed = cluster.nodes.filter(({ name }) => !name.endsWith('v1.18'));
  const skipped = () => Promise.all(routed.map((node) => metric(node, SKIPPED)));
  const crossed = () => Promise.all([zones.crossedBytes(), allGo.zones.crossedBytes()]);

  const skippedBefore = await skipped();
  const [oursBefore, goBefore] = await crossed();
  await sleep(WINDOW_MS);
  const [ours, go] = await crossed();
  const ratio = (ours - oursBefore) / (go - goBefore);
  const figures = `bytes between zones: ${ours - oursBefore} mixed, ${go - goBefore} all Go, ratio ${ratio.toFixed(2)}`;
  console.log(figures);
  // A suspected bridge suspends routing, which would explain a high ratio.
  expect(await skipped(), 'rounds without zone-aware routing').toEqual(skippedBefore);
  expect(ratio, figures).toBeLessThanOrEqual(1.1);

  await seeSameView(cluster, Math.floor(Date.now() / 1000));
  for (const node of cluster.nodes) {
    const accusations = (await node.observations()).filter(({ type }) => type !== 'alive');
    expect(accusations, node.name).toEqual([]);
    const complaints = node.process.lines().filter((line) => NOT_UNDERSTOOD.test(line));
    // v1.18 complains of every beacon, whoever sends it.
    const isExcused = (line: string): boolean =>
      !routed.includes(node) && line.includes('propagationDelayTracker');
    expect(
      complaints.filter((line) => !isExcused(line)),
      node.name,
    ).toEqual([]);
  }
  for (const node of routed) {
    expect(
      await metric(node, 'memberlist_client_received_broadcasts_invalid_total'),
      node.name,
    ).toBe(0);
    expect(
      await metric(node, 'memberlist_propagation_tracker_delay_seconds_count'),
      node.name,
    ).toBeGreaterThan(0);
  }
}, 300_000);

test.concurrent('current dskit and ours exchange a ring in snappy, which v1.18 cannot read', async () => {
  await using cluster = await MixedCluster.start({
    go: [{ name: 'go', program: 'peer-current' }],
    ts: [{ name: 'ours' }],
    // Few tokens, so that the messages do get shorter.
    flags: { 'memberlist.compression-algorithm': 'snappy', 'ring.num-tokens': 1 },
  });
  await cluster.agree();
  const lines = cluster.nodes.flatMap((node) => node.process.lines());
  expect(lines.filter((line) => NOT_UNDERSTOOD.test(line))).toEqual([]);
  await using old = await GoPeers.start({ name: 'old' });
  await expect(old.first.join(cluster.node('ours').gossipAddress)).rejects.toThrow(
    'unknown algorithm 1',
  );
});

test.concurrent('a dskit member that joins through an observer starts with a value whose codec the observer lacks', async () => {
  await using observer = await TsNode.start({
    name: 'observer',
    flags: { 'ring.mode': 'observer' },
    awaitReady: false,
  });
  await eventually(async () => expect(await observer.memberNames()).toEqual(['observer']), {
    what: 'the observer answers',
    withinMs: 60_000,
  });
  const options = {
    program: 'peer-current',
    join: [observer.gossipAddress],
    flags: { 'text-codecs': 'note' },
  } as const;
  const note = { version: 1, body: 'hello' };
  {
    await using writer = await GoPeers.start({ ...options, name: 'writer' });
    await writer.first.putText('notes/1', 'note', note);
    await observer.process.line(/unknown codec/, 60_000);
    await using reader = await GoPeers.start({ ...options, name: 'reader' });
    expect(await reader.first.text('notes/1', 'note')).toEqual(note);
  }
  // The value has ended with the members that held it. K-65
  await using fresh = await GoPeers.start({ ...options, name: 'fresh' });
  expect(await fresh.first.text('notes/1', 'note')).toBeUndefined();
});
