import { memoryMetrics } from '@ml/metrics';
import { recordingLogger } from '@ml/runtime';
import type { Transport } from '@ml/transport';
import { describe, expect, test, vi } from 'vitest';
import { gossipPresets } from '../src/index.ts';
import { Cluster, seen } from './cluster.ts';

/**
 * Adds a member with a kernel. Between `clog()` and `drain()` it accepts nothing, but can dial. With `isMute`, the packets that
 * it sends in that time are dropped.
 */
async function addBusy(cluster, { isAware = true, isMute = false } = {}) {
  let since: number | undefined;
  const [metrics, blamed] = [memoryMetrics(), []];
  const onEvent = ({ type, member }) => {
    if (type === 'suspected' || type === 'died') blamed.push(`${member.name} ${type}`);
  };
  let ownTransport: Transport;
  const extend = (transport) => {
    ownTransport = transport;
    const listen = transport.listen.bind(transport);
    if (isAware) transport.backlogSince = () => since;
    const send = transport.sendPacket.bind(transport);
    if (isMute) transport.sendPacket = (...args) => since ?? send(...args);
    transport.listen = ({ onPacket, onStream }) =>
      listen({
        onPacket: (packet) => since ?? onPacket(packet),
        onStream: (stream) => since ?? onStream(stream),
      });
  };
  const node = await cluster.add('busy', { extend, options: { metrics, onEvent } });
  await cluster.join(node, cluster.nodes[0]);
  await cluster.runFor(10_000);
  const setBacklog = (value) => {
    since = value;
  };
  return {
    ...node,
    transport: ownTransport,
    metrics,
    blamed,
    clog: () => setBacklog(cluster.now),
    drain: () => setBacklog(),
  };
}

const recordOfBusy = ({ memberlist }) => memberlist.member('busy');

describe('a member that is behind, G-78', () => {
  test.each([1, 2, 3])(
    'stays a member, blames nobody, and says so once (seed %i)',
    async (seed) => {
      const log = recordingLogger();
      await using cluster = new Cluster({ seed, log, config: gossipPresets.dskit });
      await cluster.grow(4);
      const busy = await addBusy(cluster);
      busy.clog();
      for (let second = 0; second < 180; second++) {
        await cluster.runFor(1000);
        expect(cluster.nodes.map((node) => seen(node).length)).toEqual([5, 5, 5, 5, 5]);
        expect(busy.memberlist.behindMs).toBeLessThan(7000);
      }
      expect(busy.blamed).toEqual([]);
      expect(busy.memberlist.isReachable).toBe(true);
      expect(busy.metrics.sum('ml_gossip_behind_seconds')).toBeGreaterThan(0);
      expect(log.lines.filter(({ message }) => message.includes('is behind'))).toHaveLength(1);
      busy.drain();
      await cluster.runFor(3000);
      expect(busy.metrics.sum('ml_gossip_behind_seconds')).toBe(0);
    },
  );

  // With TLS, a packet waits for a writer and a handshake, which can take longer than a suspicion lasts.
  test.each([1, 2, 3])('refutes in its pulls if its packets are stuck (seed %i)', async (seed) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    const idle = [...(await cluster.grow(4))];
    const busy = await addBusy(cluster, { isMute: true });
    busy.clog();
    for (let second = 0; second < 180; second++) {
      await cluster.runFor(1000);
      expect(idle.map((node) => seen(node).length)).toEqual([5, 5, 5, 5]);
    }
  });

  test.each([1, 2, 3])('refutes again if a member misses the gossip (seed %i)', async (seed) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    const idle = [...(await cluster.grow(4))];
    const busy = await addBusy(cluster, { isMute: true });
    const doubting = () => idle.filter((node) => recordOfBusy(node)?.state !== 'alive');
    busy.clog();
    await cluster.until(() => doubting().length === 4);
    await cluster.until(() => doubting().length < 4);
    const [victim] = doubting();
    const others = idle.filter((node) => node !== victim).map(({ host }) => host);
    {
      using _cut = cluster.network.partition([victim.host], others);
      await cluster.runFor(1400);
    }
    expect(doubting()).toEqual([victim]);
    await cluster.runFor(3000);
    expect(doubting()).toEqual([]);
  });

  test.each([1, 2, 3])('refutes until three pushes have succeeded (seed %i)', async (seed) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    const [idle] = await cluster.grow(4);
    const busy = await addBusy(cluster, { isMute: true });
    const { incarnation } = recordOfBusy(busy);
    busy.clog();
    await cluster.until(() => recordOfBusy(busy).incarnation > incarnation);
    const dial = busy.transport.dial.bind(busy.transport);
    const broken = vi.spyOn(busy.transport, 'dial').mockImplementation(async (...args) => {
      const write = () => Promise.reject(new Error('reset by the peer'));
      return Object.assign(await dial(...args), { write });
    });
    await cluster.runFor(7000);
    broken.mockRestore();
    const before = recordOfBusy(busy).incarnation;
    expect(recordOfBusy(idle).state).toBe('suspect');
    await cluster.runFor(7000);
    expect(recordOfBusy(idle)).toMatchObject({ state: 'alive', incarnation: before + 3 });
  });

  test('would blame the others if it did not know of its backlog', async () => {
    await using cluster = new Cluster({ config: gossipPresets.dskit });
    await cluster.grow(4);
    const busy = await addBusy(cluster, { isAware: false });
    busy.clog();
    await cluster.runFor(180_000);
    expect(busy.blamed).not.toEqual([]);
  });

  test('learns of a lost machine within 10 s of the others', async () => {
    await using cluster = new Cluster({ config: gossipPresets.dskit });
    const [idle, lost] = await cluster.grow(4);
    const busy = await addBusy(cluster);
    busy.clog();
    cluster.crash(lost);
    await cluster.until(() => seen(idle).length === 4);
    await cluster.runFor(10_000);
    expect(busy.blamed).toEqual(['node-1 suspected', 'node-1 died']);
  });

  test('finds the crash of its only peer by itself', async () => {
    await using cluster = new Cluster({ config: gossipPresets.dskit });
    const [peer] = await cluster.grow(1);
    const busy = await addBusy(cluster);
    busy.clog();
    await peer.memberlist.close();
    await cluster.runFor(31_000);
    expect(seen(busy)).toEqual(['busy']);
  });

  test('counts a long turn during its first join', async () => {
    await using cluster = new Cluster();
    const [seed] = await cluster.grow(1);
    const extend = (transport) => Object.assign(transport, { backlogSince: () => undefined });
    const node = await cluster.add('busy', { extend });
    const behindMs = node.memberlist.join([seed.host]).then(() => node.memberlist.behindMs);
    {
      using _turn = cluster.pause(node);
      await cluster.runFor(3000);
    }
    await cluster.runFor(3000);
    expect(await behindMs).toBeGreaterThanOrEqual(3000);
    expect(node.memberlist.behindMs).toBe(0);
  });

  test('knows it during a long turn, and until it has pulled what it missed', async () => {
    await using cluster = new Cluster({ config: gossipPresets.dskit });
    await cluster.grow(2);
    const busy = await addBusy(cluster);
    expect(busy.memberlist.behindMs).toBe(0);
    {
      using _cut = cluster.network.partition([busy.host], ['10.0.0.1', '10.0.0.2']);
      {
        using _turn = cluster.pause(busy);
        await cluster.runFor(12_000);
        expect(busy.memberlist.behindMs).toBeGreaterThan(7000);
      }
      await cluster.runFor(3000);
      expect(busy.memberlist.behindMs).toBeGreaterThan(10_000);
    }
    await cluster.runFor(3000);
    expect(busy.memberlist.behindMs).toBe(0);
  });

  test('stops blaming its lag when it has been cut off for 10 s after a long turn', async () => {
    await using cluster = new Cluster({ config: gossipPresets.dskit });
    await cluster.grow(2);
    const busy = await addBusy(cluster);
    using _cut = cluster.network.partition([busy.host], ['10.0.0.1', '10.0.0.2']);
    {
      using _turn = cluster.pause(busy);
      await cluster.runFor(12_000);
    }
    await cluster.runFor(9000);
    expect(busy.memberlist.behindMs).toBeGreaterThan(10_000);
    await cluster.runFor(1500);
    expect(busy.memberlist.behindMs).toBe(0);
  });
});

test('only members that announce persistent connections get them, while they live, G-77', async () => {
  await using cluster = new Cluster();
  const [plain] = await cluster.grow(1);
  const kept = new Set();
  const extend = (transport) => {
    const add = (_address, id) => {
      kept.add(id);
      return { [Symbol.dispose]: () => kept.delete(id) };
    };
    transport.connections = { start: () => {}, add };
  };
  const [a, b] = [await cluster.add('a', { extend }), await cluster.add('b', { extend })];
  for (const node of [a, b]) await cluster.join(node, plain);
  await cluster.runFor(2000);
  expect(kept).toEqual(new Set(['/a', '/b']));
  expect(plain.memberlist.member('a').meta).toHaveLength(0);
  await cluster.settled(b.memberlist.leave());
  expect([...kept]).toEqual(['/a']);
});
