import { expect, test } from 'vitest';
import { AcceptQueue } from '../../src/tcp/accept-queue.ts';

/** Runs turns of one second. In each the listener accepts a `p`acket, a `s`tream or nothing. */
function run(turns) {
  let now = 0;
  const [immediates, shedAt] = [[], []];
  const runtime = {
    clock: { now: () => now },
    timers: { after: (_, next) => immediates.push(next) },
  };
  const queue = new AcceptQueue(runtime, () => shedAt.push(now));
  for (const turn of turns) {
    if (turn !== '-') queue.onAccept();
    if (turn === 's') queue.onStream();
    now += 1000;
    for (const next of immediates.splice(0)) next();
  }
  return { since: queue.backlogSince, shedAt };
}

test.each([
  ['-p', undefined],
  ['-pp', 1000],
  ['ppp-', undefined],
  ['pp-sp', 3000],
])('after the turns %s, connections have been queueing since %s', (turns, since) => {
  expect(run(turns).since).toBe(since);
});

test('a queue of packets that never drains is shed every 30 s, and no other is, T-54', () => {
  expect(run('pps'.repeat(25)).shedAt).toEqual([30_000, 60_000]);
  expect(run('pss'.repeat(25)).shedAt).toEqual([]);
  expect(run('ppppp-'.repeat(15)).shedAt).toEqual([]);
});
