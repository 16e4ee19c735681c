import { promisify } from 'node:util';
import { sleep } from '@ml/runtime';
import { describe, expect, test, vi } from 'vitest';
import { sessionStore } from '../../src/adapters/express-session.ts';
import { LeaseGrants } from '../../src/maps/core/lease-grants.ts';
import { ReadLease } from '../../src/maps/core/read-lease.ts';
import { leaseQuorum, revokeQuorum } from '../../src/maps/core/view.ts';
import { TOPIC } from '../../src/maps/replication/protocol.ts';
import { contextOf } from '../../src/peers/context.ts';
import { type Process, World } from '../support/world.ts';
import { MemoryStore } from './memory-store.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e'];
const sessionOf = (version: number) => ({ cookie: { originalMaxAge: null }, version });

function storeOf({ cluster }: Process) {
  const store = sessionStore(cluster);
  const [get, set] = [promisify(store.get.bind(store)), promisify(store.set.bind(store))];
  return {
    read: async () => (await get('id'))?.version,
    save: (version: number) => set('id', sessionOf(version)),
  };
}

/** Members that have all just read version 1, so that their leases are new. */
async function start(count: number, optionsOf = (_world: World) => ({})) {
  const world = new World(1, { latencyMs: 1 });
  const started = NAMES.slice(0, count).map((name) => world.startOne(name, optionsOf(world)));
  const processes = await world.runtime.settle(Promise.all(started));
  const stores = processes.map(storeOf);
  await world.runtime.runFor(20_000);
  const timeOf = async (work: Promise<unknown>) => {
    const startedAt = world.runtime.now;
    await world.runtime.settle(work);
    return world.runtime.now - startedAt;
  };
  await timeOf(stores[0].save(1));
  await timeOf(Promise.all(stores.map(({ read }) => read())));
  return { world, processes, stores, timeOf };
}

describe('a blocked minority', () => {
  test.each([
    [3, 1],
    [4, 1],
    [5, 2],
  ])(
    'of %i members delays a save by one lease, and reads it afterwards',
    async (count, blocked) => {
      const { world, processes, stores, timeOf } = await start(count);
      const frozen = processes.slice(-blocked).map(({ freeze }) => freeze());
      const firstMs = await timeOf(stores[0].save(2));
      expect(firstMs).toBeGreaterThan(230);
      expect(firstMs).toBeLessThan(260);
      expect(await timeOf(stores[0].save(3))).toBeLessThan(10);
      expect(await timeOf(stores[1].read())).toBeLessThan(10);
      // Only the majority can tell it now.
      const last = processes[count - 1];
      using _cut = world.network.block([processes[0].host], [last.host]);
      for (const each of frozen) each[Symbol.dispose]();
      expect(await world.runtime.settle(stores[count - 1].read())).toBe(3);
    },
  );

  test('need not have a session store', async () => {
    const world = new World();
    const [a, , worker] = await world.start(['a', 'b', 'worker']);
    const { save } = storeOf(a);
    await world.runtime.runFor(100);
    using _frozen = worker.freeze();
    const saved = vi.fn();
    void save(1).then(saved);
    await world.runtime.runFor(110);
    expect(saved).toHaveBeenCalled();
  });

  test.each([0, 5, 9, 15])(
    'can be a newcomer, which blocks %i ms after its start',
    async (afterMs) => {
      const { world, stores, timeOf } = await start(3);
      const starting = world.startOne('d').then(async (process) => {
        const store = storeOf(process);
        if (afterMs > 0) await sleep(world.runtime, afterMs);
        return { store, frozen: process.freeze() };
      });
      const { store, frozen } = await world.runtime.settle(starting);
      await world.runtime.runFor(300);
      expect(await timeOf(stores[0].save(2))).toBeLessThan(260);
      frozen[Symbol.dispose]();
      expect(await world.runtime.settle(store.read())).toBe(2);
    },
  );

  test('is waited for if it has no view, and has not told the others that it is a newcomer', async () => {
    const { world, processes, stores, timeOf } = await start(3);
    using _cut = world.network.block(['10.0.0.4'], [processes[0].host]);
    const older = await world.runtime.settle(world.startOne('d', { join: ['10.0.0.2:7946'] }));
    // As release 0.1.0, it announces no view and sends short envelopes. The writer never hears from it.
    const { messages } = contextOf(older.cluster, 'test');
    const request = messages.request.bind(messages);
    messages.request = (to, topic, data, options) => {
      if (topic === TOPIC.viewChange) return new Promise(() => {});
      return request(to, topic, topic.startsWith('@ml/maps/') ? data.slice(0, 3) : data, options);
    };
    await world.runtime.runFor(100);
    using _frozen = older.freeze();
    await world.runtime.runFor(400);
    expect(await timeOf(stores[0].save(2))).toBeGreaterThan(500);
  });

  test('gets what it has missed with its next lease, and compares no hashes', async () => {
    const { world, processes, stores, timeOf } = await start(3);
    const [a, b] = processes;
    using _cut = world.network.block([b.host], [a.host]);
    await timeOf(stores[1].save(2));
    const request = vi.spyOn(contextOf(a.cluster, 'test').messages, 'request');
    expect(await world.runtime.settle(stores[0].read())).toBe(2);
    const topics = request.mock.calls.map(([, topic]) => topic);
    expect(topics).toContain(TOPIC.renew);
    expect(topics).not.toContain(TOPIC.branches);
  });

  test('does not hold up the catch-up from another member', async () => {
    const { processes, stores, timeOf } = await start(3);
    const [a, b, c] = processes;
    const frozen = a.freeze();
    // A revocation that names no keys, as in release 0.2.0, needs a comparison of hashes.
    const unnamed = contextOf(b.cluster, 'test').maps.committed('express-session');
    await timeOf(Promise.all([stores[1].save(2), unnamed]));
    // The first member to be pulled from blocks.
    const { messages } = contextOf(a.cluster, 'test');
    const request = messages.request.bind(messages);
    const blocked = [];
    messages.request = (to, topic, ...rest) => {
      if (topic === TOPIC.branches && blocked.length === 0)
        blocked.push([b, c].find(({ cluster }) => cluster.self.id === to.id).freeze());
      return request(to, topic, ...rest);
    };
    frozen[Symbol.dispose]();
    expect(await timeOf(stores[0].read())).toBeLessThan(260);
    expect(blocked).toHaveLength(1);
  });

  test('is still waited for by waitForReplicas', async () => {
    const { processes, timeOf } = await start(3);
    using _frozen = processes[2].freeze();
    const options = { waitForReplicas: true, timeoutMs: 1000 };
    const written = processes[0].cluster.map('express-session').set('id', sessionOf(2), options);
    await expect(timeOf(written)).rejects.toMatchObject({ code: 'ML_TIMEOUT' });
  });

  test.each([
    ['one database', false],
    ['a database each', true],
  ])('of members with %s is waited for: %s', async (_name, isAwaited) => {
    let shared: MemoryStore | undefined;
    const { world, processes, stores, timeOf } = await start(3, ({ runtime }) => {
      shared ??= new MemoryStore(runtime);
      return { persist: { store: isAwaited ? new MemoryStore(runtime) : shared } };
    });
    const frozen = processes[2].freeze();
    world.runtime.timers.after(1000, () => frozen[Symbol.dispose]());
    expect((await timeOf(stores[0].save(2))) >= 1000).toBe(isAwaited);
  });
});

test('a save waits for the lease that a member has from somebody other than the writer', async () => {
  const { world, processes, stores, timeOf } = await start(3);
  using _cut = world.network.partition([processes[0].host], [processes[2].host]);
  await world.runtime.runFor(400);
  await timeOf(stores[2].read());
  await timeOf(stores[0].save(2));
  expect(await world.runtime.settle(stores[2].read())).toBe(2);
});

test('one of two members reads without the other, and saves with it', async () => {
  const { world, processes, stores, timeOf } = await start(2);
  const frozen = processes[1].freeze();
  world.runtime.timers.after(1400, () => frozen[Symbol.dispose]());
  await world.runtime.runFor(400);
  expect(await timeOf(stores[0].read())).toBe(0);
  expect(await timeOf(stores[0].save(2))).toBeGreaterThanOrEqual(1000);
});

test('a member that is cut off holds its reads until it has declared the others dead, and then goes on', async () => {
  const { world, processes, stores, timeOf } = await start(3);
  const [a, b, c] = processes.map(({ host }) => host);
  using _cut = world.network.partition([a, b], [c]);
  await timeOf(stores[0].save(2));
  expect(await timeOf(stores[2].read())).toBeLessThan(5000);
  expect(processes[2].cluster.members).toHaveLength(1);
  expect(await timeOf(stores[2].save(3))).toBe(0);
});

test('a read that waits for a lease ends when the cluster is closed', async () => {
  const { world, processes, stores, timeOf } = await start(3);
  using _cut = world.network.cut(() => true);
  await world.runtime.runFor(300);
  const read = stores[0].read().catch((error) => error.code);
  await timeOf(processes[0].cluster.close());
  expect(await read).toBe('ML_KV_CLOSED');
});

test('steady reads never wait, and an idle cluster sends nothing for leases', async () => {
  const { world, processes, stores, timeOf } = await start(3);
  for (let reads = 0; reads < 40; reads += 1) {
    await world.runtime.runFor(50);
    expect(await timeOf(stores[0].read())).toBe(0);
  }
  await world.runtime.runFor(100);
  const spies = processes.map(({ cluster }) =>
    vi.spyOn(contextOf(cluster, '').messages, 'request'),
  );
  await world.runtime.runFor(30_000);
  const topics = spies.flatMap(({ mock }) => mock.calls.map(([, topic]) => topic));
  expect(topics).toContain('@ml/maps/root');
  expect(topics.filter((topic) => /lease|view|revoke/.test(topic))).toEqual([]);
});

describe('the rules', () => {
  function confirmed(peers: string[]): ReadLease {
    const lease = new ReadLease();
    lease.setPeers(peers);
    for (const peer of peers) lease.confirm(peer, lease.view);
    return lease;
  }

  test('each quorum of grants meets each quorum of revocations', () => {
    for (let count = 0; count < 10; count += 1) {
      const view = { number: 1, peers: Array.from({ length: count }, String) };
      expect(leaseQuorum(view) + revokeQuorum(view)).toBe(count + 1);
      expect(2 * revokeQuorum(view)).toBeGreaterThan(count + 1);
    }
  });

  test("a lease ends before its grant, although the holder's clock is 1 % slower", () => {
    const lease = confirmed(['a', 'b']);
    lease.grant('a', 0, 250);
    expect(lease.validUntil).toBeGreaterThan(200);
    expect(lease.validUntil / 0.99).toBeLessThan(250);
  });

  test('a newcomer has no lease until all its peers have confirmed its view', () => {
    const lease = confirmed([]);
    lease.restart(['a', 'b']);
    const outdated = lease.view;
    lease.setPeers(['a', 'b', 'c']);
    lease.grant('a', 0, 250);
    for (const peer of ['a', 'b']) lease.confirm(peer, lease.view);
    lease.confirm('c', outdated);
    expect(lease.validUntil).toBe(-Infinity);
    lease.confirm('c', lease.view);
    expect(lease.validUntil).toBeGreaterThan(0);
  });

  test('a view stays in force until all peers have confirmed a later one', () => {
    const lease = confirmed(['a', 'b']);
    lease.setPeers(['a', 'b', 'c']);
    lease.grant('c', 0, 250);
    expect(lease.validUntil).toBe(-Infinity);
    for (const peer of ['a', 'b', 'c']) lease.confirm(peer, lease.view);
    expect(lease.validUntil).toBeGreaterThan(0);
  });

  test('a grantor tells the writer what is left, and the holder that it has revoked', () => {
    const grants = new LeaseGrants();
    grants.setView('a', { number: 2, peers: [] });
    expect(grants.grant('a', 0, 250)).toBe(0);
    expect(grants.revoke('a', 1, 100)).toBeUndefined();
    expect(grants.revoke('a', 2, 100)).toBe(150);
    expect(grants.grant('a', 200, 250)).toBe(1);
    grants.lose('a');
    expect(grants.grant('a', 300, 250)).toBe(2);
  });
});
