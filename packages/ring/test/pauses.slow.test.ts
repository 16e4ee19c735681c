import { sleep } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import { checkpointsOf, SHARDS } from './support/consumers.ts';
import { cluster, ownerIds, owners, seeds } from './support/stores.ts';

const ROW_MS = 200;

/** Workers whose tasks process five rows a second. `seen` counts the rows that are new and repeated, and the aborts. */
async function relay(count, options = {}) {
  const { seed = 1, saveMs = 1000, savesAnyway, database, onRow, keys = SHARDS } = options;
  const { runtime, grow, warnings } = cluster(seed, { latencyMs: [1, 20] });
  const workers = await grow(count, { config: { numTokens: 8 } });
  const furthest = new Map();
  const seen = { rows: 0, repeated: 0, aborts: [] };
  const pause = (worker, ms) => runtime.timers.after(ms, worker.pause());
  for (const worker of workers) {
    const task = async (key, { signal, checkpoint, commit }) => {
      const save = database ? (value) => database.set(key, value) : commit;
      let [offset, savedAt] = [(database ? database.get(key) : checkpoint) ?? 0, runtime.now];
      while (!signal.aborted) {
        if (options.savesBefore?.(offset)) await save(offset);
        offset += 1;
        const isNew = offset > (furthest.get(key) ?? 0);
        seen[isNew ? 'rows' : 'repeated'] += 1;
        if (isNew) furthest.set(key, offset);
        onRow?.(offset, (ms) => pause(worker, ms), key);
        await sleep(worker.kv.runtime, ROW_MS);
        if (signal.aborted || runtime.now - savedAt < saveMs) continue;
        await save(offset);
        savedAt = runtime.now;
      }
      if (worker === workers[0]) seen.aborts.push([signal.reason.type, signal.reason.isStale]);
      if (savesAnyway || !signal.reason.isStale) await save(offset);
    };
    const checkpoints = database ? undefined : checkpointsOf(worker.kv);
    worker.ring.runPerKey(keys, task, { balance: true, checkpoints });
  }
  await runtime.runFor(5000 + 730 * seed);
  /** Pauses the first workers, and checks that all tasks advance afterwards. */
  const hang = async (ms, paused = 1) => {
    for (const worker of workers.slice(0, paused)) pause(worker, ms);
    await runtime.runFor(ms + 25_100);
    const { rows } = seen;
    await runtime.runFor(1000);
    expect(seen.rows - rows).toBe(5 * keys.length);
  };
  return { runtime, seen, hang, warnings, workers };
}

describe.each([1, 2, 3])('with the seed %i', (seed) => {
  test.each([
    ['skip their save', {}],
    ['save anyway', { savesAnyway: true }],
    ['use a database', { database: new Map() }],
  ])('tasks that %s continue where their stand-ins stopped', async (_, options) => {
    const { seen, hang } = await relay(3, { seed, ...options });
    await hang(25_000);
    expect(seen.aborts.map(([type]) => type)).toEqual(Array(4).fill('moved'));
    // The worker reads one peer's heartbeat before the other's. `balance` can move a key in between, before any stand-in has answered.
    const movedEarly = seen.aborts.filter(([, isStale]) => !isStale).length;
    expect(movedEarly).toBeLessThanOrEqual(1);
    // That task saves. The store ignores its checkpoint, but a database loses the 16 s of the stand-in.
    const undone = options.database ? movedEarly * 5 * 16 : 0;
    // For each of four keys: a second that was not saved, and two rows after the pause.
    expect(seen.repeated).toBeLessThanOrEqual(4 * 7 + undone);
  });

  test.each([
    ['a lone worker', 1, 25_000],
    ['a worker whose heartbeat stays fresh', 3, 5500],
  ])('a pause of %s restarts no task', async (_, count, ms) => {
    const { seen, hang } = await relay(count, { seed });
    await hang(ms);
    expect(seen).toMatchObject({ aborts: [], repeated: 0 });
  });

  test('a pause of all workers makes no task stale', async () => {
    const { seen, hang } = await relay(3, { seed });
    await hang(25_000, 3);
    expect(seen.aborts).not.toContainEqual(['moved', true]);
    expect(seen.repeated).toBe(0);
  });
});

test('a task that saves only at its end keeps the work of its long run', async () => {
  const { runtime, seen, hang } = await relay(2, { saveMs: Infinity, savesAnyway: true });
  await runtime.runFor(60_000);
  await hang(25_000);
  // Only the stand-ins repeat rows, for at most 20 s.
  expect(seen.repeated).toBeLessThanOrEqual(6 * 5 * 20);
});

test('a checkpoint that is skipped is logged', async () => {
  const { runtime, grow, warnings } = cluster(1, { latencyMs: [1, 20] });
  let runs = 0;
  for (const { kv, ring, pause } of await grow(2, { config: { numTokens: 8 } })) {
    const task = async (_key, { commit }) => {
      runs += 1;
      if (runs > 1) return await commit(2);
      runtime.timers.after(25_000, pause());
      await sleep(kv.runtime, 27_000);
      await commit(1);
    };
    ring.runPerKey(['report'], task, { checkpoints: checkpointsOf(kv) });
  }
  await runtime.runFor(45_000);
  expect(warnings()).toContainEqual(expect.stringContaining('a checkpoint was not saved'));
});

test.each([
  ['a lone worker', 1, 0],
  ['all workers', 2, 0],
  ['all workers, if a clock that is ahead has dated the checkpoint', 2, 15_000],
])('a rewind is stored just after a pause of %s', async (_, count, aheadMs) => {
  const { runtime, grow } = cluster(1, { latencyMs: [1, 20] });
  const workers = await grow(count, { config: { numTokens: 8 } });
  const offsets = ({ kv }) => kv.values({ prefix: 'offsets/' });
  workers[0].kv.runtime.setSkewMs(aheadMs);
  await runtime.settle(offsets(workers[0]).set('orders', 100));
  workers[0].kv.runtime.setSkewMs(0);
  const calls = workers.map(({ kv, ring }) =>
    ring.runPerKey(['orders'], () => {}, { checkpoints: checkpointsOf(kv) }),
  );
  await runtime.runFor(2000);
  const owner = workers[calls.findIndex(({ owned }) => owned.length > 0)];
  const resumes = workers.map((worker) => worker.pause());
  await runtime.runFor(25_000);
  for (const resume of resumes) resume();
  await runtime.settle(offsets(owner).set('orders', 7));
  await runtime.runFor(3000);
  for (const worker of workers) expect(await offsets(worker).get('orders')).toBe(7);
});

// Without any loss, 270 s are enough for 600 rows. A task that skips its only save loses the runs that are restarted.
// Its bound is the 360 rows that 0.7.0 reaches in this test.
test.each([
  ['after each row', { saveMs: 0 }, 500],
  ['each second', { saveMs: 1000 }, 500],
  ['only at its end', { saveMs: Infinity, savesAnyway: true }, 500],
  ['only at an end that is not stale', { saveMs: Infinity }, 360],
])('a task that pauses its own process advances, if it saves %s', async (_, options, rows) => {
  const onRow = (offset, pause) => offset % 60 === 0 && pause(15_000);
  const { runtime, seen } = await relay(2, { keys: ['orders'], onRow, ...options });
  await runtime.runFor(270_000);
  expect(seen.rows).toBeGreaterThanOrEqual(rows);
});

// The stand-in saves, and then hangs at the same row. Its checkpoint is the newer one, but lies before that row.
test.each([1, 50])('a task gets past its own pause if it saves before %i rows', async (batch) => {
  const { runtime, seen } = await relay(3, {
    keys: ['orders'],
    saveMs: Infinity,
    savesBefore: (offset) => offset % batch === 0,
    onRow: (offset, pause) => offset % 60 === 0 && pause(15_000),
  });
  await runtime.runFor(270_000);
  expect(seen.rows).toBeGreaterThanOrEqual(500);
});

test('a task that advances between its pauses is stale after each', async () => {
  const { seen, hang } = await relay(2, { keys: ['a', 'b'] });
  for (const ms of [25_000, 25_000, 120_000]) await hang(ms);
  expect(seen.aborts).toEqual(Array.from({ length: 3 }, () => ['moved', true]));
});

test("a task that pauses its own process does not make its neighbours repeat their stand-ins' work", async () => {
  const { runtime, seen } = await relay(3, {
    savesBefore: () => true,
    onRow: (offset, pause, key) => key === SHARDS[0] && offset % 60 === 0 && pause(15_000),
  });
  await runtime.runFor(180_000);
  // Tasks that continued from their own positions would repeat about 1,000 rows.
  expect(seen.repeated).toBeLessThanOrEqual(300);
});

test('a task that was paused twice in quick succession is stale after the next pause', async () => {
  const { runtime, seen, hang, workers } = await relay(2, { keys: ['a', 'b'] });
  runtime.timers.after(25_000, workers[0].pause());
  await runtime.runFor(28_000);
  await hang(6000);
  const { repeated } = seen;
  await hang(25_000);
  expect(seen.repeated - repeated).toBeLessThanOrEqual(7);
});

test('a task that once paused its own process is stale after a later pause', async () => {
  const { runtime, seen, hang } = await relay(2, {
    keys: ['a', 'b'],
    savesBefore: () => true,
    onRow: (offset, pause, key) => key === 'a' && offset === 60 && pause(15_000),
  });
  await runtime.runFor(240_000);
  const { repeated } = seen;
  await hang(25_000);
  expect(seen.repeated - repeated).toBeLessThanOrEqual(7);
});

test('a stale task does not bring back a checkpoint that its stand-in has deleted', async () => {
  const { runtime, grow } = cluster(1, { latencyMs: [1, 20] });
  const workers = await grow(2, { config: { numTokens: 8 } });
  let runs = 0;
  for (const { kv, ring, pause } of workers) {
    const offsets = kv.values({ prefix: 'offsets/' });
    const task = async (key, { commit }) => {
      runs += 1;
      if (runs === 2) await offsets.delete(key);
      if (runs > 1) return;
      await commit(1);
      await sleep(kv.runtime, 1000);
      runtime.timers.after(25_000, pause());
      await sleep(kv.runtime, 27_000);
      await commit(2);
    };
    ring.runPerKey(['report'], task, { checkpoints: offsets });
  }
  await runtime.runFor(45_000);
  expect(runs).toBe(3);
  for (const { kv } of workers) expect(await kv.values().get('offsets/report')).toBeUndefined();
});

test('a task that deletes its checkpoint after a short pause is not restarted', async () => {
  const { runtime, grow } = cluster(1, { latencyMs: [1, 20] });
  let runs = 0;
  for (const { kv, ring, pause } of await grow(2, { config: { numTokens: 8 } })) {
    const offsets = kv.values({ prefix: 'offsets/' });
    const task = async (key, { commit }) => {
      runs += 1;
      await commit(1);
      runtime.timers.after(6000, pause());
      await sleep(kv.runtime, ROW_MS);
      await offsets.delete(key);
    };
    ring.runPerKey(['report'], task, { checkpoints: offsets });
  }
  await runtime.runFor(30_000);
  expect(runs).toBe(1);
});

describe('after a laptop has slept', () => {
  test.each([1, 3])('the owners among %i stay if only the wall clock has moved', async (count) => {
    const { grow, during } = cluster();
    const all = await grow(count);
    const before = owners(all[0]);
    for (const { kv } of all) kv.runtime.setSkewMs(600_000);
    await during(12_000, () => expect(all.map(owners)).toEqual(all.map(() => before)));
  });

  test.each([5500, 6000, 6500, 7000])(
    'a newcomer with the old time keeps its keys, %i ms later',
    async (ms) => {
      const { grow, start, runtime, during } = cluster();
      const [stepped] = await grow(1);
      owners(stepped);
      stepped.kv.runtime.setSkewMs(90_000);
      await runtime.runFor(ms);
      await start(2, seeds(1));
      const counts = [];
      await during(10_000, () => counts.push(ownerIds(stepped).length));
      expect(counts.join('')).toMatch(/^1*2+$/);
    },
  );

  test('a crash is noticed within the heartbeat timeout', async () => {
    const { grow, runtime } = cluster();
    const [stays, crashes] = await grow(2);
    crashes.pause();
    stays.kv.runtime.setSkewMs(600_000);
    await runtime.runFor(10_000);
    expect(ownerIds(stays)).toEqual(['i1']);
  });

  test('owner() answers before the first heartbeat if both clocks have moved', async () => {
    const { grow, runtime } = cluster();
    const all = await grow(2);
    const before = owners(all[0]);
    for (const one of all) one.pause();
    await runtime.runFor(600_000);
    expect(owners(all[0])).toEqual(before);
  });
});
