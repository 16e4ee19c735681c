import { sleep } from '@ml/runtime';
import { describe, expect, onTestFinished, test } from 'vitest';
import { cluster, KEYS, seeds } from './support/stores.ts';

/** Two instances. The second runs `task` for one key, and `found` has the checkpoint that its successor starts with. */
async function run(task, { hasCheckpoints } = {}) {
  const { runtime, start } = cluster();
  const config = { numTokens: 8 };
  const stays = await start(1, [], { config });
  const { kv, ring } = await start(2, seeds(1), { config });
  await runtime.runFor(1000);
  const keys = [KEYS.find((key) => ring.owner(key).id === 'i2')];
  const name = `at/${keys[0]}`;
  const read = () => stays.kv.values().get(name);
  const checkpoint = () => sleep(runtime, 3000).then(() => kv.values().set(name, 1));
  const seen = { hasEnded: false, found: [] };
  const optionsAt = (one) => (hasCheckpoints ? { checkpoints: one.values({ prefix: 'at/' }) } : {});
  stays.ring.runPerKey(keys, async () => seen.found.push(await read()), optionsAt(stays.kv));
  const tasks = ring.runPerKey(
    keys,
    async (key, { signal }) => {
      await task({ key, kv, ring, tasks, signal, checkpoint });
      seen.hasEnded = true;
    },
    optionsAt(kv),
  );
  await runtime.runFor(2000);
  return { runtime, seen, read };
}

describe.each([{}, { hasCheckpoints: true }])('with %o', (options) => {
  test.each(
    Object.entries({
      'only starts a shutdown': async ({ kv, checkpoint }) => {
        void kv.shutdown();
        await checkpoint();
      },
      'awaits a shutdown until its abort': async ({ kv, signal, checkpoint }) => {
        await Promise.race([kv.shutdown(), sleep(kv.runtime, 60_000, { signal }).catch(() => {})]);
        await checkpoint();
      },
      'awaits a shutdown beside its work': ({ kv, checkpoint }) =>
        Promise.all([kv.shutdown(), checkpoint()]),
      'awaits a leave of the ring beside its work': ({ ring, checkpoint }) =>
        Promise.allSettled([ring.leave(), checkpoint()]),
      'awaits the end of other tasks': async ({ kv, ring, checkpoint }) => {
        await ring.runPerKey([], () => {}).close();
        void kv.shutdown();
        await checkpoint();
      },
    }),
  )('a task that %s keeps its checkpoint', async (_, task) => {
    const { runtime, seen, read } = await run(task, options);
    await runtime.runFor(22_000);
    expect([seen.hasEnded, await read()]).toEqual([true, 1]);
    if (options.hasCheckpoints) expect(seen.found).toEqual([1]);
  });

  test('a task that races its work against an awaited shutdown gets a second', async () => {
    const { seen, read } = await run(async ({ kv, key }) => {
      const work = sleep(kv.runtime, 900).then(() => kv.values().set(`at/${key}`, 1));
      await Promise.race([work, (async () => await kv.shutdown())()]);
    }, options);
    expect([seen.hasEnded, await read()]).toEqual([true, 1]);
  });

  test.each(['close', Symbol.asyncDispose])('a task can await its own %s', async (method) => {
    const { seen } = await run(({ tasks }) => tasks[method](), options);
    expect(seen.hasEnded).toBe(true);
  });
});

test('a task can await a shutdown in a program that turns stack traces off', async () => {
  const { stackTraceLimit } = Error;
  onTestFinished(() => void Object.assign(Error, { stackTraceLimit }));
  Error.stackTraceLimit = 0;
  const { seen } = await run(({ kv }) => kv.shutdown());
  expect([seen.hasEnded, Error.stackTraceLimit]).toEqual([true, 0]);
});
