import { AsyncLocalStorage } from 'node:async_hooks';
import { memoryMetrics } from '@ml/metrics';
import { AbortedError, sleep } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import { joinRing } from '../src/index.ts';
import { cluster, seeds } from './support/stores.ts';
import { workers } from './support/workers.ts';

const SHARDS = Array.from({ length: 12 }, (_, at) => `shard-${at}`);
const aborted = (signal) => new Promise((resolve) => signal.addEventListener('abort', resolve));
const states = (tasks) => Object.fromEntries(tasks.list().map(({ key, state }) => [key, state]));

/** Runs each task until its abort and `cleanUp`. `events` has the starts and the aborts. */
function serve(ring, keys, options = {}, cleanUp = () => undefined) {
  const events = [];
  const task = async (key, { signal, value }) => {
    events.push(`${key}=${value}`);
    await aborted(signal);
    events.push(`${key} ${signal.reason.type}`);
    await cleanUp();
  };
  return Object.assign(ring.runPerKey(keys, task, options), { events });
}

describe('keys from the store', () => {
  async function single(schema) {
    const world = cluster();
    const { kv, ring } = await world.start(1, []);
    const sites = kv.values({ prefix: 'sites/', schema });
    const write = async (key, value) => {
      await kv.values().set(`sites/${key}`, value);
      await world.runtime.runFor(10);
    };
    return { ...world, kv, ring, sites, write };
  }

  test.each([false, true])('a task follows its own value only (balance: %s)', async (balance) => {
    const { runtime, kv, ring, sites, write } = await single();
    await write('x', 1);
    const tasks = serve(ring, sites, { balance });
    await kv.values().set('other', 1);
    await write('y', null);
    await write('x', 1);
    await write('x', 2);
    await sites.delete('x');
    await runtime.runFor(10);
    expect(() => tasks.setKeys([])).toThrow('the keys come from the store');
    await runtime.settle(kv.shutdown());
    expect(tasks.events).toEqual(['x=1', 'y=null', 'x changed', 'x=2', 'x removed', 'y shutdown']);
  });

  test('a value that the schema refuses does not end its task', async () => {
    const { ring, sites, write, warnings } = await single({ parse: (text) => text.toUpperCase() });
    const { events } = serve(ring, sites);
    for (const value of ['a', 1, 'b']) await write('x', value);
    expect(events).toEqual(['x=A', 'x changed', 'x=B']);
    expect(warnings()).toEqual([
      expect.stringContaining('the schema refuses'),
      expect.stringContaining('last good value'),
    ]);
  });

  test('a retry gets the stored value, whatever the failed task did to its own', async () => {
    const { runtime, ring, sites, write } = await single({ parse: (text) => new URL(text) });
    const paths = [];
    ring.runPerKey(sites, (_, { value }) => {
      paths.push(value.pathname);
      value.pathname = '/next';
      if (paths.length < 3) throw new Error('down');
    });
    await write('x', 'http://a/first');
    await runtime.runFor(2000);
    expect(paths).toEqual(['/first', '/first', '/first']);
  });

  test('a task that stops slowly restarts once, with the newest value, and keeps its slot', async () => {
    const { runtime, ring, sites, write } = await single();
    const tasks = serve(ring, sites, { maxTasks: 1 }, () => sleep(runtime, 1000));
    await write('x', 0);
    await write('y', 0);
    for (const value of [1, 2, 3]) await write('x', value);
    expect(states(tasks)).toEqual({ x: 'stopping', y: 'unserved' });
    await runtime.runFor(1000);
    expect(tasks.events).toEqual(['x=0', 'x changed', 'x=3']);
  });

  test('a new value at once restarts a task that has returned or is failing', async () => {
    const { runtime, ring, sites, write } = await single();
    const tasks = ring.runPerKey(sites, (_, { value }) => new URL(value));
    await write('x', 'http://a');
    await write('x', 'no URL');
    await runtime.runFor(60_000);
    expect(states(tasks)).toEqual({ x: 'failing' });
    await write('x', 'http://b');
    expect(tasks.list()).toEqual([
      { key: 'x', state: 'returned', failures: 0, waitingFor: [], passedOver: [] },
    ]);
  });

  test.each([false, true])('a burst is spread over turns (balance: %s)', async (balance) => {
    const { runtime, ring, sites } = await single();
    const { events } = serve(ring, sites, { balance });
    await runtime.runFor(10);
    for (let at = 0; at < 1000; at++) await sites.set(`${at}`, at);
    expect(events.length).toBeLessThanOrEqual(100);
    await runtime.runFor(100);
    expect(events.length).toBe(1000);
  });

  test('no task starts until the values are known, and that holds up no shutdown', async () => {
    const { runtime, start, warnings } = cluster();
    const { kv, ring } = await start(1, seeds(9));
    await kv.values().setDefault('x', 1);
    const { events } = serve(ring, kv.values());
    await runtime.runFor(2000);
    await runtime.settle(kv.shutdown());
    expect([events, warnings().filter((text) => text.includes('following'))]).toEqual([[], []]);
  });

  test.each(['before', 'after'])(
    'tasks follow the values again when those fit, if the store was full %s the call',
    async (when) => {
      const { runtime, kv, write, openStore } = await single();
      await write('x', 1);
      const small = await runtime.settle(openStore(2, seeds(1), { maxBytes: 30_000 }));
      const ring = await runtime.settle(joinRing({ kv: small.kv, name: 'workers' }));
      const fill = async () => {
        await kv.values().set('large', 'x'.repeat(60_000));
        await runtime.runFor(2000);
      };
      if (when === 'before') await fill();
      const tasks = serve(ring, small.kv.values({ prefix: 'sites/' }));
      if (when === 'after') await fill();
      await kv.values().delete('sites/x');
      await write('y', 1);
      await kv.values().delete('large');
      await runtime.runFor(90_000);
      expect(tasks.keys).toEqual(['y']);
      expect(tasks.owner('y')).toBeDefined();
    },
  );

  test('a newcomer with balance starts only its own share', async () => {
    const { runtime, ring, sites, start } = await single();
    for (let at = 0; at < 600; at++) await sites.set(`${at}`, at);
    const first = serve(ring, sites, { balance: true });
    const other = await start(2, seeds(1));
    const second = serve(other.ring, other.kv.values({ prefix: 'sites/' }), { balance: true });
    await runtime.runFor(3000);
    expect(second.events.length).toBe(second.owned.length);
    expect(first.owned.length + second.owned.length).toBe(600);
  });
});

describe('balance', () => {
  test('splits evenly among the instances that can own keys, and names them', async () => {
    const { at, start, runFor } = workers();
    const rings = [await start('a'), await start('b'), await start('c')];
    const all = rings.map((ring) => serve(ring, SHARDS, { balance: true }));
    const loadsAfter = async (change, ms = 10) => {
      await at.settle(Promise.resolve(change));
      await runFor(ms);
      return all.map(({ owned }) => owned.length);
    };
    expect(await loadsAfter()).toEqual([4, 4, 4]);
    for (const tasks of all)
      expect(SHARDS.filter((key) => tasks.owner(key).id === 'b')).toEqual(all[1].owned);
    expect(all[0].owner('no shard')).toBeUndefined();
    const { lifecycler } = rings[2];
    for (const state of ['JOINING', 'LEAVING'])
      expect(await loadsAfter(lifecycler.changeState(state))).toEqual([6, 6, 0]);
    expect(await loadsAfter(lifecycler.changeState('ACTIVE'))).toEqual([4, 4, 4]);
    expect(await loadsAfter(lifecycler.changeReadOnly(true))).toEqual([6, 6, 0]);
    expect((await loadsAfter(rings[1].node.pause(), 10_100))[0]).toBe(12);
  });

  test('weighs by numTokens, whatever the zones, and skips excluded ones', async () => {
    const { start, runFor } = workers();
    const all = [];
    for (const [zone, numTokens] of Object.entries({ a: 64, b: 192, c: 128 })) {
      const config = { numTokens, zoneAwarenessEnabled: true, excludedZones: ['c'] };
      all.push(serve(await start(zone, { instance: { zone }, config }), SHARDS, { balance: true }));
    }
    await runFor(10);
    expect(all.map(({ owned }) => owned.length)).toEqual([3, 9, 0]);
  });
});

describe('maxTasks', () => {
  test('leaves keys unserved at a cold start and on the last survivor, and reports them', async () => {
    const { at, start, runFor, logged } = workers();
    const [metrics, options] = [memoryMetrics(), { balance: true, maxTasks: 6 }];
    const tasks = serve(await start('a', { metrics }), SHARDS, options);
    const seen = async () => {
      await runFor(5000);
      const unserved = metrics.sum('ml_ring_tasks', { state: 'unserved' });
      return [tasks.owned.length, unserved, logged('are unserved').length];
    };
    expect(await seen()).toEqual([6, 6, 1]);
    const b = await start('b');
    expect(await seen()).toEqual([6, 0, 1]);
    const moves = tasks.events.splice(0).filter((event) => event.endsWith(' moved'));
    expect(moves).not.toEqual([]);
    expect(metrics.sum('ml_ring_task_moves_total')).toBe(moves.length);
    await at.settle(b.close());
    expect([await seen(), tasks.events]).toEqual([[6, 6, 2], []]);
  });

  test('counts a task until it has ended', async () => {
    const { at, start, runFor } = workers();
    const tasks = serve(await start('a'), ['x'], { maxTasks: 1 }, () => sleep(at.runtime, 1000));
    await runFor(1);
    tasks.setKeys(['y']);
    await runFor(900);
    expect(states(tasks)).toEqual({ x: 'stopping', y: 'unserved' });
    await runFor(200);
    expect(states(tasks)).toEqual({ y: 'running' });
  });

  test.each([0, -1, 1.5, '2', Number.NaN])('%s is refused', async (maxTasks) => {
    const ring = await workers().start('a');
    expect(() => serve(ring, [], { maxTasks })).toThrow('a positive integer');
  });
});

test('the metrics sum the calls on a ring, and the handle has the last error', async () => {
  const { at, start, runFor } = workers();
  const metrics = memoryMetrics();
  const ring = await start('a', { metrics });
  const counts = () =>
    ['running', 'failing', 'unserved'].map((state) =>
      metrics.value('ml_ring_tasks', { name: 'test', state }),
    );
  serve(ring, ['x', 'y', 'z'], { maxTasks: 2 });
  const lastError = new Error('broken');
  const signals = [];
  const flaky = ring.runPerKey(['x'], (_, { signal }) =>
    signals.push(signal) === 1 ? Promise.reject(lastError) : aborted(signal),
  );
  await runFor(1);
  expect(counts()).toEqual([2, 1, 1]);
  await runFor(1000);
  expect([counts(), metrics.sum('ml_ring_task_failures_total')]).toEqual([[3, 0, 1], 1]);
  expect(flaky.list()).toEqual([
    { key: 'x', state: 'running', failures: 1, lastError, waitingFor: [], passedOver: [] },
  ]);
  await at.settle(ring.close());
  expect(metrics.series('ml_ring_tasks').map(({ value }) => value)).toEqual([0, 0, 0, 0, 0, 0]);
  expect(signals[1].reason).toBeInstanceOf(AbortedError);
  expect(signals[1].reason).toMatchObject({ name: 'AbortedError', code: 'ML_ABORTED' });
});

test('a task has the async context of runPerKey(), and not that of setKeys()', async () => {
  const { start, runFor } = workers();
  const ring = await start('a');
  const context = new AsyncLocalStorage();
  const seen = [];
  const tasks = context.run('start', () => ring.runPerKey([], () => seen.push(context.getStore())));
  await runFor(100);
  context.run('request', () => tasks.setKeys(['new']));
  await runFor(100);
  expect(seen).toEqual(['start']);
});
