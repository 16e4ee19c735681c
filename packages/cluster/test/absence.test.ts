import { expect, test } from 'vitest';
import { type Process, World } from './support/world.ts';

/** The events of a process that say it was excluded, from now on. */
function exclusionsOf({ cluster }: Process): unknown[] {
  const seen: unknown[] = [];
  void (async () => {
    for await (const event of cluster.events()) if (event.type === 'excluded') seen.push(event);
  })();
  return seen;
}

async function hang(world: World, process: Process, ms: number): Promise<void> {
  using _frozen = process.freeze();
  await world.runtime.runFor(ms);
}

test.each([
  [2, 8000],
  [3, 8000],
  [3, 120_000],
  [5, 20_000],
])(
  'one of %i members that wakes after %i ms learns that others had its keys',
  async (count, ms) => {
    const world = new World(count);
    const all = await world.start([...'abcde'].slice(0, count));
    const [sleeper, ...others] = all.toReversed();
    const [seen, ...seenByOthers] = [sleeper, ...others].map(exclusionsOf);
    const key = [...'abcdefghijklmnopqrstuvwxyz'].find((each) => sleeper.cluster.isMine(each));
    sleeper.cluster.handle('hasLearned', () => seen.length > 0);
    await world.runtime.runFor(5000);
    await hang(world, sleeper, ms);
    expect(others[0].cluster.owner(key).id).not.toBe(sleeper.cluster.self.id);
    expect(await world.runtime.settle(sleeper.cluster.ask(key, 'hasLearned', 0))).toBe(true);
    await world.runtime.runFor(20_000);
    expect(seen).toContainEqual({ type: 'excluded', member: sleeper.cluster.self });
    expect(seenByOthers.flat()).toEqual([]);
  },
);

test.each([
  [1, 60_000],
  [3, 4000],
])('one of %i members that keeps its keys through %i ms hears nothing', async (count, ms) => {
  const world = new World();
  const [a] = await world.start([...'abc'].slice(0, count));
  await world.runtime.settle(a.cluster.ready());
  const seen = exclusionsOf(a);
  await hang(world, a, ms);
  await world.runtime.runFor(20_000);
  expect(seen).toEqual([]);
});

test('a deploy and a crash exclude nobody', async () => {
  const world = new World();
  const [a, b, c] = await world.start(['a', 'b', 'c']);
  const seen = [a, ...(await world.start(['d']))].map(exclusionsOf);
  await world.runtime.settle(b.cluster.shutdown());
  c.kill();
  await world.runtime.runFor(60_000);
  expect(seen.flat()).toEqual([]);
});
