import { setTimeout as delay } from 'node:timers/promises';
import { joinKv } from '@ml/kv/node';
import { afterEach, expect, test, vi } from 'vitest';
import { joinRing, ringCodec } from '../src/index.ts';

const local = { host: '127.0.0.1', port: 0, log: false, codecs: [ringCodec] };
/** More than start or stop in one turn of the event loop. */
const KEYS = Array.from({ length: 500 }, (_, at) => `key-${at}`);

afterEach(() => vi.useRealTimers());

test.each(['basic', 'classic'])(
  'a %s instance with tasks shuts down under fake timers',
  async (lifecycler) => {
    vi.useFakeTimers();
    const kv = await joinKv(local);
    const ring = await joinRing({ kv, name: 'workers', lifecycler });
    const tasks = ring.runPerKey(KEYS, () => {});
    await vi.advanceTimersByTimeAsync(200);
    expect(tasks.owned).toHaveLength(KEYS.length);
    await kv.shutdown();
    expect([kv.state.type, tasks.list()]).toEqual(['terminated', []]);
  },
);

test.each([
  ['real', undefined],
  ['fake', undefined],
  ['fake', () => new Promise(() => {})],
])(
  'a store that is disposed of under %s timers leaves, with the flush %s',
  async (timers, flush) => {
    await using stays = await joinKv(local);
    const { ring } = await joinRing({ kv: stays, name: 'workers', mode: 'observer' });
    const goes = await joinKv({ ...local, join: stays.identity.addr });
    await joinRing({ kv: goes, name: 'workers', flush });
    while (ring.instances.length === 0) await delay(5);
    if (timers === 'fake') vi.useFakeTimers();
    await goes.values().set('last', 1);
    await goes[Symbol.asyncDispose]();
    const seen = async () => [
      stays.memberlist.member(goes.name).state,
      ring.instances,
      await stays.values().get('last'),
    ];
    await expect.poll(seen, { timeout: 10_000 }).toEqual(['left', [], 1]);
  },
);

test('a task can await its own shutdown under fake timers that stand still', async () => {
  vi.useFakeTimers();
  const kv = await joinKv(local);
  const ring = await joinRing({ kv, name: 'workers' });
  await new Promise((resolve) => ring.runPerKey(['a'], async () => resolve(await kv.shutdown())));
  expect(kv.state.type).toBe('terminated');
});
