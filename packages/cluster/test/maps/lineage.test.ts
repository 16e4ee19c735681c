import { describe, expect, test } from 'vitest';
import { PersistError } from '../../src/index.ts';
import { World, warningsOf } from '../support/world.ts';
import { MemoryStore } from './memory-store.ts';

const WAIT = { waitForReplicas: true };
const REFUSAL = /holds the lineage (\S+), but the running cluster has the lineage \w{16}/;

function operator(tombstoneTtlMs = 10_000) {
  const world = new World();
  const settle = (promise) => world.runtime.settle(promise);
  const wait = (seconds) => world.runtime.runFor(seconds * 1000);
  const empty = () => new MemoryStore(world.runtime);
  async function start(store = empty(), peer = undefined, persist = {}) {
    const [process] = await world.start(['web'], {
      join: peer ? [peer.host] : [],
      maps: { tombstoneTtlMs },
      persist: { store, peerWaitMs: 0, ...persist },
    });
    const { cluster } = process;
    const map = cluster.map('m');
    return {
      ...process,
      store,
      set: (key, value) => settle(map.set(key, value, WAIT)),
      delete: (key) => settle(map.delete(key, WAIT)),
      read: async () => Object.fromEntries(await settle(map.entries())),
      ready: () => settle(cluster.ready()),
      stop: () => settle(cluster.shutdown()),
      meet: ({ host }) => settle(cluster.kv.memberlist.join([`${host}:7946`])).then(() => wait(3)),
    };
  }
  /** Production runs. Staging has stopped, after later writes to the same keys. */
  async function environments(origin = 'empty') {
    const production = await start();
    await production.set('mode', 'live');
    await production.set('ann', 1);
    await wait(6);
    const dump = production.store.copy();
    await wait(1);
    const staging = await start(origin === 'empty' ? empty() : dump);
    await staging.set('mode', 'sandbox');
    await staging.delete('ann');
    await wait(20);
    await staging.stop();
    return { production, staging };
  }
  return { world, wait, empty, start, environments };
}

/** Leaves a database as release 0.2.0 writes it. */
function removeLineage({ contents }) {
  const { lineage: _, ...rest } = JSON.parse(contents.checkpoint.text);
  contents.checkpoint = { ...contents.checkpoint, text: JSON.stringify(rest) };
}

describe.each(['empty', "from production's dump"])('a staging that began %s', (origin) => {
  const LIVE = { mode: 'live', ann: 1 };

  test.each(['this release', '0.2.0'])(
    'is refused, and neither side changes: %s',
    async (release) => {
      const { start, environments } = operator();
      const { production, staging } = await environments(origin);
      if (release === '0.2.0') removeLineage(staging.store);
      const before = staging.store.backup();
      const mistaken = await start(staging.store, production, { secrets: ['of production'] });
      await expect(mistaken.ready()).rejects.toThrow(REFUSAL);
      await expect(mistaken.read()).rejects.toThrow(PersistError);
      await expect(mistaken.cluster.map('m').set('lost', 1)).rejects.toThrow(REFUSAL);
      await production.set('bob', 1);
      await mistaken.stop();
      expect(staging.store.contents).toEqual(before);
      expect(await production.read()).toEqual({ ...LIVE, bob: 1 });
    },
  );

  test('is refused by a process that has loaded it before it finds production', async () => {
    const { start, environments } = operator();
    const { production, staging } = await environments(origin);
    const mistaken = await start(staging.store);
    await mistaken.meet(production);
    await expect(mistaken.ready()).rejects.toThrow(REFUSAL);
    await production.set('bob', 1);
    await mistaken.stop();
    expect(await production.read()).toEqual({ ...LIVE, bob: 1 });
    expect(await (await start(staging.store)).read()).toEqual({ mode: 'sandbox' });
  });

  test('is left alone when it takes the place of a running database', async () => {
    const { start, wait, environments } = operator();
    const { production, staging } = await environments(origin);
    const { store } = production;
    const own = store.contents;
    store.contents = staging.store.backup();
    await expect(production.set('bob', 1)).rejects.toThrow(REFUSAL);
    await wait(6);
    expect(production.cluster.status().ready).toBe(false);
    expect(store.contents).toEqual(staging.store.contents);
    store.contents = own;
    await wait(6);
    expect(production.cluster.status().healthy).toBe(true);
    production.kill();
    expect(await (await start(store)).read()).toEqual({ ...LIVE, bob: 1 });
  });

  test('is left alone when it was down at the start', async () => {
    const { start, wait, environments } = operator();
    const { production, staging } = await environments(origin);
    const before = staging.store.backup();
    staging.store.isDown = true;
    const mistaken = await start(staging.store, production);
    await mistaken.cluster.map('m').set('bob', 1);
    staging.store.isDown = false;
    await wait(6);
    expect(mistaken.cluster.status().ready).toBe(false);
    expect(mistaken.cluster.status().reasons[0].message).toMatch(REFUSAL);
    await mistaken.stop();
    expect(staging.store.contents).toEqual(before);
    expect(await production.read()).toEqual({ ...LIVE, bob: 1 });
  });

  test('is merged by mergeLineage, if that names it', async () => {
    const { start, environments } = operator();
    const { production, staging } = await environments(origin);
    await production.set('bob', 1);
    const refused = await start(staging.store, production, { mergeLineage: 'another' });
    const [, mergeLineage] = REFUSAL.exec(await refused.ready().catch(String));
    await start(staging.store, production, { mergeLineage });
    expect(await production.read()).toMatchObject({ mode: 'sandbox', bob: 1 });
  });
});

test.each(['this release', '0.2.0'])(
  'a copy that was written to while production was stopped is refused: %s',
  async (release) => {
    const { start, wait } = operator();
    const old = await start();
    await old.set('ann', 1);
    await old.stop();
    await wait(1);
    const staging = await start(old.store.copy());
    await staging.set('tester', 1);
    await staging.stop();
    await wait(1);
    if (release === '0.2.0') for (const { store } of [old, staging]) removeLineage(store);
    const mistaken = await start(staging.store, await start(old.store));
    await expect(mistaken.ready()).rejects.toThrow(REFUSAL);
  },
);

test('files of 0.2.0 that stopped one after the other start together', async () => {
  const { start, empty, wait } = operator();
  const one = await start();
  const other = await start(empty(), one);
  await one.set('count', 1);
  await one.stop();
  await other.set('count', 2);
  await other.stop();
  await wait(1);
  for (const { store } of [one, other]) removeLineage(store);
  const first = await start(one.store, undefined, { peerWaitMs: 25_000 });
  const second = await start(other.store, first);
  expect([await first.read(), await second.read()]).toEqual([{ count: 2 }, { count: 2 }]);
});

test('a copy that was only read is refused while it is in use, and accepted afterwards', async () => {
  const { start, wait } = operator();
  const production = await start();
  await production.set('ann', 1);
  const reader = await start(production.store.copy());
  await production.delete('ann');
  await expect((await start(reader.store, production)).ready()).rejects.toThrow(REFUSAL);
  await wait(20);
  reader.kill();
  expect(await (await start(reader.store, production)).read()).toEqual({});
});

test.each(['a file each', 'one database'])(
  'replicas that start apart with %s merge, also after a restart',
  async (kind) => {
    const { start, empty } = operator();
    const shared = empty();
    const stores = [0, 1, 2].map(() => (kind === 'one database' ? shared : empty()));
    const expected = {};
    for (const round of [0, 1]) {
      const replicas = [];
      for (const [at, store] of stores.entries()) {
        replicas.push(await start(store));
        await replicas[at].set(`${round} ${at}`, 1);
        expected[`${round} ${at}`] = 1;
      }
      for (const at of [2, 1]) await replicas[at].meet(replicas[0]);
      for (const replica of replicas) expect(await replica.read()).toEqual(expected);
      for (const replica of replicas) replica.kill();
    }
  },
);

test.each(['lost', 'stale'])(
  'a replica whose file is %s can start first and take writes',
  async (kind) => {
    const { start, empty } = operator();
    const one = await start();
    const other = await start(empty(), one);
    await one.stop();
    const third = await start(empty(), other);
    await other.set('ann', 1);
    for (const replica of [other, third]) replica.kill();
    const first = await start(kind === 'lost' ? empty() : one.store);
    await first.set('bob', 1);
    for (const { store } of [other, third])
      expect(await (await start(store, first)).read()).toEqual({ ann: 1, bob: 1 });
  },
);

test.each(['at its start', 'later'])(
  'a file that joins a new cluster %s is merged with one warning',
  async (when) => {
    const { start, empty, wait } = operator();
    const one = await start();
    const other = await start(empty(), one);
    await one.set('ann', 1);
    await wait(6);
    for (const replica of [one, other]) replica.kill();
    await wait(1);
    const first = await start();
    await first.set('bob', 1);
    const second = await start(one.store, when === 'later' ? undefined : first);
    await second.meet(first);
    const third = await start(other.store, first);
    expect(await third.read()).toEqual({ ann: 1, bob: 1 });
    const count = (replica) =>
      warningsOf(replica).filter((each) => /lost volume/.test(each)).length;
    expect([second, third].map(count)).toEqual([1, 0]);
  },
);

test.each(['at its start', 'later'])(
  'an unrelated file that joins %s is refused once the cluster is older than its tombstones',
  async (when) => {
    const { start, empty, wait } = operator();
    const one = await start();
    const other = await start(empty(), one);
    await one.set('ann', 1);
    await wait(6);
    for (const replica of [one, other]) replica.kill();
    await wait(1);
    const first = await start();
    await first.set('bob', 1);
    await first.delete('ann');
    await wait(20);
    const second = await start(one.store, when === 'later' ? undefined : first);
    await second.meet(first);
    expect(await first.read()).toEqual({ bob: 1 });
    const [, mergeLineage] = REFUSAL.exec(await second.ready().catch(String));
    await second.stop();
    await (await start(one.store, first, { mergeLineage })).ready();
    expect(await first.read()).toEqual({ ann: 1, bob: 1 });
  },
);

test.each([
  [2, 2, 'together'],
  [2, 3, 'apart'],
  [3, 1, 'together'],
  [1, 2, 'together'],
])('%i files are accepted after %i empty ones have started %s', async (before, added, how) => {
  // Starting apart takes longer than 10 s.
  const { start, empty, wait } = operator(60_000);
  const old = [await start()];
  while (old.length < before) old.push(await start(empty(), old[0]));
  await old[0].set('ann', 1);
  for (const replica of old.toReversed()) await wait(6).then(replica.stop);
  await wait(10);
  const first = await start();
  for (let count = 1; count < added; count += 1)
    await (await start(empty(), how === 'apart' ? undefined : first)).meet(first);
  await first.set('bob', 1);
  for (const { store } of old)
    expect(await (await start(store, first)).read()).toEqual({ ann: 1, bob: 1 });
});

test('a cluster that has written to an empty database does not take the real one by itself', async () => {
  const { start } = operator();
  const real = await start();
  await real.set('ann', 1);
  await real.stop();
  const [idle, busy] = [await start(), await start()];
  await busy.set('bob', 1);
  await expect((await start(real.store, busy)).ready()).rejects.toThrow(REFUSAL);
  expect(await (await start(real.store, idle)).read()).toEqual({ ann: 1 });
});

describe('values that were dropped without a tombstone', () => {
  async function dropped() {
    const tools = operator();
    const { start, wait } = tools;
    const old = await start();
    for (const key of ['ann', 'bob']) await old.set(key, 1);
    const copy = old.store.copy();
    for (const key of ['ann', 'bob']) await old.delete(key);
    await wait(20);
    const next = await start(copy, old);
    await old.stop();
    expect(await next.read()).toEqual({});
    const { fields } = next.log.lines.find(({ message }) => message.startsWith('dropped'));
    return { ...tools, next, option: { recoverDropped: fields.batch } };
  }

  test('are recovered once, and replace no later write', async () => {
    const { start, wait, next, option } = await dropped();
    await next.set('bob', 2);
    await start(next.store, next, option);
    expect(await next.read()).toEqual({ ann: 1, bob: 2 });
    await next.delete('ann');
    await wait(20);
    const again = await start(next.store, next, option);
    expect(await again.read()).toEqual({ bob: 2 });
    expect(warningsOf(again)).toEqual([expect.stringContaining('nothing to recover')]);
  });

  test.each([
    [6.9, { ann: 1, bob: 1 }],
    [7.1, {}],
  ])('are kept for 7 days: after %d', async (days, expected) => {
    const { start, wait, next, option } = await dropped();
    await next.stop();
    await wait(days * 86_400);
    expect(await (await start(next.store, await start(next.store), option)).read()).toEqual(
      expected,
    );
  });
});
