import { portOf } from '@ml/kv/internal';
import { expect, test, vi } from 'vitest';
import { cluster, seeds } from './support/stores.ts';

async function watched(link) {
  const world = cluster(1, link);
  const { runtime } = world;
  const worker = await world.start(1, []);
  const { kv } = await runtime.settle(world.openStore(2, seeds(1)));
  const list = async (key = worker.ring.ring.key) => {
    await runtime.runFor(50);
    return await runtime.settle(portOf(kv).tasks.list(kv.memberlist.member(worker.kv.name), key));
  };
  return { ...world, ...worker, asker: kv, list };
}

test.each([{}, { mode: 'datagram', loss: 0.1 }])(
  'lists all pages of all calls (%j)',
  async (link) => {
    const { ring, list } = await watched(link);
    const keys = Array.from({ length: 1200 }, (_, at) => `key-${at}`);
    const first = ring.runPerKey(keys, () => undefined);
    ring.runPerKey([], vi.fn());
    ring.runPerKey([], vi.fn(), { handover: { name: 'orders' } });
    const reports = await list();
    expect(reports.map(({ call }) => call)).toEqual(['', '#2', 'orders']);
    expect(reports[0]).toMatchObject({ instance: 'i1', keyCount: 1200 });
    expect(reports[0].tasks.map(({ key }) => key)).toEqual(keys);
    expect(await list('another ring')).toEqual([]);
    void first.close();
    expect(await list()).toHaveLength(2);
  },
);

const refused = Object.assign(new TypeError('password=hunter2'), { code: 'EAUTH' });

test.each([
  [refused, false, 'TypeError EAUTH'],
  [refused, true, 'TypeError EAUTH: password=hunter2'],
  ['password=hunter2', false, 'a string'],
  [{ name: 'login as a:hunter2 failed', code: 401 }, false, '401'],
])('reports %o with shareErrorMessages: %s', async (error, shareErrorMessages, lastError) => {
  const { ring, list } = await watched();
  ring.runPerKey(['a'], () => Promise.reject(error), { shareErrorMessages, onError: vi.fn() });
  const [{ tasks }] = await list();
  expect(tasks).toEqual([{ key: 'a', state: 'failing', failures: 1, lastError, waitingFor: [] }]);
});

test('long and malformed keys are shortened, and stay distinct', async () => {
  const { ring, list } = await watched();
  ring.runPerKey(['a'.repeat(9000), 'a'.repeat(9001), '\ud800', '\ud801'], vi.fn());
  const keys = (await list())[0].tasks.map(({ key }) => key);
  expect(new Set(keys.filter(({ length }) => length < 300)).size).toBe(4);
});

test('a worker that does not answer is unknown', async () => {
  const { ring, list, pause } = await watched();
  ring.runPerKey(['a'], vi.fn());
  pause();
  expect(await list()).toBeUndefined();
});

test('a crashed member is unknown although another one answers at its address', async () => {
  const { runtime, ring, kv, asker, list } = await watched();
  ring.runPerKey(['a'], vi.fn());
  expect(await list()).toHaveLength(1);
  const crashed = { ...asker.memberlist.member(kv.name), name: 'predecessor' };
  expect(await runtime.settle(portOf(asker).tasks.list(crashed, ring.ring.key))).toBeUndefined();
});

test('with balance, the warning about unserved keys names the maxTasks that suffices', async () => {
  const { grow, runtime, warnings } = cluster();
  const keys = Array.from({ length: 290 }, (_, at) => `key-${at}`);
  const rings = (await grow(3)).map(({ ring }) => ring);
  const served = async (maxTasks) => {
    const calls = rings.map((ring) => ring.runPerKey(keys, vi.fn(), { balance: true, maxTasks }));
    await runtime.runFor(100);
    return calls.flatMap(({ owned }) => owned).length;
  };
  expect(await served(97)).toBeLessThan(290);
  expect(warnings()[0]).toMatch(/raise maxTasks to 106$/);
  expect(await served(106)).toBe(290);
});
