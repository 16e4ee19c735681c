import { describe, expect, test } from 'vitest';
import type { GossipConfig, LifeguardConfig, Member } from '../src/index.ts';
import { Cluster, type ClusterNode, stateOf } from './cluster.ts';

const ALL: LifeguardConfig = { awareness: true, dynamicSuspicion: true, buddy: true, nacks: true };
const NONE: LifeguardConfig = {
  awareness: false,
  dynamicSuspicion: false,
  buddy: false,
  nacks: false,
};

function config(lifeguard: LifeguardConfig): Partial<GossipConfig> {
  return { lifeguard, streamPing: false };
}

/**
 * Stops four of 16 members again and again for six seconds. They then get no answers in time, and may think that others
 * are dead. Returns how many times a healthy member was declared dead.
 */
async function falseDeaths(lifeguard: LifeguardConfig, seeds: number): Promise<number> {
  let deaths = 0;
  for (let seed = 0; seed < seeds; seed++) {
    // The slow members run for 25 ms at a time. That is shorter than a round trip, so every answer is too late for
    // them.
    const link = { latencyMs: [15, 25] } as const;
    await using cluster = new Cluster({ seed, link, config: config(lifeguard) });
    const nodes = await cluster.grow(16);
    const slow = new Set(nodes.slice(0, 4));
    const counting = nodes.map((node) => countDeaths(node, (member) => isWell(member, slow)));
    for (let round = 0; round < 12; round++) {
      const pauses = [...slow].map((node) => cluster.pause(node));
      await cluster.runFor(6000);
      for (const pause of pauses) pause[Symbol.dispose]();
      await cluster.runFor(25);
    }
    await cluster.runFor(10_000);
    for (const { memberlist } of nodes) await memberlist.close();
    for (const count of counting) deaths += await count;
  }
  return deaths;
}

function isWell(member: Member, slow: ReadonlySet<ClusterNode>): boolean {
  return ![...slow].some((node) => node.name === member.name);
}

async function countDeaths(
  node: ClusterNode,
  counts: (member: Member) => boolean,
): Promise<number> {
  let deaths = 0;
  for await (const event of node.memberlist.events()) {
    if (event.type === 'died' && counts(event.member)) deaths += 1;
  }
  return deaths;
}

test('§V: slow members declare healthy ones dead much less often than with plain SWIM', async () => {
  const swim = await falseDeaths(NONE, 3);
  const lifeguard = await falseDeaths(ALL, 3);
  expect(swim).toBeGreaterThan(10);
  expect(lifeguard * 10).toBeLessThan(swim);
});

describe('§IV-A: the health score', () => {
  test('gets worse up to its limit while a member receives nothing, and recovers after that', async () => {
    await using cluster = new Cluster({ config: { ...config(ALL), indirectChecks: 0 } });
    const nodes = await cluster.grow(12);
    const [deaf] = nodes;
    if (deaf === undefined) throw new RangeError('no node');
    const others = nodes.slice(1).map((node) => node.host);
    const block = cluster.network.block(others, [deaf.host]);
    let worst = 0;
    for (let i = 0; i < 60; i++) {
      await cluster.runFor(500);
      worst = Math.max(worst, deaf.memberlist.healthScore);
    }
    expect(worst).toBe(7);
    block[Symbol.dispose]();
    await cluster.runFor(120_000);
    expect(deaf.memberlist.healthScore).toBe(0);
  });

  test('does not get worse if other members send nacks, because they get no answer either', async () => {
    // With the probe timeout of the LAN preset, nacks would come just after the end of the probe. G-11
    await using cluster = new Cluster({ config: { ...config(ALL), probeTimeoutMs: 400 } });
    const nodes = await cluster.grow(8);
    const victim = nodes.at(-1);
    if (victim === undefined) throw new RangeError('no node');
    cluster.crash(victim);
    await cluster.until(() => cluster.nodes.some((n) => stateOf(n, victim.name) === 'suspect'));
    for (const node of cluster.nodes) expect(node.memberlist.healthScore).toBe(0);
  });
});

describe('§IV-B: the suspicion timeout', () => {
  async function timeToDeath(lifeguard: LifeguardConfig, confirm: boolean): Promise<number> {
    await using cluster = new Cluster({ seed: 3, config: config(lifeguard) });
    const nodes = await cluster.grow(8);
    const victim = nodes.at(-1);
    const [watcher] = nodes;
    if (victim === undefined || watcher === undefined) throw new RangeError('no node');
    const crashed = victim.name;
    cluster.crash(victim);
    await cluster.until(() => stateOf(watcher, crashed) === 'suspect');
    const suspectedAt = cluster.now;
    // The watcher receives nothing, so it gets no confirmation.
    const hosts = cluster.nodes.filter((node) => node !== watcher).map((node) => node.host);
    using cut = confirm ? undefined : cluster.network.block(hosts, [watcher.host]);
    await cluster.until(() => stateOf(watcher, crashed) === 'dead');
    expect(cut === undefined).toBe(confirm);
    return cluster.now - suspectedAt;
  }

  test('is short if other members confirm the suspicion', async () => {
    expect(await timeToDeath(ALL, true)).toBeLessThan(12_000);
  });

  test('is up to six times as long if nobody confirms it', async () => {
    expect(await timeToDeath(ALL, false)).toBeGreaterThan(11_000);
  });

  test('is always short with plain SWIM', async () => {
    expect(await timeToDeath(NONE, false)).toBeLessThanOrEqual(4001);
  });
});

test('§IV-C: a suspect member learns of the suspicion with the next ping, even without gossip', async () => {
  async function refutes(buddy: boolean): Promise<boolean> {
    const lifeguard = { ...ALL, buddy };
    await using cluster = new Cluster({
      config: { ...config(lifeguard), gossipIntervalMs: 0, pushPullIntervalMs: 0 },
    });
    const a = await cluster.add('a');
    const b = await cluster.add('b');
    await cluster.join(b, a);
    const pause = cluster.pause(b);
    await cluster.until(() => stateOf(a, 'b') === 'suspect');
    // Use up all gossip about the suspicion while packets get lost. After that, only a ping can tell the member.
    cluster.network.setLink(a.host, b.host, { loss: 1 });
    for (let i = 0; i < 20; i++)
      a.memberlist.ping({ name: 'b', address: { host: b.host, port: 7946 } }).catch(ignore);
    await cluster.runFor(600);
    cluster.network.setLink(a.host, b.host, undefined);
    pause[Symbol.dispose]();
    await cluster.runFor(2500);
    return stateOf(a, 'b') === 'alive';
  }
  expect(await refutes(true)).toBe(true);
  expect(await refutes(false)).toBe(false);
});

function ignore(): void {}
