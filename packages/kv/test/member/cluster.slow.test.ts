import type { Transport } from '@ml/transport';
import { afterEach, describe, expect, test } from 'vitest';
import { portOf } from '../../src/internal.ts';
import { PORT, put, seen, TestCluster, type TestNode } from '../support/cluster.ts';

let cluster = new TestCluster();
const fresh = (seed?: number): TestCluster => {
  cluster = new TestCluster(seed);
  return cluster;
};
afterEach(() => cluster.close());

const seeds = { join: [`dns+seeds:${PORT}`] };
const memberCounts = (nodes: readonly TestNode[]) =>
  nodes.map(({ kv }) => portOf(kv).status().members.length);

function allSee(nodes: readonly TestNode[], value: unknown): () => boolean {
  return () => nodes.every((node) => seen(node, 'k', 'a') === value);
}

describe('a cluster of stores', () => {
  test('sends a write of any node to all twenty at once, without a wait for the next round of gossip', async () => {
    const c = fresh();
    const nodes = await c.startMany(20);
    const complete = () => memberCounts(nodes).every((count) => count === 20);
    await c.runtime.runUntil(complete, { limitMs: 10_000 });
    for (const node of nodes) {
      await c.runtime.runFor(5000);
      await put(c, node, 'k', 'a', node.name);
      const wait = c.runtime.runUntil(allSee(nodes, node.name), { limitMs: 100 });
      await expect(wait).resolves.toBeUndefined();
    }
  });

  test('merges the writes and removals of all nodes on every node', async () => {
    const c = fresh();
    const nodes = await c.startMany(5);
    for (const node of nodes) await put(c, node, 'k', node.name, 1);
    await nodes[2]?.client.cas('k', (map) => map?.delete('node-3'));
    await c.runtime.runFor(120_000);
    const wanted = nodes.map(({ name }) => name).filter((name) => name !== 'node-3');
    for (const node of nodes) {
      const entries = (await node.client.get('k'))?.entries() ?? [];
      expect(new Set(entries.map(([name]) => name))).toEqual(new Set(wanted));
    }
  });

  test('gives a joining node all data before its start is finished', async () => {
    const c = fresh();
    const [first] = await c.startMany(3);
    await put(c, first ?? expect.unreachable(), 'k', 'a', 1);
    const late = c.prepare({ config: { join: [`10.0.0.1:${PORT}`] } });
    const value = late.client.get('k');
    await c.settle(late.kv.start());
    expect((await value)?.get('a')).toBe(1);
  });

  test('spreads changes without gossip, by full exchanges and probes', async () => {
    const c = fresh();
    const nodes = await c.startMany(3, {
      config: { gossip: { gossipIntervalMs: 0, pushPullIntervalMs: 1000 } },
    });
    await put(c, nodes[0] ?? expect.unreachable(), 'k', 'a', 1);
    await c.runtime.runUntil(allSee(nodes, 1), { limitMs: 30_000 });
    const pushes = (node: TestNode) => node.metrics.sum('memberlist_client_state_pushes_total');
    expect(Math.max(...nodes.map(pushes))).toBeGreaterThan(0);
  });

  test('spreads changes by gossip alone when full exchanges are off', async () => {
    const c = fresh();
    const nodes = await c.startMany(3, { config: { gossip: { pushPullIntervalMs: 0 } } });
    const pushes = () =>
      nodes.map((node) => node.metrics.value('memberlist_client_state_pushes_total'));
    await c.runtime.runFor(2000);
    const before = pushes();
    await put(c, nodes[0] ?? expect.unreachable(), 'k', 'a', 1);
    await c.runtime.runUntil(allSee(nodes, 1), { limitMs: 5000 });
    expect(pushes()).toEqual(before);
  });

  test('spreads a change that is too large for a packet by a full exchange', async () => {
    const c = fresh();
    const nodes = await c.startMany(2, { config: { gossip: { pushPullIntervalMs: 5000 } } });
    const [first, second] = nodes;
    if (first === undefined || second === undefined) return expect.unreachable();
    const large = 'x'.repeat(11 * 1024 * 1024);
    await put(c, first, 'k', 'a', large);
    expect(first.metrics.value('memberlist_client_messages_to_broadcast_dropped_total')).toBe(1);
    expect(portOf(first.kv).status().queued).toEqual({ local: 0, gossip: 0, bytes: 0 });
    await c.runtime.runUntil(() => portOf(second.kv).entry('k') !== undefined, { limitMs: 30_000 });
    expect(seen(second, 'k', 'a')).toBe(large);
  });

  test('shows queues, members and health in its metrics', async () => {
    const c = fresh();
    const nodes = await c.startMany(2);
    const [first] = nodes;
    if (first === undefined) return expect.unreachable();
    await put(c, first, 'k', 'a', 1);
    const { metrics } = first;
    const queue = 'memberlist_client_messages_in_broadcast_queue';
    expect(metrics.value(queue, { queue: 'local' })).toBe(1);
    expect(metrics.value(queue, { queue: 'gossip' })).toBe(0);
    expect(metrics.value(`${queue}_bytes`)).toBeGreaterThan(10);
    expect(metrics.value('memberlist_client_kv_store_count')).toBe(1);
    expect(metrics.value('memberlist_client_cluster_members_count')).toBe(2);
    expect(metrics.value('memberlist_client_cluster_node_health_score')).toBe(0);
    await c.runtime.runFor(3000);
    expect(metrics.value(queue, { queue: 'local' })).toBe(0);
  });
});

describe('cluster labels', () => {
  const start = async (c: TestCluster, label: string, more = {}) =>
    await c.start({ config: { ...seeds, ...more, gossip: { label, ...more.gossip } } });

  test('keep nodes with different labels apart', async () => {
    const c = fresh();
    c.setSeeds('10.0.0.1');
    const a = await start(c, 'one', { rejoinIntervalMs: 10_000 });
    await c.settle(put(c, a, 'k', 'a', 1));
    c.setSeeds('10.0.0.1', '10.0.0.2', '10.0.0.3');
    const b = await start(c, 'two', { rejoinIntervalMs: 10_000 });
    const none = await start(c, '', { rejoinIntervalMs: 10_000 });
    await c.runtime.runFor(120_000);
    expect(memberCounts([a, b, none])).toEqual([1, 1, 1]);
    expect([seen(b, 'k', 'a'), seen(none, 'k', 'a')]).toEqual([undefined, undefined]);
  });

  test('let nodes with the same label join', async () => {
    const c = fresh();
    c.setSeeds('10.0.0.1');
    const nodes = [await start(c, 'one'), await start(c, 'one')];
    await c.runtime.runFor(2000);
    expect(memberCounts(nodes)).toEqual([2, 2]);
  });

  test('are ignored when the check is off', async () => {
    const c = fresh();
    c.setSeeds('10.0.0.1');
    const off = { gossip: { skipLabelCheck: true } };
    const nodes = [await start(c, 'one', off), await start(c, '', off), await start(c, 'two', off)];
    await c.runtime.runFor(5000);
    expect(memberCounts(nodes)).toEqual([3, 3, 3]);
  });
});

describe('joining', () => {
  test('continues until a seed that starts late is up', async () => {
    const c = fresh();
    const config = {
      join: [`10.0.0.9:${PORT}`],
      minJoinBackoffMs: 1000,
      maxJoinBackoffMs: 5000,
    };
    const early = await c.start({ config });
    expect(portOf(early.kv).status().isolated).toBe(true);
    await c.runtime.runFor(4000);
    const seed = await c.start({}, '10.0.0.9');
    expect(await c.settle(portOf(early.kv).joining.schedule.joined)).toBe(1);
    await c.runtime.runFor(1000);
    expect(memberCounts([early, seed])).toEqual([2, 2]);
    expect(portOf(early.kv).status().isolated).toBe(false);
  });

  test('continues until a name resolves', async () => {
    const c = fresh();
    c.setSeeds();
    const early = await c.start({ config: seeds });
    const seed = await c.start();
    await c.runtime.runFor(3000);
    c.setSeeds(seed.ip);
    expect(await c.settle(portOf(early.kv).joining.schedule.joined)).toBe(1);
    expect(memberCounts([early])).toEqual([2]);
  });

  test('stops after the last attempt, and the node keeps running without taking writes', async () => {
    const c = fresh();
    const config = { join: [`10.0.0.99:${PORT}`], maxJoinRetries: 3, minJoinBackoffMs: 100 };
    const node = await c.start({ config });
    await expect(c.settle(portOf(node.kv).joining.schedule.joined)).rejects.toMatchObject({
      code: 'ML_KV_JOIN',
    });
    await expect(c.settle(put(c, node, 'k', 'a', 1))).rejects.toThrow('no member has answered');
    expect(node.kv.state.type).toBe('running');
  });

  test('that fails stops the store if abortIfJoinFails is set', async () => {
    const c = fresh();
    const config = {
      join: [`10.0.0.99:${PORT}`],
      maxJoinRetries: 2,
      minJoinBackoffMs: 100,
      abortIfJoinFails: true,
    };
    const node = await c.start({ config });
    const last = await c.settle(node.kv.ended());
    expect(last).toMatchObject({ type: 'failed', error: { code: 'ML_KV_JOIN' } });
    await expect(node.client.get('k')).rejects.toMatchObject({
      code: 'ML_KV_CLOSED',
      cause: { code: 'ML_KV_JOIN' },
    });
  });

  test('that reaches nobody at startup fails the start if abortIfFastJoinFails is set, and frees the address', async () => {
    const c = fresh();
    const config = { join: [`10.0.0.99:${PORT}`], abortIfFastJoinFails: true };
    const node = c.prepare({ config });
    const waiting = node.client.get('k');
    const outcome = expect(waiting).rejects.toMatchObject({ code: 'ML_KV_CLOSED' });
    await expect(c.settle(node.kv.start())).rejects.toMatchObject({ code: 'ML_KV_FAST_JOIN' });
    await outcome;
    expect(node.kv.state).toMatchObject({ type: 'failed', error: { code: 'ML_KV_FAST_JOIN' } });
    await c.start({}, node.ip);
  });

  test('counts as successful when only the node itself answers, as in dskit', async () => {
    const c = fresh();
    const node = await c.start({
      config: {
        join: [`10.0.0.1:${PORT}`],
        abortIfFastJoinFails: true,
        abortIfJoinFails: true,
      },
    });
    expect(await c.settle(portOf(node.kv).joining.schedule.joined)).toBe(1);
    expect(portOf(node.kv).status()).toMatchObject({ isolated: true, state: { type: 'running' } });
  });

  test('is done at once when there is nobody to join', async () => {
    const c = fresh();
    const node = await c.start();
    expect(await portOf(node.kv).joining.schedule.joined).toBe(0);
    expect(portOf(node.kv).status().isolated).toBe(false);
  });
});

describe('rejoining', () => {
  const cutForLong = async (c: TestCluster, nodes: readonly TestNode[]): Promise<void> => {
    const cut = c.network.partition(['10.0.0.1'], ['10.0.0.2', '10.0.0.3']);
    await c.runtime.runFor(300_000);
    expect(memberCounts(nodes)).toEqual([1, 2, 2]);
    cut[Symbol.dispose]();
  };

  test('repairs a cluster that was split for longer than dead members are remembered', async () => {
    const c = fresh();
    const nodes = await c.startMany(3, { config: { rejoinIntervalMs: 30_000 } });
    await c.runtime.runFor(5000);
    await cutForLong(c, nodes);
    await put(c, nodes[2] ?? expect.unreachable(), 'k', 'a', 1);
    await c.runtime.runFor(60_000);
    expect(memberCounts(nodes)).toEqual([3, 3, 3]);
    expect(allSee(nodes, 1)()).toBe(true);
  });

  test('of all members is off by default, as in dskit', async () => {
    const c = fresh();
    const nodes = await c.startMany(3, { more: { rejoinMissingIntervalMs: 0 } });
    await c.runtime.runFor(5000);
    await cutForLong(c, nodes);
    await c.runtime.runFor(600_000);
    expect(memberCounts(nodes)).toEqual([1, 2, 2]);
  });

  test('of missing members repairs the cluster too, and contacts nobody while all are there', async () => {
    const c = fresh();
    c.setSeeds('10.0.0.1', '10.0.0.2', '10.0.0.3');
    const options = { config: seeds, more: { rejoinMissingIntervalMs: 60_000 } };
    const nodes = [await c.start(options), await c.start(options), await c.start(options)];
    await c.runtime.runFor(5000);
    await cutForLong(c, nodes);
    await c.runtime.runFor(120_000);
    expect(memberCounts(nodes)).toEqual([3, 3, 3]);
    const said = () =>
      c.log.lines.filter(({ message }) => message.includes('that were no members'));
    const before = said().length;
    expect(before).toBeGreaterThan(0);
    await c.runtime.runFor(600_000);
    expect(said().length).toBe(before);
  });

  test('tells once of an address that answers but is no member, such as that of a load balancer', async () => {
    const c = fresh();
    const first = await c.start();
    const balancer = '10.0.9.9';
    const inner = c.network.transport({ host: '10.0.0.7', port: PORT });
    const transport: Transport = {
      advertised: inner.advertised,
      advertisedIp: inner.advertisedIp,
      maxPacketBytes: inner.maxPacketBytes,
      listen: (handler) => inner.listen(handler),
      sendPacket: (to, bytes) => inner.sendPacket(to, bytes),
      dial: ({ host, port }, options) =>
        inner.dial({ host: host === balancer ? first.ip : host, port }, options),
      [Symbol.asyncDispose]: () => inner[Symbol.asyncDispose](),
    };
    const config = { join: [`${balancer}:${PORT}`] };
    const { kv } = await c.start({ config, more: { transport, rejoinMissingIntervalMs: 10_000 } });
    await c.runtime.runFor(600_000);
    expect(
      portOf(kv)
        .journal.entries()
        .filter(({ kind }) => kind === 'rejoined'),
    ).toHaveLength(1);
  });

  test('finds a seed that restarted at the same address', async () => {
    const c = fresh();
    const [seed, other] = await c.startMany(2, { config: { rejoinIntervalMs: 10_000 } });
    if (seed === undefined || other === undefined) return expect.unreachable();
    await put(c, other, 'k', 'a', 1);
    await seed.kv.close();
    await c.runtime.runFor(120_000);
    expect(memberCounts([other])).toEqual([1]);
    const again = await c.start({}, seed.ip);
    await c.runtime.runFor(20_000);
    expect(memberCounts([again, other])).toEqual([2, 2]);
    expect(seen(again, 'k', 'a')).toBe(1);
  });
});

describe('a store that is not started', () => {
  test('does nothing, and can be closed', async () => {
    const c = fresh();
    const node = c.prepare();
    const waiting = expect(node.client.get('k')).rejects.toMatchObject({ code: 'ML_KV_CLOSED' });
    expect(node.kv.state.type).toBe('new');
    expect(node.kv.memberlist).toBeUndefined();
    await node.kv.close();
    await waiting;
    await expect(node.kv.start()).rejects.toMatchObject({ code: 'ML_KV_OPTIONS' });
  });

  test('can be closed while it starts', async () => {
    const c = fresh();
    const node = c.prepare({ config: { join: [`10.0.0.99:${PORT}`] } });
    const started = expect(node.kv.start()).rejects.toBeDefined();
    await c.settle(node.kv.close());
    await started;
    await c.start({}, node.ip);
  });

  test('has a name with a random suffix of eight hex digits, unless that is switched off', async () => {
    const c = fresh();
    const names = [c.prepare(), c.prepare()].map(({ kv }) => kv.name);
    expect(names[0]).toMatch(/^node-1-[0-9a-f]{8}$/);
    expect(names[1]?.slice(-8)).not.toBe(names[0]?.slice(-8));
    expect(c.prepare({ config: { randomizeName: false } }).kv.name).toBe('node-3');
  });

  test('lets an operation stop waiting when its signal fires', async () => {
    const c = fresh();
    const node = c.prepare();
    const abort = new AbortController();
    const waiting = expect(
      node.client.cas('k', () => undefined, { signal: abort.signal }),
    ).rejects.toThrow('enough');
    abort.abort(new RangeError('enough'));
    await waiting;
  });
});
