import { sleep } from '@ml/runtime';
import { expect, test } from 'vitest';
import { cluster, KEYS, ownerIds, seeds } from './support/stores.ts';

const forever = () => new Promise(() => {});

async function pair(options = {}, task = () => {}) {
  const world = cluster();
  const [stays] = await world.grow(1);
  const goes = await world.start(2, seeds(1), options);
  const tasks = goes.ring.runPerKey(KEYS, task);
  await world.runtime.runFor(3000);
  expect(tasks.owned).not.toEqual([]);
  const timed = async (promise) => {
    const before = world.runtime.now;
    await world.runtime.settle(promise);
    return world.runtime.now - before;
  };
  return { ...world, stays, goes, tasks, timed };
}

test.each(['basic', 'classic'])(
  'a leaving store takes its %s instance along, and lookups go on',
  async (lifecycler) => {
    const { stays, goes, tasks, timed, warnings } = await pair({ lifecycler });
    expect(await timed(goes.kv.leave())).toBeLessThan(1000);
    expect([ownerIds(stays), ownerIds(goes), tasks.owned]).toEqual([['i1'], ['i1'], []]);
    expect(stays.ring.ring.instance('i2')).toBeUndefined();
    await timed(goes.kv.close().then(() => goes.ring.close()));
    expect(warnings()).toEqual([]);
  },
);

test('what flush() writes during a shutdown is handed over', async () => {
  const flush = async () => {
    await sleep(goes.kv.runtime, 3000);
    await goes.kv.values().set('last', 1);
  };
  const { stays, goes, timed } = await pair({ flush });
  await timed(Promise.all([goes.kv.shutdown(), goes.kv.shutdown('SIGTERM')]));
  expect(await stays.kv.values().get('last')).toBe(1);
  await expect(goes.kv.ready()).rejects.toHaveProperty('code', 'ML_KV_CLOSED');
});

test.each([
  ['a flush', { flush: forever }, undefined],
  ['a task', {}, forever],
  ['a final sleep', { lifecycler: 'classic', config: { finalSleepMs: 600_000 } }, undefined],
])(
  '%s that does not end costs neither the timeout nor the handover, and leaves no timer',
  async (_, options, task) => {
    const { runtime, stays, goes, timed } = await pair(options, task);
    await goes.kv.values().set('last', 1);
    expect(await timed(goes.kv.shutdown({ timeoutMs: 3000 }))).toBeLessThanOrEqual(3000);
    expect(stays.ring.ring.instance('i2')).toBeUndefined();
    expect(stays.kv.memberlist.member(goes.kv.name).state).toBe('left');
    expect(await stays.kv.values().get('last')).toBe(1);
    await timed(stays.kv.shutdown());
    await runtime.runFor(100);
    expect(runtime.pendingEvents).toBe(0);
  },
);

test('a shutdown ends in time although the only peer hangs', async () => {
  const { stays, goes, timed } = await pair();
  stays.pause();
  expect(await timed(goes.kv.shutdown({ timeoutMs: 2000 }))).toBeLessThanOrEqual(2000);
  expect(goes.kv.state.type).toBe('terminated');
});

test("a ring's shutdown is bounded, and leaves its store open", async () => {
  const { runtime, stays, goes, timed } = await pair({ flush: forever }, forever);
  expect(await timed(goes.ring.shutdown({ timeoutMs: 1000 }))).toBeLessThanOrEqual(1000);
  await goes.kv.values().set('later', 1);
  await runtime.runFor(5000);
  expect(stays.ring.ring.instance('i2')).toBeUndefined();
  expect(await stays.kv.values().get('later')).toBe(1);
});

test('a store that only closes stops the tasks and timers of its ring', async () => {
  const { runtime, stays, goes, tasks, timed } = await pair({}, forever);
  await timed(goes.kv.close());
  expect(tasks.owned).toEqual([]);
  expect(ownerIds(stays)).toEqual(['i1', 'i2']);
  await timed(stays.kv.close());
  await runtime.runFor(100);
  expect(runtime.pendingEvents).toBe(0);
});

test('a shutdown shortens a leave that is under way', async () => {
  const { runtime, stays, goes, timed } = await pair({ flush: forever });
  void goes.kv.leave();
  await runtime.runFor(100);
  await timed(goes.kv.shutdown({ timeoutMs: 3000 }));
  expect(stays.ring.ring.instance('i2')).toBeUndefined();
  expect(stays.kv.memberlist.member(goes.kv.name).state).toBe('left');
});

test.each(['ring', 'kv'])('an observer is not ready once its %s is closed', async (part) => {
  const { runtime, start } = await pair();
  const observer = await start(3, seeds(1), { mode: 'observer' });
  expect(await observer.ring.waitingFor()).toBeUndefined();
  await runtime.settle(observer[part].close());
  expect(await observer.ring.waitingFor()).toBe('the ring is closed');
});

test('a task that starts a shutdown without awaiting it is still waited for', async () => {
  const { stays, goes, timed } = await pair();
  goes.ring.runPerKey(KEYS, async () => {
    void goes.kv.shutdown();
    await sleep(goes.kv.runtime, 3000);
    await goes.kv.values().set('last', 1);
  });
  await timed(goes.kv.ended());
  expect(await stays.kv.values().get('last')).toBe(1);
});

test.each([1, 2])(
  'the last %i members name themselves as owners after their stores left',
  async (count) => {
    const { runtime, grow } = cluster();
    const all = await grow(count);
    await runtime.settle(Promise.all(all.map(({ kv }) => kv.leave())));
    expect(all.map(ownerIds)).toEqual(all.map(({ kv }) => [kv.identity.id]));
  },
);

test('a last member with only a ring does not warn of lost values', async () => {
  const { runtime, start, warnings } = cluster();
  const { kv } = await start(1, seeds(2));
  await runtime.settle(kv.shutdown());
  expect(warnings().join()).not.toContain('lost');
});

test.each([
  ['runs', () => {}, false],
  ['has left', (other) => other.kv.shutdown(), true],
  ['has crashed', (other) => other.kv.close(), true],
])(
  'long after a shutdown, owner() considers that the other instance %s',
  async (_, stop, isLast) => {
    const { runtime, grow } = cluster();
    const [other, { kv, ring }] = await grow(2);
    void stop(other);
    await runtime.runFor(15_000);
    await runtime.settle(kv.shutdown());
    await runtime.runFor(25_000);
    if (isLast) expect(ring.owner('key').id).toBe('i2');
    else expect(() => ring.owner('key')).toThrow('heartbeat');
  },
);
