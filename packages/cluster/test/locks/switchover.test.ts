import { onAbort } from '@ml/runtime/internal';
import { expect, test } from 'vitest';
import { StoreArbiter } from '../../src/locks/store-arbiter.ts';
import { Fleet } from '../support/fleet.ts';

/** A ticket lock as the database holds it, without expiry. */
function memoryStore() {
  let rows = [];
  let token = 0;
  const sync = async ({ member, claims, leaseMs }) => {
    rows = rows.filter((row) => row.member !== member || claims.some(({ id }) => id === row.id));
    for (const { id, name } of claims)
      if (!rows.some((row) => row.member === member && row.id === id))
        rows.push({ member, id, name, token: ++token });
    const isFirst = (row) => rows.find(({ name }) => name === row.name) === row;
    return rows
      .filter((row) => row.member === member)
      .map((row) => ({ ...row, isFirst: isFirst(row), leftMs: leaseMs }));
  };
  return { openLocks: (options) => new StoreArbiter(options, { sync, close: async () => {} }) };
}

/** Each process campaigns for one lock as soon as it has started. */
function deployment(seed = 1) {
  const store = memoryStore();
  const leaders = new Set();
  const state = { options: {}, mostLeaders: 0 };
  const fleet = new Fleet({
    seed,
    once: () => undefined,
    onStart: (process) =>
      process.cluster.locks(state.options).lead('leader', ({ signal }) => {
        state.mostLeaders = Math.max(state.mostLeaders, leaders.add(process).size);
        onAbort(signal, () => leaders.delete(process));
      }),
  });
  async function start(count: number, hasStore: boolean) {
    state.options = hasStore ? { store } : {};
    const processes = await fleet.start(count);
    await fleet.wait(5);
    return processes;
  }
  return { fleet, leaders, state, start };
}

test.each([1, 2, 3].flatMap((seed) => ['adds', 'removes'].map((change) => [change, seed])))(
  'a rolling deploy that %s the store never has two leaders, seed %i',
  async (change, seed) => {
    const { fleet, leaders, state, start } = deployment(seed);
    for (const old of await start(3, change === 'removes')) {
      await start(1, change === 'adds');
      await fleet.stop([old]);
    }
    await fleet.wait(2);
    expect([state.mostLeaders, leaders.size]).toEqual([1, 1]);
  },
);

test('a member with a store says why it waits, and outwaits a lost member without one', async () => {
  const { fleet, leaders, start } = deployment();
  const [old] = await start(1, false);
  await fleet.wait(20);
  const [next] = await start(1, true);
  const tryOther = () =>
    fleet.runtime.settle(next.cluster.locks().acquire('other', { ifAvailable: true }));
  expect(await tryOther()).toBeNull();
  expect(JSON.stringify(next.cluster.status().reasons)).toContain('takes locks without the store');
  old.lose();
  await fleet.wait(25);
  expect(leaders.has(next)).toBe(false);
  await fleet.wait(15);
  expect(leaders.has(next)).toBe(true);
  expect(await tryOther()).not.toBeNull();
});

test('a member with a store logs why `ifAvailable` gives it no lock', async () => {
  const fleet = new Fleet({ once: () => undefined });
  const [process, rival] = await fleet.start(2);
  const locks = process.cluster.locks({ store: memoryStore() });
  rival.cluster.locks();
  await fleet.wait(5);
  expect(await fleet.runtime.settle(locks.acquire('a', { ifAvailable: true }))).toBeNull();
  expect(fleet.logged.filter((line) => line.includes('without the store'))).toHaveLength(1);
});

test('a hung member delays the first lock of a store by 2 s at most, and does not make it taken', async () => {
  const fleet = new Fleet({ once: () => undefined });
  const [process, hung] = await fleet.start(2);
  await fleet.wait(5);
  hung.pause();
  const from = fleet.runtime.now;
  const locks = process.cluster.locks({ store: memoryStore() });
  expect(await fleet.runtime.settle(locks.acquire('a', { ifAvailable: true }))).not.toBeNull();
  expect(fleet.runtime.now - from).toBeLessThan(2100);
});
