import type { Address, Transport } from '@ml/transport';
import { expect, test } from 'vitest';
import { gossipPresets, type MemberEvent } from '../src/index.ts';
import { Cluster, type ClusterNode, seen } from './cluster.ts';

const WRONG_IP = Uint8Array.of(10, 99, 99, 99);

/** Joins the cluster with an advertised address that nobody has. */
async function joinUnreachable(
  cluster: Cluster,
  onEvent: (event: MemberEvent) => void,
  more: Partial<Transport> = {},
): Promise<ClusterNode> {
  const host = '10.7.0.1';
  const inner = cluster.network.transport({ host, port: 7000 });
  const transport: Transport = {
    advertised: { host: '10.99.99.99', port: 7946 },
    advertisedIp: WRONG_IP,
    maxPacketBytes: inner.maxPacketBytes,
    listen: (handler) => inner.listen(handler),
    sendPacket: (to, bytes) => inner.sendPacket(to, bytes),
    dial: (to, options) => inner.dial(to, options),
    [Symbol.asyncDispose]: () => inner[Symbol.asyncDispose](),
    ...more,
  };
  const [seed] = cluster.nodes;
  const node = await cluster.add('lost', { host, options: { transport, onEvent } });
  if (seed !== undefined) await cluster.join(node, seed);
  return node;
}

/** Adds an unreachable member, and waits until it has noticed. `pulls` records the hosts that it dials from then on. */
async function recordPulls(cluster) {
  const pulls = [];
  const inner = cluster.network.transport({ host: '10.7.0.1', port: 7001 });
  const dial = (to, options) => {
    pulls.push(to.host);
    return inner.dial(to, options);
  };
  const lost = await joinUnreachable(cluster, () => {}, { dial });
  await cluster.until(() => !lost.memberlist.isReachable);
  pulls.length = 0;
  return { lost, pulls };
}

test.each(['lan', 'wan', 'dskit'] as const)(
  'a member that nobody can reach reports that within 10 s, with its address and who accuses it: %s',
  async (preset) => {
    await using cluster = new Cluster({ config: { ...gossipPresets[preset], compression: false } });
    const [seed] = await cluster.grow(3);
    const events: MemberEvent[] = [];
    const lost = await joinUnreachable(cluster, (event) => events.push(event));
    const before = cluster.now;
    await cluster.until(() => !lost.memberlist.isReachable);
    expect(cluster.now - before).toBeLessThan(10_000);
    await cluster.runFor(20_000);
    await cluster.join(lost, seed);
    expect(events).toContainEqual({
      type: 'unreachable',
      member: expect.objectContaining({ address: { host: '10.99.99.99', port: 7946 } }),
    });
    expect(events).toContainEqual(
      expect.objectContaining({
        type: 'accused',
        accusation: expect.objectContaining({ by: expect.stringMatching(/^10\.0\.0\.\d:7946$/) }),
      }),
    );
  },
);

test.each([1, 2, 3, 4])(
  'a member that is behind during its join finds out after it has caught up: seed %i',
  async (seed) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    await cluster.grow(2);
    const start = cluster.now;
    const backlogSince = () => (cluster.now < start + 8000 ? start - 2000 : undefined);
    const { memberlist } = await joinUnreachable(cluster, () => {}, { backlogSince });
    await cluster.runFor(10_000);
    expect(memberlist.isReachable).toBe(true);
    await cluster.runFor(20_000);
    expect(memberlist.isReachable).toBe(false);
  },
);

test('its own packets do not make a member reachable that shares its address with another', async () => {
  await using cluster = new Cluster({ config: { ...gossipPresets.dskit, compression: false } });
  // Each has the address on a bridge of its own machine: what it sends there comes back.
  const shared = { host: '172.17.0.1', port: 7946 };
  const behindBridge = async (host: string): Promise<ClusterNode> => {
    const inner = cluster.network.transport({ host, port: 7000 });
    const route = (to: Address): Address => (to.host === shared.host ? inner.advertised : to);
    const transport: Transport = {
      advertised: shared,
      advertisedIp: Uint8Array.of(172, 17, 0, 1),
      maxPacketBytes: inner.maxPacketBytes,
      listen: (handler) =>
        inner.listen({
          onPacket: (packet) => handler.onPacket({ ...packet, from: shared }),
          onStream: (stream) => handler.onStream(stream),
        }),
      sendPacket: (to, bytes) => inner.sendPacket(route(to), bytes),
      dial: (to, options) => inner.dial(route(to), options),
      [Symbol.asyncDispose]: () => inner[Symbol.asyncDispose](),
    };
    return await cluster.add(host, { host, options: { transport } });
  };
  await behindBridge('10.7.0.1');
  const { memberlist } = await behindBridge('10.7.0.2');
  await cluster.settled(memberlist.join(['10.7.0.1:7000']));
  await cluster.runFor(30_000);
  expect(memberlist.isReachable).toBe(false);
});

test('a member does not take silence for a wrong address when the others were stopped or cut off', async () => {
  // With the odd seeds, the last exchange before the fault is newer than the last packet.
  for (const seed of [15, 37, 43, 89, 2, 4, 6, 8]) {
    const config = { ...gossipPresets.dskit, compression: false };
    await using cluster = new Cluster({ seed, config });
    const types: string[] = [];
    const onEvent = ({ type }: MemberEvent): void => void types.push(type);
    const lone = await cluster.add('lone', { options: { onEvent } });
    await cluster.grow(1);
    await cluster.runFor(30_000 + 333 * seed);
    const other = cluster.nodes.find((node) => node !== lone);
    if (other === undefined) throw new RangeError('no node');
    const fault =
      seed % 2 === 0 ? cluster.pause(other) : cluster.network.partition([lone.host], [other.host]);
    await cluster.runFor(60_000);
    fault[Symbol.dispose]();
    await cluster.join(lone, other);
    await cluster.runFor(60_000);
    expect(types).not.toContain('unreachable');
  }
});

test('members stay reachable in a quiet cluster, even the last one after all others have crashed', async () => {
  await using cluster = new Cluster({ config: { ...gossipPresets.dskit, compression: false } });
  const events: MemberEvent[] = [];
  const onEvent = (event: MemberEvent): void => void events.push(event);
  const survivor = await cluster.add('survivor', { options: { onEvent } });
  await cluster.grow(2);
  await cluster.runFor(300_000);
  for (const node of cluster.nodes.filter((each) => each !== survivor)) cluster.crash(node);
  await cluster.runFor(300_000);
  expect(seen(survivor)).toEqual(['survivor']);
  expect(survivor.memberlist.isReachable).toBe(true);
  expect(events.map(({ type }) => type)).not.toContain('unreachable');
});

test.each(['joiner', 'seed'])(
  'a pause of the %s after a join is not taken for a wrong address',
  async (who) => {
    for (let seed = 1; seed <= 24; seed++) {
      const config = { probeIntervalMs: 500, probeTimeoutMs: 250, streamPing: false };
      await using cluster = new Cluster({ seed, config });
      const types: string[] = [];
      const [first] = await cluster.grow(1);
      const joiner = await cluster.add('joiner', {
        options: { onEvent: ({ type }) => types.push(type) },
      });
      await cluster.join(joiner, first);
      // Packets take longer than streams, as when each needs a connection of its own.
      const slowPackets = { latencyMs: 0.5, reorder: 1, reorderMs: 300 };
      cluster.network.setLink(first.host, joiner.host, slowPackets);
      const pause = cluster.pause(who === 'seed' ? first : joiner);
      await cluster.runFor(1000 + 400 * seed);
      pause[Symbol.dispose]();
      await cluster.runFor(20_000);
      expect(types, `seed ${seed}`).not.toContain('unreachable');
    }
  },
);

test.each([1, 2, 3, 4])(
  'an unreachable member pulls every 2 s, although members that it lists are silent: seed %i',
  async (seed) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    const [first, ...others] = await cluster.grow(4);
    const { lost, pulls } = await recordPulls(cluster);
    for (const { host } of others) cluster.network.partition([host], [lost.host]);
    // The member that answered last may be among the silent ones.
    await cluster.runFor(40_000);
    pulls.length = 0;
    await cluster.runFor(30_000);
    expect(pulls.filter((host) => host === first.host).length).toBeGreaterThanOrEqual(14);
  },
);

test('an unreachable member pulls from two different peers each time', async () => {
  await using cluster = new Cluster({ seed: 1, config: gossipPresets.dskit });
  await cluster.grow(2);
  const { pulls } = await recordPulls(cluster);
  await cluster.runFor(30_000);
  expect(pulls.length).toBeGreaterThanOrEqual(28);
});

test('a member that reaches itself at another address stays reachable', async () => {
  await using cluster = new Cluster();
  const lone = await joinUnreachable(cluster, () => {});
  await cluster.settled(lone.memberlist.join(['10.7.0.1:7000']));
  await cluster.runFor(20_000);
  expect(lone.memberlist.isReachable).toBe(true);
});

test.each([0, 1])(
  'a member with the address of node-%i names it, and that one stays reachable',
  async (index) => {
    await using cluster = new Cluster();
    const holder = (await cluster.grow(2))[index];
    const holders = [];
    const copy = await joinUnreachable(
      cluster,
      (event) => event.holder && holders.push(event.holder),
      {
        advertised: holder.memberlist.self.address,
        advertisedIp: Uint8Array.from(holder.host.split('.'), Number),
      },
    );
    await cluster.runFor(10_000);
    for (let second = 0; second < 120; second++) {
      expect([copy.memberlist.isReachable, holder.memberlist.isReachable]).toEqual([false, true]);
      await cluster.runFor(1000);
    }
    expect(holders).toEqual([holder.name]);
  },
);

test('a member stays reachable when its only peer advertises its address', async () => {
  await using cluster = new Cluster();
  // Over TCP, a packet names the address that its sender advertises.
  const extend = (transport) => {
    const listen = transport.listen.bind(transport);
    const from = transport.advertised;
    transport.listen = (handler) =>
      listen({ ...handler, onPacket: (packet) => handler.onPacket({ ...packet, from }) });
  };
  const { memberlist, host } = await cluster.add('holder', { extend });
  const advertisedIp = Uint8Array.from(host.split('.'), Number);
  await joinUnreachable(cluster, () => {}, { advertised: memberlist.self.address, advertisedIp });
  await cluster.settled(memberlist.join(['10.7.0.1:7000']));
  for (let second = 0; second < 60; second++) {
    await cluster.runFor(1000);
    expect(memberlist.isReachable).toBe(true);
  }
});
