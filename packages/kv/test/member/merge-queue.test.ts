import { silentLogger } from '@ml/runtime';
import { expect, test } from 'vitest';
import { MergeQueue } from '../../src/member/receiving/merge-queue.ts';
import { utf8 } from '../support/bytes.ts';

/** A queue in which a merge takes 0.1 ms. */
function setUp() {
  const counts = { nowMs: 0, merged: 0, dropped: 0, timers: 0 };
  const due: (() => void)[] = [];
  const later = new Map<() => void, number>();
  const bursts: string[] = [];
  const queue = new MergeQueue({
    runtime: {
      log: silentLogger,
      clock: { now: () => counts.nowMs },
      timers: {
        after: (ms, run) => {
          if (ms === 0) due.push(run);
          else later.set(run, counts.nowMs + ms);
          counts.timers += 1;
          return { [Symbol.dispose]: () => later.delete(run) };
        },
      },
    },
    metrics: { receivedBroadcastsDropped: { inc: (by) => (counts.dropped += by) } },
    receivedQueueSize: 1024,
    perKeyQueueSize: 1024,
    onWork: () => {},
    onBurstEnd: (ip) => bursts.push(ip),
  });
  const run = () => {
    counts.nowMs += 0.1;
    counts.merged += 1;
  };
  const merges = (key?: string) =>
    Array.from({ length: 2000 }, (_, i) => ({ bytes: utf8(`${i}`), ip: '10.0.0.1', key, run }));
  const turn = (lagMs: number) => {
    counts.nowMs += lagMs;
    for (const timer of due.splice(0)) timer();
  };
  const wait = (ms: number) => {
    counts.nowMs += ms;
    for (const [timer, dueAt] of [...later])
      if (dueAt <= counts.nowMs && later.delete(timer)) timer();
  };
  return { queue, counts, merges, turn, wait, bursts };
}

test('merging keeps up once it has seen that each turn takes 3 s', () => {
  const { queue, counts, merges, turn } = setUp();
  for (let i = 0; i <= 5; i++) {
    if (i === 1) Object.assign(counts, { merged: 0, dropped: 0 });
    for (const merge of merges('k')) queue.add(merge);
    turn(3000);
  }
  expect(counts).toMatchObject({ merged: 10_000, dropped: 0 });
});

test('a burst of messages does not crowd out a full state, but another full state does', () => {
  const { queue, counts, merges } = setUp();
  for (const merge of merges('k')) queue.add(merge);
  counts.dropped = 0;
  queue.addState(merges(), new Uint8Array(0));
  expect(counts.dropped).toBe(0);
  queue.addState(merges(), new Uint8Array(0));
  expect(counts.dropped).toBeGreaterThan(0);
});

test('the end of a burst that has lost messages is reported once, with their sender', () => {
  const { queue, counts, merges, wait, bursts } = setUp();
  for (const merge of merges('k')) queue.add(merge);
  expect(counts.dropped).toBeGreaterThan(1);
  wait(1001);
  wait(1001);
  expect(bursts).toEqual(['10.0.0.1']);
});

test('a dropped message sets no timer of its own, and a burst ends a second after the last one', () => {
  const { queue, counts, merges, wait, bursts } = setUp();
  const all = merges('k');
  for (const merge of all) queue.add(merge);
  expect(counts.dropped).toBeGreaterThan(500);
  expect(counts.timers).toBe(2);
  wait(600);
  queue.add({ ...all[0], ip: '10.0.0.2' });
  wait(999);
  expect(bursts).toEqual([]);
  wait(2);
  expect(bursts).toEqual(['10.0.0.2']);
});

test('a change of 10,000 counters waits whole, although merging it takes a second', () => {
  const { queue, counts, merges, turn } = setUp();
  for (let part = 0; part < 5; part++) {
    for (const [at, merge] of merges().entries())
      queue.add({ ...merge, key: `${part}/${at}`, isCounter: true });
  }
  for (let turns = 0; turns < 100; turns++) turn(0);
  expect(counts).toMatchObject({ merged: 10_000, dropped: 0 });
});

test('a full state crowds out no message, or its pull would cause the next pull', () => {
  const { queue, counts, merges, turn, wait, bursts } = setUp();
  queue.addState(merges(), new Uint8Array(17 * 1024 * 1024));
  for (const merge of merges('k').slice(0, 10)) queue.add(merge);
  for (let turns = 0; turns < 20; turns++) turn(0);
  wait(1001);
  expect([counts.merged, counts.dropped, bursts]).toEqual([2010, 0, []]);
});
