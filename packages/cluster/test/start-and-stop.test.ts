import { expect, test } from 'vitest';
import { rateLimitStore } from '../src/adapters/rate-limit.ts';
import { startCluster } from '../src/base/cluster-node.ts';
import { DialFirewall } from './support/dial-firewall.ts';
import { World } from './support/world.ts';

/** Options of members that join through one name, whose answer a test sets. */
function dns(...hosts: string[]) {
  const zone: { hosts: string[]; isDown?: boolean } = { hosts };
  const lookupAddresses = async (host: string) => {
    if (host !== 'shop') return [host];
    if (zone.isDown) throw new TypeError('SERVFAIL');
    return zone.hosts;
  };
  const resolver = { lookupSrv: async () => [], lookupAddresses };
  return { zone, options: { join: ['dns+shop:7946'], resolver } };
}

async function oldMember(world: World, options) {
  const [old] = await world.start(['old'], options);
  await world.runtime.settle(old.cluster.ready());
  await world.runtime.settle(old.cluster.map('logins').set('ann', true));
  return old;
}

test('an observer that joins a newcomer does not end its wait for a listed member', async () => {
  const world = new World();
  const { options } = dns('10.0.0.1');
  using _blocked = (await oldMember(world, options)).freeze();
  const [{ cluster }] = await world.start(['a'], options);
  await world.runtime.settle(
    startCluster({
      name: 'console',
      join: ['10.0.0.2:7946'],
      codecs: [],
      meta: () => new TextEncoder().encode('["0.5.0","collectors/ml-ring",""]'),
      runtime: world.runtime.node('console'),
      transport: world.network.transport({ host: '10.0.0.9', port: 7946 }),
      resolver: options.resolver,
    }),
  );
  await world.runtime.runFor(10_000);
  expect(cluster.members).toHaveLength(2);
  expect(cluster.status().reasons[0]?.code).toBe('joining');
});

test.each([[['a']], [['a', 'b']]])(
  'the newcomers %j are not ready while a listed member is blocked',
  async (names) => {
    const world = new World();
    const { zone, options } = dns('10.0.0.1');
    const old = await oldMember(world, options);
    zone.hosts = ['10.0.0.1', ...names.map((_, at) => `10.0.0.${at + 2}`)];
    const blocked = old.freeze();
    const newcomers = (await world.start(names, options)).map(({ cluster }) => cluster);
    await world.runtime.runFor(25_000);
    for (const cluster of newcomers) {
      expect(cluster.status().reasons[0]).toEqual({
        code: 'joining',
        message: expect.stringMatching(
          /^the join entries list 10.0.0.1:7946, which has not answered yet/,
        ),
      });
    }
    blocked[Symbol.dispose]();
    const login = async (cluster) => {
      await cluster.ready({ timeoutMs: 5000 });
      return await cluster.map('logins').get('ann');
    };
    expect(await world.runtime.settle(Promise.all(newcomers.map(login)))).toEqual(
      names.map(() => true),
    );
  },
);

test('a silent address in a fixed list delays a cold start by 45 s, and a later member not at all', async () => {
  const world = new World();
  const options = { join: ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.9'] };
  world.network.partition(['10.0.0.9'], ['10.0.0.1', '10.0.0.2', '10.0.0.3']);
  const [a] = await world.start(['a', 'b'], options);
  await world.runtime.runFor(44_000 - world.runtime.now);
  expect(a.cluster.status().ready).toBe(false);
  await world.runtime.runFor(4000);
  expect(a.cluster.status().ready).toBe(true);
  const c = await world.runtime.settle(world.startOne('c', options));
  await world.runtime.runFor(200);
  expect(c.cluster.status().ready).toBe(true);
});

test.each([{ isDown: true }, { hosts: [] }])(
  'with the DNS fault %j, a lone member runs no job and grants no lock, and says why',
  async (fault) => {
    const world = new World();
    const { zone, options } = dns('10.0.0.1');
    Object.assign(zone, fault);
    const [{ cluster, log }] = await world.start(['a'], options);
    cluster.once();
    cluster.locks();
    const quorums = () => log.lines.filter(({ message }) => message.includes('a quorum for'));
    await world.runtime.runFor(600_000);
    expect(quorums()).toEqual([]);
    const advice = expect.stringMatching(/name in join does not resolve.*restore DNS/i);
    expect(cluster.status().reasons.slice(1)).toEqual([
      { code: 'jobs', message: advice },
      { code: 'locks', message: advice },
    ]);
    Object.assign(zone, { isDown: false, hosts: ['10.0.0.1'] });
    await world.runtime.runFor(10_000);
    expect(quorums()).toHaveLength(2);
  },
);

test.each([12, 40, 90, 600])(
  'a newcomer whose DNS fails for %i s answers nothing from its own emptiness',
  async (seconds) => {
    const world = new World(seconds, { latencyMs: [1, 40] });
    const old = await oldMember(world, dns('10.0.0.1').options);
    const payments = old.cluster.shardedMap('payments');
    const keys = [...'abcdefgh'];
    old.cluster.handle('who', () => 'old');
    await world.runtime.settle(Promise.all(keys.map((key) => payments.set(key, 'paid'))));
    const { zone, options } = dns('10.0.0.1', '10.0.0.2');
    zone.isDown = true;
    const [{ cluster }] = await world.start(['new'], options);
    cluster.handle('who', () => 'new');
    const map = cluster.shardedMap('payments');
    const attempt = () =>
      Promise.allSettled([
        cluster.map('logins').get('ann'),
        ...keys.map((key) => map.set(key, 'started', { ifAbsent: true })),
        ...keys.map((key) => cluster.ask(key, 'who', undefined)),
      ]);
    const first = attempt();
    await world.runtime.runFor(seconds * 1000);
    const second = attempt();
    zone.isDown = false;
    const [early, late] = await world.runtime.settle(Promise.all([first, second]));
    const owners = keys.map((key) => old.cluster.owner(key).name);
    const right = [true, ...keys.map(() => false), ...owners];
    const refusal = { code: 'ML_NOT_READY_IN_TIME', message: expect.stringContaining('SERVFAIL') };
    expect(late).toMatchObject(right.map((value) => ({ value })));
    expect(early).toMatchObject(
      right.map((value) => (seconds > 60 ? { reason: refusal } : { value })),
    );
    const stored = await world.runtime.settle(Promise.all(keys.map((key) => payments.get(key))));
    expect(stored).toEqual(keys.map(() => 'paid'));
  },
);

test('a call that waits for the join rejects when the member closes', async () => {
  const world = new World();
  const [{ cluster }] = await world.start(['a'], dns().options);
  const taking = cluster
    .shardedMap('payments')
    .set('a', 1, { ifAbsent: true })
    .catch((error) => error);
  await world.runtime.settle(cluster.close());
  expect(await world.runtime.settle(taking)).toMatchObject({ code: 'ML_KV_CLOSED' });
});

test('a sole seed that restarts reads no empty map before the others have found it', async () => {
  const world = new World();
  const [seed, other] = await world.start(['seed', 'other']);
  await world.runtime.settle(other.cluster.map('logins').set('ann', true));
  await world.runtime.settle(seed.cluster.shutdown());
  seed.kill();
  const { cluster } = await world.runtime.settle(world.startOne('seed 2', {}, seed.host));
  expect(await world.runtime.settle(cluster.map('logins').get('ann'))).toBe(true);
});

test.each([[[]], [['10.0.0.9']]])(
  'the first calls of a first member succeed without ready(), with the dead addresses %j',
  async (dead) => {
    const world = new World();
    world.network.partition(['10.0.0.1'], ['10.0.0.9']);
    const { cluster } = await world.runtime.settle(
      world.startOne('a', { ...dns('10.0.0.1').options, join: ['dns+shop:7946', ...dead] }),
    );
    const calls = Promise.all([
      cluster.map('flags').set('beta', true, { waitForReplicas: true }),
      cluster.map('flags').get('beta'),
      cluster.shardedMap('codes').set('a', 1, { ifAbsent: true }),
    ]);
    expect(await world.runtime.settle(calls)).toEqual([undefined, true, true]);
  },
);

test('a member whose advertised address nobody reaches is not ready', async () => {
  const world = new World();
  const firewall = new DialFirewall();
  firewall.runtime = world.runtime;
  firewall.block((_from, to) => to === '10.0.0.2', false);
  const transport = firewall.guard(world.network.transport({ host: '10.0.0.1', port: 7946 }));
  await world.start(['a'], { transport });
  const [{ cluster }] = await world.start(['b']);
  await world.runtime.runFor(60_000);
  expect(cluster.status()).toMatchObject({ ready: false, reasons: [{ code: 'unreachable' }] });
  firewall.block(() => false, false);
  await world.runtime.settle(cluster.ready());
});

test('a member that is ready alone stays ready while its first peer joins', async () => {
  const world = new World(1, { latencyMs: 50 });
  const [{ cluster }] = await world.start(['a']);
  const seen = new Set<boolean>();
  using _probe = world.runtime.timers.every(10, () => void seen.add(cluster.status().ready));
  await world.start(['b']);
  await world.runtime.runFor(10_000);
  expect([...seen]).toEqual([true]);
});

test('a member that is ready alone stays ready while it meets two peers at once', async () => {
  const world = new World(1, { latencyMs: 50 });
  const [b] = await world.start(['b', 'c']);
  const { cluster } = await world.runtime.settle(world.startOne('a', { join: [] }));
  await world.runtime.runFor(5000);
  const seen = new Set<boolean>();
  using _probe = world.runtime.timers.every(10, () => void seen.add(cluster.status().ready));
  await world.runtime.settle(b.cluster.kv.memberlist.join(cluster.kv.identity.addr));
  await world.runtime.runFor(10_000);
  expect([[...seen], cluster.kv.memberlist.memberCount]).toEqual([[true], 3]);
});

test('the last member waits for a replacement that DNS lists', async () => {
  const world = new World();
  const { runtime } = world;
  const { zone, options } = dns('10.0.0.1');
  const old = await oldMember(world, options);
  await runtime.settle(rateLimitStore(old.cluster).increment('ann'));
  zone.hosts = ['10.0.0.2'];
  const left = old.cluster.shutdown();
  await runtime.runFor(10_000);
  const { cluster } = await runtime.settle(world.startOne('new', options));
  const hits = rateLimitStore(cluster);
  await runtime.settle(left);
  expect(await runtime.settle(cluster.map('logins').get('ann'))).toBe(true);
  expect(await runtime.settle(hits.increment('ann'))).toMatchObject({ totalHits: 2 });
});

test('the last member hands its maps to a new seed that a DNS cache has hidden', async () => {
  const world = new World();
  const { runtime } = world;
  const { zone, options } = dns('10.0.0.1');
  const [seed, last] = await world.start(['seed', 'last'], options);
  await runtime.settle(last.cluster.ready());
  await runtime.settle(last.cluster.map('logins').set('ann', true));
  await runtime.settle(seed.cluster.shutdown());
  runtime.timers.after(28_000, () => (zone.hosts = ['10.0.0.3']));
  const { cluster } = await runtime.settle(world.startOne('new', dns('10.0.0.3').options));
  await runtime.settle(cluster.ready());
  await runtime.settle(last.cluster.shutdown());
  expect(await runtime.settle(cluster.map('logins').get('ann'))).toBe(true);
});

test('the last member does not wait for one that has left, and not for ever for a replacement', async () => {
  const stopMs = async (...more: string[]) => {
    const world = new World();
    const { zone, options } = dns('10.0.0.1', '10.0.0.2');
    const [a, b] = await world.start(['a', 'b'], options);
    await world.runtime.settle(b.cluster.shutdown());
    zone.hosts.push(...more);
    const startedAt = world.runtime.now;
    await world.runtime.settle(a.cluster.shutdown());
    return world.runtime.now - startedAt;
  };
  expect(await stopMs()).toBeLessThan(1000);
  expect(await stopMs('10.0.0.3')).toSatisfy((ms) => ms > 14_000 && ms < 16_000);
});

test('a member that joins itself before and after a silent address does not take itself for unreachable', async () => {
  const world = new World();
  world.network.partition(['10.0.0.1'], ['10.0.0.9']);
  const options = { join: ['10.0.0.1', '10.0.0.9'] };
  const [a] = await world.start(['a'], { ...options, gossip: { streamTimeoutMs: 10_000 } });
  await world.runtime.runFor(45_000);
  expect(a.cluster.status()).toMatchObject({ ready: true });
});

test.each(['the partition heals', 'DNS drops the other member'])(
  'a newcomer that is cut off before its first copy is not ready until %s',
  async (end) => {
    const world = new World(1, { latencyMs: 20 });
    const old = await oldMember(world, dns('10.0.0.1').options);
    const { zone, options } = dns('10.0.0.1', '10.0.0.2');
    const { cluster, host } = await world.runtime.settle(world.startOne('new', options));
    await world.runtime.runFor(60);
    const partition = world.network.partition([old.host], [host]);
    await world.runtime.runFor(300_000);
    const read = () => world.runtime.settle(cluster.map('logins').get('ann'));
    await expect(read()).rejects.toThrow('10.0.0.1:7946');
    expect(cluster.status().ready).toBe(false);
    const heals = end === 'the partition heals';
    if (heals) partition[Symbol.dispose]();
    else zone.hosts = [host];
    await world.runtime.settle(cluster.ready());
    expect(await read()).toBe(heals || undefined);
  },
);

test('a newcomer that is no seed does not start alone when it loses its peers before its first copy', async () => {
  const world = new World(1, { latencyMs: 20 });
  const seed = await oldMember(world, { join: [] });
  const options = { join: [`${seed.host}:7946`] };
  const [other] = await world.start(['other'], options);
  await world.runtime.runFor(5000);
  const { cluster, host } = await world.runtime.settle(world.startOne('new', options));
  await world.runtime.runFor(60);
  seed.kill();
  const partition = world.network.partition([other.host], [host]);
  await world.runtime.runFor(20_000);
  const read = () => world.runtime.settle(cluster.map('logins').get('ann'));
  await expect(read()).rejects.toThrow('lost before the maps were copied');
  expect(cluster.status().ready).toBe(false);
  partition[Symbol.dispose]();
  await world.runtime.settle(cluster.ready());
  expect(await read()).toBe(true);
});

test('a read that waits for a cold start rejects with the reason if nothing advances virtual time', async () => {
  const world = new World();
  const { cluster } = await world.runtime.settle(world.startOne('a'));
  const reads = await Promise.allSettled([
    cluster.map('m').get('k'),
    cluster.shardedMap('s').get('k'),
  ]);
  const reason = expect.objectContaining({
    message: expect.stringMatching(/settle\(\).*waiting \d+ s/),
  });
  expect(reads).toEqual(Array(2).fill({ status: 'rejected', reason }));
});
