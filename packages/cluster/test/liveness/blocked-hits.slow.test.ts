import { describe, expect, test } from 'vitest';
import { rateLimitStore } from '../../src/adapters/rate-limit.ts';
import { contextOf } from '../../src/peers/context.ts';
import { Fleet } from '../support/fleet.ts';
import { Unanswered } from '../support/unanswered.ts';

const KEYS = Array.from({ length: 30 }, (_, at) => `key ${at}`);
const each = (value) => KEYS.map(() => value);

function counters(cluster, kind) {
  if (kind.startsWith('map')) {
    const map = cluster.shardedMap('map', { backups: kind === 'map' ? 1 : 0 });
    return { hit: async (key) => (await map.increment(key)).value, read: (key) => map.get(key) };
  }
  const store = rateLimitStore(cluster, { escrow: kind === 'escrow' });
  void store.init({ windowMs: 600_000, limit: 10_000 });
  return {
    hit: async (key) => (await store.increment(key)).totalHits,
    read: async (key) => (await store.get(key)).totalHits,
    undo: (key) => store.decrement(key),
  };
}

/** Three replicas, and counters at 1. */
async function shop(kind) {
  const onStart = (process) => {
    process.unanswered = new Unanswered(process);
    Object.assign(process, counters(process.cluster, kind));
  };
  const fleet = new Fleet({ once: () => undefined, onStart });
  const [caller, owner, third] = await fleet.start(3);
  const settle = (promise) => fleet.runtime.settle(promise, { limitMs: 200_000 });
  const forAll = (call) => settle(Promise.all(KEYS.map(call)));
  await fleet.wait(3);
  await forAll(caller.hit);
  await fleet.wait(2);
  const resumeAfter = (seconds) => fleet.runtime.timers.after(seconds * 1000, () => owner.resume());
  return { fleet, caller, owner, third, settle, forAll, resumeAfter };
}

const sorted = (counts) => counts.toSorted((one, other) => one - other);

describe.each(['map', 'map without backups', 'rate limit'])('%s', (kind) => {
  test.each([6.6, 7.2, 9, 25].filter((seconds) => seconds < 12 || kind !== 'map without backups'))(
    'hits that an owner has applied before a block of %d s count once, each with its own count',
    async (seconds) => {
      const { fleet, caller, owner, third, forAll, resumeAfter } = await shop(kind);
      owner.unanswered.blockAfter(20);
      resumeAfter(seconds);
      const hits = (key) => Promise.all([caller, caller, third, third].map((at) => at.hit(key)));
      expect((await forAll(hits)).map(sorted)).toEqual(each([2, 3, 4, 5]));
      await fleet.wait(seconds + 5);
      expect(await forAll(caller.read)).toEqual(each(5));
      expect(await forAll(owner.hit)).toEqual(each(6));
    },
  );

  test('so do hits that the owner reads only when it wakes', async () => {
    const { fleet, caller, owner, forAll, resumeAfter } = await shop(kind);
    owner.unanswered.blockAfter(20);
    resumeAfter(9);
    const hits = (key) =>
      Promise.all([caller.hit(key), caller.sleep(0.1).then(() => caller.hit(key))]);
    expect((await forAll(hits)).map(sorted)).toEqual(each([2, 3]));
    await fleet.wait(10);
    expect(await forAll(caller.read)).toEqual(each(3));
  });

  test.each([0, 200])(
    'a hit that starts just before its own replica blocks has its own count, in turns of %i ms',
    async (turnMs) => {
      const { fleet, caller, owner, settle, forAll, resumeAfter } = await shop(kind);
      const spike = turnMs > 0 ? owner.overload(turnMs) : undefined;
      await fleet.wait(3);
      await forAll(owner.read);
      spike?.[Symbol.dispose]();
      const early = Promise.all(KEYS.map(owner.hit));
      // A busy owner holds its answers until the end of its turn, so the block can come later.
      if (spike !== undefined) for (let hop = 0; hop < 20; hop += 1) await undefined;
      owner.pause();
      resumeAfter(9);
      const late = await forAll(caller.hit);
      const pairs = (await settle(early)).map((count, at) => sorted([count, late[at]]));
      expect(pairs).toEqual(each([2, 3]));
      await fleet.wait(10);
      expect(await forAll(caller.read)).toEqual(each(3));
    },
  );
});

test.each([
  ['map', 3],
  ['map', 9],
  ['rate limit', 9],
  ['escrow', 9],
])(
  '%s: own hits whose answers are held through a block of %i s keep counts of their own',
  async (kind, seconds) => {
    const { fleet, caller, owner, settle, forAll, resumeAfter } = await shop(kind);
    const keys = KEYS.filter((key) => owner.cluster.isMine(key));
    const twice = (at) => Promise.all(keys.map((key) => Promise.all([at.hit(key), at.hit(key)])));
    const spike = owner.overload(150);
    await fleet.wait(3);
    spike[Symbol.dispose]();
    // An idle owner has no lease. It applies the hits when one arrives, and blocks later in that turn.
    const early = twice(owner);
    const { health } = contextOf(owner.cluster, 'a test').members;
    await settle(owner.sleep(0.00001).then(() => health.untilLeased().then(() => owner.pause())));
    resumeAfter(seconds);
    // The read waits for the backup to take over, so that the hits are not from escrow.
    await forAll(caller.read);
    const late = await settle(twice(caller));
    const counts = (await settle(early)).map((pair, at) => sorted([...pair, ...late[at]]));
    expect(keys.length).toBeGreaterThan(3);
    expect(counts).toEqual(keys.map(() => [2, 3, 4, 5]));
    await fleet.wait(10);
    expect(await settle(Promise.all(keys.map(caller.read)))).toEqual(keys.map(() => 5));
  },
);

test('a write that waits for a rebalance at another replica gets as much time as at its own', async () => {
  const { fleet, caller, owner, third, forAll, resumeAfter } = await shop('map');
  const write = (at) => (key) => at.cluster.shardedMap('map').set(key, 7);
  // The second block begins before the first replica has caught up, so the second may have the only copies.
  caller.pause();
  const hits = Promise.all(KEYS.map(third.hit));
  await fleet.wait(8);
  await hits;
  caller.resume();
  owner.pause();
  resumeAfter(14);
  await fleet.wait(2);
  await forAll((key) => Promise.all([write(caller)(key), write(third)(key)]));
  expect(await forAll(owner.read)).toEqual(each(7));
});

test('a hit that has reached the backup, and whose answer is lost, counts twice until the owner returns', async () => {
  const { fleet, caller, owner, forAll, resumeAfter } = await shop('rate limit');
  const meanwhile = KEYS.map((key) => (owner.cluster.isMine(key) ? 3 : 2));
  owner.unanswered.blockAfter(100);
  resumeAfter(9);
  expect(await forAll(caller.hit)).toEqual(meanwhile);
  await fleet.wait(10);
  expect(await forAll(caller.read)).toEqual(each(2));
});

test('a burst of hits on each key counts once', async () => {
  const { fleet, caller, owner, forAll, resumeAfter } = await shop('rate limit');
  owner.unanswered.blockAfter(20);
  resumeAfter(9);
  await forAll((key) => Promise.all(Array.from({ length: 300 }, () => caller.hit(key))));
  await fleet.wait(10);
  expect(await forAll(caller.read)).toEqual(each(301));
});

test('a decrement that is in flight counts once', async () => {
  const { fleet, caller, owner, forAll, resumeAfter } = await shop('rate limit');
  await forAll((key) => Promise.all([caller.hit(key), caller.hit(key)]));
  await fleet.wait(1);
  owner.unanswered.blockAfter(20);
  resumeAfter(9);
  await forAll(caller.undo);
  await fleet.wait(10);
  expect(await forAll(caller.read)).toEqual(each(2));
});

test('hits from escrow whose settlement is in flight count once', async () => {
  const { fleet, caller, owner, forAll, resumeAfter } = await shop('escrow');
  // It gets its shares.
  await forAll(caller.hit);
  await fleet.wait(1);
  await forAll(caller.hit);
  owner.unanswered.blockAfter(20);
  resumeAfter(9);
  // A read settles first.
  await forAll(caller.read);
  await fleet.wait(10);
  expect(await forAll(caller.read)).toEqual(each(3));
});
