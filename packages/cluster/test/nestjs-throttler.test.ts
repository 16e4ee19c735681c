import { expect, test } from 'vitest';
import { throttlerStorage } from '../src/adapters/nestjs-throttler.ts';
import { World } from './support/world.ts';

/** Each hit goes to the next of three replicas. The limit is 2 in 10 s. */
async function start(blockMs: number) {
  const world = new World();
  const processes = await world.start(['a', 'b', 'c']);
  const storages = processes.map(({ cluster }) => throttlerStorage(cluster));
  let turn = 0;
  const hit = (name = 'default') =>
    world.runtime.settle(storages[turn++ % 3].increment('ann', 10_000, 2, blockMs, name));
  for (const totalHits of [1, 2])
    expect(await hit()).toMatchObject({ totalHits, isBlocked: false });
  return { world, processes, hit };
}

test.each([60, 4])(
  'a block lasts its %i s, whatever the window and further hits',
  async (blockS) => {
    const { world, hit } = await start(blockS * 1000);
    expect(await hit()).toMatchObject({ totalHits: 3, isBlocked: true, timeToBlockExpire: blockS });
    await world.runtime.runFor((blockS - 1) * 1000);
    expect(await hit()).toMatchObject({ isBlocked: true, timeToBlockExpire: 1 });
    expect(await hit('other')).toMatchObject({ totalHits: 1, isBlocked: false });
    await world.runtime.runFor(1000);
    expect(await hit()).toMatchObject({ totalHits: 1, timeToExpire: 10, isBlocked: false });
  },
);

test('with a blockDuration of 0, a client waits for the end of its window', async () => {
  const { world, hit } = await start(0);
  await world.runtime.runFor(7000);
  expect(await hit()).toMatchObject({ isBlocked: true, timeToBlockExpire: 3 });
  await world.runtime.runFor(3000);
  expect(await hit()).toMatchObject({ isBlocked: false });
});

test('wrong options are refused', async () => {
  const [{ cluster }] = (await start(0)).processes;
  expect(() => throttlerStorage(cluster, { prefix: 'a' })).toThrow('unknown option "prefix"');
  expect(() => throttlerStorage(cluster, { maxBytes: 1e6 })).toThrow('give it to the first call');
});
