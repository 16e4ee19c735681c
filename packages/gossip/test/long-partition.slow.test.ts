import { expect, test } from 'vitest';
import { Cluster, seen } from './cluster.ts';

const SEEDS = Array.from({ length: 12 }, (_, at) => at + 1);
const zoned = (at: number) =>
  ({ zone: `zone-${at % 2}`, role: at < 2 || at > 5 ? 'bridge' : 'member' }) as const;

test.each([
  ['without zones', () => undefined],
  ['with two zones on each side', zoned],
])('eight members list each other within 5 s of one join, %s (G-91)', async (_how, zoneOf) => {
  const slowSeeds: number[] = [];
  for (const seed of SEEDS) {
    await using cluster = new Cluster({ seed, config: { probeIntervalMs: 5000 } });
    const { nodes } = cluster;
    for (let at = 0; at < 8; at++) {
      const node = await cluster.add(`${seed}-${at}`, { config: { zoneRouting: zoneOf(at) } });
      // Sides that have forgotten each other are two clusters.
      if (at % 4 > 0) await cluster.join(node, nodes[at - (at % 4)]);
    }
    await cluster.runFor(60_000);
    await cluster.join(nodes[7], nodes[0]);
    await cluster.runFor(5000);
    if (nodes.some((node) => seen(node).length < 8)) slowSeeds.push(seed);
  }
  expect(slowSeeds).toEqual([]);
});

test('sides that still remember some deaths list each other within 5 s of the first return (G-92)', async () => {
  const slowSeeds: number[] = [];
  for (const seed of SEEDS) {
    await using cluster = new Cluster({ seed, config: { probeIntervalMs: 5000 } });
    const nodes = await cluster.grow(8);
    const hosts = nodes.map(({ host }) => host);
    const partition = cluster.network.partition(hosts.slice(0, 4), hosts.slice(4));
    await cluster.until(() => nodes.every((node) => seen(node).length === 4), 300_000);
    await cluster.runFor(30_000);
    partition[Symbol.dispose]();
    // If both remember every death, their first join only causes refutations. A rejoin follows.
    while (nodes.every((node) => seen(node).length === 4)) await cluster.join(nodes[7], nodes[0]);
    await cluster.runFor(5000);
    if (nodes.some((node) => seen(node).length < 8)) slowSeeds.push(seed);
  }
  expect(slowSeeds).toEqual([]);
});

test.each(SEEDS)(
  'a restarted member learns that it was dead, with seed %i (G-92)',
  async (seed) => {
    await using cluster = new Cluster({ seed });
    const [first, second, crashed] = await cluster.grow(3);
    cluster.crash(crashed);
    await cluster.until(() => [first, second].every((node) => seen(node).length === 2));
    const claims: string[] = [];
    const onEvent = ({ accusation }) => void (accusation && claims.push(accusation.claim));
    const restarted = await cluster.add(crashed.name, { host: crashed.host, options: { onEvent } });
    await cluster.join(restarted, first);
    await cluster.runFor(5000);
    expect(claims).toEqual(['dead']);
  },
);
