import { memoryMetrics } from '@ml/metrics';
import { describe, expect, test } from 'vitest';
import { PersistError } from '../../src/index.ts';
import { World, warningsOf } from '../support/world.ts';
import { MemoryStore } from './memory-store.ts';

const WAIT = { waitForReplicas: true };
const range = (length: number) => Array.from({ length }, (_, at) => String(at));
const codesOf = ({ cluster }) => cluster.status().reasons.map(({ code }) => code);

async function started(names = ['a', 'b', 'c'], { persist = {}, ...options } = {}) {
  const world = new World();
  const store = new MemoryStore(world.runtime);
  const processes = await world.start(names, { persist: { store, ...persist }, ...options });
  const maps = processes.map(({ cluster }) => cluster.map('m'));
  const wait = (seconds: number) => world.runtime.runFor(seconds * 1000);
  const settle = <T>(promise: Promise<T>) => world.runtime.settle(promise);
  const coldStart = async (more = {}) => {
    for (const process of processes) process.kill();
    const [process] = await world.start(['new'], { persist: { store }, join: [], ...more });
    return process;
  };
  /** What a cluster has that starts after all members were killed. */
  const survivors = async (name = 'm') =>
    Object.fromEntries(await settle((await coldStart()).cluster.map(name).entries()));
  return { world, store, processes, maps, wait, settle, coldStart, survivors };
}

test('acknowledged writes and deletes outlive all members, and TTLs count the downtime', async () => {
  const { maps, processes, settle, wait, survivors } = await started();
  await settle(maps[0].set('gone', 1, WAIT));
  await maps[0].set('short', 1, { ttlMs: 60_000 });
  await maps[0].set('touched', 1, { ttlMs: 60_000 });
  await maps[0].touch('touched', 600_000);
  await wait(1);
  await settle(Promise.all([maps[1].delete('gone', WAIT), maps[2].set('kept', 2, WAIT)]));
  for (const process of processes) process.kill();
  await wait(60);
  expect(await survivors()).toEqual({ kept: 2, touched: 1 });
});

test('each write is saved once, and an idle member sends less than a query a second', async () => {
  const { maps, store, wait } = await started();
  for (const key of range(100)) await maps[0].set(key, 1, { ttlMs: 20_000 });
  await wait(10);
  const before = store.queries;
  await wait(60);
  expect(store.savedItems).toBe(100);
  expect(store.queries - before).toBeLessThan(3 * 20);
  await wait(600);
  expect(store.contents.rows.size).toBe(0);
});

test.each(['crashes', 'cannot reach the store'])(
  'the others save the write of a member that %s',
  async (fault) => {
    const { maps, store, processes, wait, survivors } = await started();
    store.cutOff.add(processes[0].cluster.self.id);
    await maps[0].set('a', 1);
    await wait(0.01);
    if (fault === 'crashes') processes[0].kill();
    await wait(5);
    expect(await survivors()).toEqual({ a: 1 });
  },
);

test('of two values with one stamp, the store keeps the one that the members keep', async () => {
  const { maps, wait, survivors } = await started();
  await Promise.all([maps[0].set('a', 'z'), maps[1].set('a', 'y', { ttlMs: 9e6 })]);
  await wait(3);
  expect([await maps[1].get('a'), await survivors()]).toEqual(['z', { a: 'z' }]);
});

test('an excluded map stays in memory', async () => {
  const { maps, store, settle } = await started(['a', 'b'], { persist: { exclude: ['m'] } });
  store.isDown = true;
  await settle(maps[0].set('a', 1, WAIT));
  store.isDown = false;
  expect(store.savedItems).toBe(0);
});

describe('while the store is down', () => {
  test('reads, plain writes and deploys go on, and the store catches up afterwards', async () => {
    const metrics = memoryMetrics();
    const { world, maps, store, processes, settle, wait, survivors } = await started(['a'], {
      metrics,
    });
    store.isDown = true;
    await maps[0].set('plain', 1);
    await expect(settle(maps[0].set('login', 2, WAIT))).rejects.toThrow(PersistError);
    await wait(3);
    expect(codesOf(processes[0])).toContain('store');
    expect(metrics.value('ml_cluster_persist_unsaved_items')).toBe(2);
    const [heir] = await world.start(['b'], { persist: { store } });
    expect(heir.cluster.status().ready).toBe(true);
    await settle(processes[0].cluster.shutdown());
    expect(warningsOf(processes[0])).toContainEqual(expect.stringContaining('the store lacks'));
    store.isDown = false;
    await wait(3);
    expect(codesOf(heir)).not.toContain('store');
    heir.kill();
    expect(await survivors()).toEqual({ plain: 1, login: 2 });
  });

  test('onOutage lets acknowledged writes go on', async () => {
    const { maps, store, settle } = await started(['a', 'b'], {
      persist: { onOutage: 'continue' },
    });
    store.isDown = true;
    await settle(maps[0].set('login', 1, WAIT));
    expect(await maps[1].get('login')).toBe(1);
  });

  test('a cold start is not ready', async () => {
    const { maps, store, settle, wait, coldStart } = await started(['a']);
    await settle(maps[0].set('a', 1, WAIT));
    store.isDown = true;
    const { cluster } = await coldStart();
    expect(cluster.status()).toMatchObject({ ready: false });
    await expect(settle(cluster.map('m').get('a'))).rejects.toThrow('connection refused');
    store.isDown = false;
    await wait(2);
    expect([cluster.status().ready, await cluster.map('m').get('a')]).toEqual([true, 1]);
  });
});

test.each(['shutdown', 'close'])('%s() of the last member loses nothing', async (method) => {
  const { maps, processes, settle, survivors } = await started(['a'], { join: [] });
  await maps[0].set('a', 1);
  await settle(processes[0].cluster[method]());
  expect(warningsOf(processes[0])).toEqual([]);
  expect(await survivors()).toEqual({ a: 1 });
});

test('running members rewrite a restored backup, also where their tombstones are gone', async () => {
  const { maps, store, wait, survivors } = await started(['a', 'b'], {
    maps: { tombstoneTtlMs: 10_000 },
  });
  await Promise.all([maps[0].set('logout', 1), maps[0].set('kept', 1)]);
  await wait(1);
  const backup = store.backup();
  await Promise.all([maps[0].delete('logout'), maps[1].set('later', 1)]);
  await wait(120);
  store.contents = backup;
  await wait(10);
  expect(await survivors()).toEqual({ kept: 1, later: 1 });
});

test('a rolling deploy that turns persistence on stores what the members hold, and keeps what they never had', async () => {
  const maps = { tombstoneTtlMs: 10_000 };
  const { world, store, processes, settle, wait, survivors, ...first } = await started(['a']);
  await settle(first.maps[0].set('unseen', 1, WAIT));
  processes[0].kill();
  await wait(60);
  const [old] = await world.start(['old'], { join: [], maps });
  await settle(old.cluster.map('m').set('a', 1, WAIT));
  await old.cluster.map('m').delete('forgotten');
  await wait(20);
  processes.push(...(await world.start(['b'], { join: [old.host], maps, persist: { store } })));
  await old.cluster.map('m').set('b', 2);
  await settle(old.cluster.shutdown());
  await wait(1);
  expect(await survivors()).toEqual({ unseen: 1, a: 1, b: 2 });
});

test('a delete holds when persistence is turned off and on again by rolling deploys', async () => {
  const maps = { tombstoneTtlMs: 10_000 };
  const { world, store, processes, settle, wait, survivors } = await started(['a'], { maps });
  const deploy = async (options) => {
    const [old] = processes.splice(0);
    processes.push(...(await world.start(['b'], { join: [old.host], maps, ...options })));
    await settle(old.cluster.shutdown());
  };
  for (const key of ['ann', 'bob']) await processes[0].cluster.map('m').set(key, 1);
  await deploy({});
  await processes[0].cluster.map('m').delete('bob');
  await wait(20);
  await deploy({ persist: { store } });
  expect(await survivors()).toEqual({ ann: 1 });
});

test('a rolling deploy on one database neither reads nor rewrites its rows', async () => {
  const { world, store, processes, maps, settle, wait } = await started();
  for (const key of range(100)) await maps[0].set(key, 1);
  await wait(60);
  const running = [...processes];
  for (const old of processes) {
    const join = running.map(({ host }) => host);
    running.push(...(await world.start(['new'], { join, persist: { store } })));
    await settle(old.cluster.shutdown());
    running.shift();
  }
  expect([store.savedItems, store.loadedItems]).toEqual([100, 0]);
});

test.each([undefined, 5000])(
  'a stale file waits for its peers for peerWaitMs: %s',
  async (peerWaitMs) => {
    const { world, store, processes, maps, settle, wait, coldStart } = await started(['a']);
    const others = await world.start(['b'], { persist: { store: new MemoryStore(world.runtime) } });
    await settle(maps[0].set('a', 1, WAIT));
    await settle(processes[0].cluster.shutdown());
    others[0].kill();
    const stale = await coldStart({ persist: { store, peerWaitMs } });
    await wait((peerWaitMs ?? 25_000) / 1000 - 4);
    expect(stale.cluster.status().reasons[0].message).toContain('may be out of date');
    await wait(2);
    expect([stale.cluster.status().ready, await stale.cluster.map('m').get('a')]).toEqual([
      true,
      1,
    ]);
    expect(warningsOf(stale)).toEqual([
      'this member is not ready yet',
      expect.stringContaining('starting without members'),
    ]);
  },
);

test('two clusters with one label and one database say so', async () => {
  const { world, store, processes, wait } = await started(['a']);
  processes.push(...(await world.start(['b'], { join: [], persist: { store } })));
  await wait(20);
  for (const process of processes) {
    expect(codesOf(process)).toEqual(['store']);
    expect(warningsOf(process)).toContainEqual(expect.stringContaining('its own label'));
  }
});

test('with a file for each member, an acknowledged write is in all, even while a peer is slow', async () => {
  const { world, processes, maps, settle, wait } = await started(['a']);
  const files = [1, 2].map(() => new MemoryStore(world.runtime));
  for (const store of files) processes.push(...(await world.start(['b'], { persist: { store } })));
  await wait(5);
  const slow = processes[2].freeze();
  await maps[0].set('a', 1);
  await wait(1.1);
  slow[Symbol.dispose]();
  await settle(maps[0].set('b', 2, WAIT));
  expect(files.map(({ contents }) => contents.rows.size)).toEqual([2, 2]);
});

test('a restore right after an outage is noticed by a member that stops at once', async () => {
  const { maps, store, processes, settle, wait, survivors } = await started(['a']);
  await settle(maps[0].set('logout', 1, WAIT));
  const backup = store.backup();
  await settle(Promise.all([maps[0].delete('logout', WAIT), maps[0].set('later', 1, WAIT)]));
  store.isDown = true;
  await wait(6);
  Object.assign(store, { isDown: false, contents: backup });
  await settle(processes[0].cluster.shutdown());
  expect(await survivors()).toEqual({ later: 1 });
});

test('a cluster can move away from a database that is down', async () => {
  const { world, store, processes, settle } = await started(['a']);
  store.isDown = true;
  const next = new MemoryStore(world.runtime);
  const [heir] = await world.start(['b'], { persist: { store: next } });
  await settle(heir.cluster.map('m').set('login', 1, WAIT));
  await settle(processes[0].cluster.shutdown());
  expect(next.contents.rows.size).toBe(1);
});

test('members that started during an outage save their writes within 2 s of its end', async () => {
  const { world, store, processes, settle, wait } = await started(['a']);
  store.isDown = true;
  const heirs = await world.start(['b', 'c'], { persist: { store } });
  await settle(Promise.all(heirs.map(({ cluster }, at) => cluster.map('m').set(`${at}`, 1))));
  await wait(1);
  await settle(processes[0].cluster.shutdown());
  store.isDown = false;
  await wait(2);
  expect(store.contents.rows.size).toBe(2);
});

test('after a clock was a year ahead, new writes beat the stored ones, even before those are loaded', async () => {
  const { maps, store, processes, settle, wait, coldStart } = await started(['a']);
  processes[0].setSkewMs(365 * 86_400_000);
  await settle(maps[0].set('a', 'old', WAIT));
  store.isDown = true;
  const map = (await coldStart()).cluster.map('m');
  await map.set('a', 'new');
  store.isDown = false;
  await wait(3);
  expect([await map.get('a'), store.contents.rows.get('["m","a"]')?.item.json]).toEqual([
    'new',
    '"new"',
  ]);
});

test('stored maps beyond the memory budget fail the start, and stay stored', async () => {
  const { maps, store, settle, coldStart } = await started(['a']);
  await settle(Promise.all(range(100).map((key) => maps[0].set(key, 'x'.repeat(1000), WAIT))));
  const { cluster } = await coldStart({ memory: { maxBytes: 50_000 } });
  await expect(settle(cluster.ready())).rejects.toThrow('raise the heap limit');
  await expect(settle(cluster.map('m').get('1'))).rejects.toThrow(PersistError);
  expect([cluster.status().ready, store.contents.rows.size]).toEqual([false, 100]);
});
