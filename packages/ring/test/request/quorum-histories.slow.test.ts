import { seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { quorumStrategy, Write, WriteNoExtend } from '../../src/index.ts';
import { Replicated } from '../support/replicated.ts';

const STEPS = ['shutdown', 'close', 'start', 'start', 'start', 'drain', 'grow', 'split'];

/** Restarts, crashes, read-only instances, scale-ups and partitions. After each step, every process writes and reads. */
async function history(seed: number, { losesEntries = false } = {}) {
  const random = seededRandom(seed);
  const pick = (list) => list[random.int(list.length)];
  const replicationFactor = 1 + (seed % 5);
  const zones = seed % 2 === 0 ? 0 : Math.max(2, replicationFactor);
  const shard = seed % 3 === 0 ? 0 : replicationFactor;
  const ring = new Replicated(seed, (n) => ({
    instance: zones > 0 ? { zone: `z${n % zones}` } : {},
    config: {
      replicationFactor,
      numTokens: 8,
      zoneAwarenessEnabled: zones > 0,
      unregisterOnShutdown: false,
    },
    strategy: seed % 4 === 3 ? quorumStrategy : undefined,
  }));
  const members = Array.from({ length: replicationFactor + random.int(3) }, (_, n) => n + 1);
  for (const n of members) await ring.start(n, members);
  await ring.time.runFor(20_000);

  const written = new Map<string, Set<string>>();
  const outcome = { reads: 0, wrong: 0, refusedWithMajority: 0 };
  let isSplit = false;
  let calmSince = 0;
  for (let step = 0; step < 16; step++) {
    const up = [...ring.running.keys()];
    // The promise does not cover a process that reaches nobody who knows the ring.
    const down = members.filter((n) => !up.includes(n) && up.some((peer) => ring.reaches(n, peer)));
    const action = pick(STEPS);
    if ((action === 'shutdown' || action === 'close') && up.length > 1) {
      const n = pick(up);
      if (losesEntries) await ring.time.settle(ring.member(n).unregister());
      await ring.end(n, action);
    } else if (action === 'start' && down.length > 0) {
      await ring.start(pick(down), members);
    } else if (action === 'drain') {
      const { lifecycler } = ring.member(pick(up));
      await ring.time.settle(lifecycler.changeReadOnly(!lifecycler.entry.readOnly));
    } else if (action === 'grow' && members.length < 8 && !isSplit) {
      // Nor an instance that the reader has not heard of, as while a partition heals.
      await ring.time.runFor(60_000);
      members.push(members.length + 1);
      await ring.start(members.length, members);
      await ring.time.runFor(5000);
    } else if (action === 'split' || isSplit) {
      isSplit = !isSplit;
      ring.partition(isSplit ? members.filter(() => random.int(2) === 0) : []);
    }
    calmSince = ring.time.now;
    await ring.time.runFor(1000 * pick([0, 1, 3, 3, 15, 15, isSplit ? 420 : 130]));

    for (const from of ring.running.keys()) {
      for (let line = 0; line < 4; line++) {
        const how = {
          shard,
          operation: pick([Write, WriteNoExtend]),
          refuses: () => random.int(5) === 0,
        };
        const holders = await ring.write(from, `${step} ${from} ${line}`, how);
        if (holders) written.set(String(members.filter((n) => holders.has(`${n}`))), holders);
      }
    }
    for (const from of ring.running.keys()) {
      const failed = members.filter((n) => !ring.reaches(from, n));
      const failures = zones > 0 ? new Set(failed.map((n) => n % zones)).size : failed.length;
      const hasMajority = failures <= Math.floor((replicationFactor - 1) / 2);
      const mustSucceed = hasMajority && ring.time.now - calmSince > 60_000;
      for (const slow of written.values()) {
        const answers = await ring.read(from, { shard, slow });
        if (answers === undefined) outcome.refusedWithMajority += Number(mustSucceed);
        else if (answers.some((id) => slow.has(id))) outcome.reads++;
        else outcome.wrong++;
      }
    }
  }
  for (const n of [...ring.running.keys()]) await ring.end(n, 'close');
  return outcome;
}

test.for(Array.from({ length: 15 }, (_, n) => n + 1))(
  'in history %i, a read includes every acknowledged write, and succeeds while a majority runs',
  async (seed) => {
    const { reads, ...faults } = await history(seed);
    expect(faults).toEqual({ wrong: 0, refusedWithMajority: 0 });
    expect(reads).toBeGreaterThan(0);
  },
);

test('the histories catch a ring that loses entries', async () => {
  expect((await history(2, { losesEntries: true })).wrong).toBeGreaterThan(0);
});
