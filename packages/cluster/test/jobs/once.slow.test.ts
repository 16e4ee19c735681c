import { randomUUID } from 'node:crypto';
import { inspect } from 'node:util';
import { memoryMetrics } from '@ml/metrics';
import { assert } from '@ml/runtime';
import type { RunCoordinator } from 'node-cron';
import { describe, expect, test } from 'vitest';
import { NoMajorityError } from '../../src/jobs/errors.ts';
import type { AnyOnceOptions, JobContext } from '../../src/jobs/types.ts';
import { Fleet, type FleetOptions, hostOf, type Process } from '../support/fleet.ts';

/** Processes that have formed their quorum. */
async function start(count: number, options: AnyOnceOptions = {}, more: FleetOptions = {}) {
  const metrics = memoryMetrics();
  const fleet = new Fleet({ once: () => options, metrics, ...more });
  const all = await fleet.start(count);
  const [first] = all;
  assert(first !== undefined, 'no process');
  await fleet.wait(5);
  const starts: { readonly process: Process; readonly context: JobContext }[] = [];
  const work = (seconds: number) => (process: Process, context: JobContext) => {
    starts.push({ process, context });
    return process.sleep(seconds);
  };
  const runner = (attempt = 1): Process => {
    const found = starts[attempt - 1];
    assert(found !== undefined, `attempt ${attempt} has not started`);
    return found.process;
  };
  const settle = <T>(promise: Promise<T>): Promise<T> => fleet.runtime.settle(promise);
  const key = (job: string): string => `${job}:${new Date(fleet.unixMs).toISOString()}`;
  const metric = (name: string): number => metrics.sum(`ml_cluster_job_${name}`);
  return { fleet, all, first, starts, work, runner, settle, key, metric };
}

test('each run starts in one process within milliseconds, and jobs are spread', async () => {
  const { fleet, starts, work, settle } = await start(3);
  for (const job of 'abcdefghijkl') {
    const startedAt = fleet.unixMs;
    const answers = await settle(fleet.fire(job, work(0)));
    expect(answers.toSorted()).toEqual([false, false, true]);
    expect(fleet.unixMs - startedAt).toBeLessThan(50);
  }
  expect(new Set(starts.map(({ process }) => process)).size).toBe(3);
});

test('thousands of runs that are due together each start once', async () => {
  const { fleet, settle } = await start(3);
  const ran: number[] = [];
  const calls = Array.from({ length: 2100 }, (_, i) => fleet.fire(`job ${i}`, () => ran.push(i)));
  await settle(Promise.all(calls));
  expect([ran.length, new Set(ran).size]).toEqual([2100, 2100]);
});

test('a job gets a context only if it declares a parameter without a default', async () => {
  const { fleet, first, settle } = await start(1, { voters: 1 });
  const got: unknown[] = [];
  const due = new Date(fleet.unixMs);
  await settle(first.once.run('a', due, (folder = '/backups') => got.push(folder)));
  await settle(
    first.once.run('b', due, ({ attempt, signal }) => got.push(attempt, signal.aborted)),
  );
  expect(got).toEqual(['/backups', 1, false]);
});

test('history and metrics show what happened, in every process', async () => {
  const { fleet, all, work, runner, settle, metric } = await start(3, { noOverlap: true });
  const due = new Date(fleet.unixMs);
  void fleet.fire('slow', work(2));
  await fleet.wait(1);
  expect(await settle(fleet.fire('slow', work(2)))).toEqual([false, false, false]);
  const error = new RangeError('no disk');
  expect(await settle(fleet.fire('broken', () => Promise.reject(error)))).toContain(error);
  await fleet.wait(2);
  for (const { once } of all) {
    expect(await once.history('slow')).toMatchObject([
      { outcome: 'skipped' },
      {
        outcome: 'succeeded',
        due,
        member: runner().cluster.self.id,
        durationMs: expect.closeTo(2000, -2),
      },
    ]);
    expect((await once.history())[0]).toMatchObject({ job: 'broken', outcome: 'failed' });
  }
  const totals = ['runs', 'failures', 'skipped', 'lost'].map((name) => metric(`${name}_total`));
  expect(totals).toEqual([2, 1, 1, 0]);
  expect(metric('last_success_timestamp_seconds')).toBeCloseTo(Number(due) / 1000 + 2, 0);
});

describe('an interrupted run', () => {
  test('starts again after its lease, but at most maxAttempts times, and is then reported lost', async () => {
    const { fleet, starts, work, runner, metric } = await start(5, { maxAttempts: 2 });
    void fleet.fire('import', work(60));
    for (const attempt of [1, 2]) {
      await fleet.wait(2);
      runner(attempt).kill();
      await fleet.wait(33);
    }
    expect(starts.map(({ context }) => context.attempt)).toEqual([1, 2]);
    expect([runner(2).once.restarts, metric('lost_total')]).toEqual([1, 1]);
    expect(fleet.logged).toContain('a scheduled run is lost');
  });

  test('goes to `rerun` in a process that started after it was due', async () => {
    const reruns: unknown[] = [];
    const rerun = (job: string, due: Date, { attempt }: JobContext) =>
      reruns.push([job, due, attempt]);
    const { fleet, first, key, settle } = await start(1, { voters: 1, rerun });
    const due = new Date(fleet.unixMs);
    expect(await settle(first.once.shouldRun(key('backup'), 30_000))).toBe(true);
    await fleet.start(1);
    await settle(first.cluster.leave());
    await fleet.wait(5);
    expect(reruns).toEqual([['backup', due, 2]]);
  });

  test('is reported lost if nobody can restart it', async () => {
    const { fleet, first, key, settle, metric } = await start(3);
    await settle(first.once.shouldRun(key('backup'), 30_000));
    first.kill();
    await fleet.wait(97);
    expect(metric('lost_total')).toBe(1);
  });

  test('is aborted before another process takes it over', async () => {
    const { fleet, starts, work, runner } = await start(3, { leaseMs: 5000 });
    const order: string[] = [];
    void fleet.fire('backup', (process, context) => {
      order.push(`start ${context.attempt}`);
      context.signal.addEventListener('abort', () => order.push(`abort ${context.attempt}`));
      return work(12)(process, context);
    });
    await fleet.wait(1);
    {
      using _cut = fleet.isolate([runner()]);
      await fleet.wait(10);
    }
    await fleet.wait(20);
    expect(order).toEqual(['start 1', 'abort 1', 'start 2']);
    expect(starts[0]?.context.signal.reason).toMatchObject({ code: 'ML_ABORTED' });
    expect(await runner().once.history()).toMatchObject([{ outcome: 'succeeded', attempt: 2 }]);
  });
});

test('a blocked event loop neither repeats a run nor lets the next one overlap', async () => {
  const { fleet, all, starts, work, runner, settle } = await start(3, { noOverlap: true });
  void fleet.fire('export', work(1));
  await fleet.wait(0.5);
  runner().pause();
  await fleet.wait(20);
  const others = all.filter((process) => process !== runner());
  expect(await settle(fleet.fire('export', work(1), others))).toEqual([false, false]);
  runner().resume();
  await fleet.wait(20);
  expect(starts).toHaveLength(1);
  expect(await runner().once.history()).toMatchObject([{}, { outcome: 'succeeded' }]);
});

describe('drain()', () => {
  test('waits for running jobs, and leaves new runs to the others', async () => {
    const { fleet, all, starts, work, runner, settle, metric } = await start(3);
    void fleet.fire('a', work(2));
    await fleet.wait(0.5);
    const startedAt = fleet.unixMs;
    await settle(runner().once.drain());
    expect(fleet.unixMs - startedAt).toBeGreaterThan(1400);
    expect((await settle(fleet.fire('a', work(0))))[all.indexOf(runner())]).toBe(false);
    await fleet.stop([runner()]);
    await fleet.wait(6);
    expect(starts).toHaveLength(2);
    expect(metric('lost_total')).toBe(0);
  });

  test('aborts the jobs at its time limit, and another process restarts them', async () => {
    const { fleet, starts, work, runner, settle } = await start(3);
    void fleet.fire('a', work(60));
    await fleet.wait(0.5);
    await settle(runner().once.drain({ timeoutMs: 1000 }));
    expect(starts[0]?.context.signal.aborted).toBe(true);
    await fleet.stop([runner()]);
    await fleet.wait(1);
    expect(starts).toHaveLength(2);
  });

  test('reports the runs that the last process misses meanwhile', async () => {
    const { fleet, first, work, metric } = await start(1, { voters: 1 });
    await first.once.drain();
    void fleet.fire('a', work(0));
    await fleet.wait(5);
    expect(metric('lost_total')).toBe(1);
  });

  test.each([
    [2000, true],
    [30_000, false],
  ])('after a node-cron lease of %i ms, stops waiting: %s', async (ttlMs, expected) => {
    const { fleet, first, key, settle } = await start(1, { voters: 1 });
    await settle(first.once.shouldRun(key('export'), ttlMs));
    let isDrained = false;
    void first.once.drain().then(() => {
      isDrained = true;
    });
    await fleet.wait(40);
    expect(isDrained).toBe(expected);
    expect(fleet.logged).toContain('a node-cron task has outlasted its distributedLease');
  });
});

describe('without a quorum', () => {
  test('run() waits, and the run starts when the partition heals', async () => {
    const { fleet, all, starts, work, settle } = await start(4);
    const cut = fleet.isolate(all.slice(2));
    const answers = fleet.fire('a', work(0));
    await fleet.wait(40);
    expect(starts).toEqual([]);
    cut[Symbol.dispose]();
    expect((await settle(answers)).toSorted()).toEqual([false, false, false, true]);
  });

  test('node-cron gets one line that says what to do, and `rerun` starts the run late', async () => {
    const reruns: string[] = [];
    const { fleet, first, key, settle } = await start(1, {
      voters: 3,
      rerun: (job) => reruns.push(job),
    });
    const cron: RunCoordinator = first.once;
    const asking = Promise.resolve(cron.shouldRun(key('daily: backup'), 30_000));
    expect(inspect(await settle(asking.catch((error) => error)))).toMatch(
      /^NoMajorityError: daily: backup of \S+ does not run here: it has 1 of 2 votes.*set voters.*$/,
    );
    await fleet.start(1);
    await fleet.wait(5);
    expect(reruns).toEqual(['daily: backup']);
  });

  test('with `voters`, crashes one after the other stop jobs below its majority', async () => {
    const { fleet, all, starts, work, settle, metric } = await start(5, { voters: 5 });
    for (const process of all.slice(2)) {
      process.kill();
      await fleet.wait(8);
    }
    expect(await settle(fleet.fire('a', work(0)))).toEqual(
      Array(2).fill(expect.any(NoMajorityError)),
    );
    expect([starts.length, metric('lost_total')]).toEqual([0, 2]);
  });

  test.each([false, true])(
    'forget() in one process resumes atMostOnce jobs (all: %s)',
    async (all) => {
      const staticHosts = [1, 2, 3, 4, 5].map(hostOf);
      const { fleet, first, work, settle } = await start(
        5,
        { atMostOnce: all || ['a'] },
        { staticHosts },
      );
      for (const process of fleet.living.slice(2)) process.kill();
      await fleet.wait(40);
      const [error] = await settle(fleet.fire('a', work(0)));
      assert(error instanceof NoMajorityError, 'the job has run');
      expect(error.message).toContain('once.forget()');
      expect(error.message).not.toContain('DNS');
      for (const name of error.silent) first.once.forget(name);
      await fleet.wait(6);
      expect((await settle(fleet.fire('a', work(0)))).toSorted()).toEqual([false, true]);
    },
  );

  test('a restart at the same address is proof enough for atMostOnce', async () => {
    const { fleet, all, work, settle } = await start(3, { atMostOnce: true });
    for (const process of all.slice(1)) process.kill();
    await fleet.start(all.slice(1).map(({ host }) => host));
    await fleet.wait(10);
    expect((await settle(fleet.fire('a', work(0)))).toSorted()).toEqual([false, false, true]);
  });
});

test('members that run no jobs are not waited for', async () => {
  const once = ({ name }: Process) => (name === 'p1' ? { voters: 1, atMostOnce: true } : undefined);
  const { fleet, first, work, settle } = await start(4, {}, { once });
  expect(await settle(fleet.fire('a', work(0), [first]))).toEqual([true]);
});

test('closing the cluster aborts jobs, and refuses calls', async () => {
  const { fleet, first, starts, work, settle } = await start(1, { voters: 1 });
  expect(() => first.cluster.once()).toThrow('called before');
  void fleet.fire('a', work(60));
  await fleet.wait(1);
  await settle(first.cluster.close());
  expect(starts[0]?.context.signal.aborted).toBe(true);
  expect(await fleet.fire('b', work(0))).toMatchObject([{ code: 'ML_ABORTED' }]);
});

test('invalid runs are refused', async () => {
  const { fleet, first, key, settle } = await start(1, { voters: 1 });
  const run = (job: string, offsetMs = 0) =>
    first.once.run(job, new Date(fleet.unixMs + offsetMs), () => {});
  await expect(run('a', -61_000)).rejects.toThrow('more than 60 s ago');
  await expect(run('a', 10_000)).rejects.toThrow('in the future');
  await expect(run('a', Number.NaN)).rejects.toThrow('as a Date');
  await expect(run('\ud800')).rejects.toThrow('well-formed');
  await expect(run('x'.repeat(1025))).rejects.toThrow('1025 characters; at most 1024');
  await expect(first.once.shouldRun(key(randomUUID()), 30_000)).rejects.toThrow('option `name`');
  expect(await settle(run('x'.repeat(1024)))).toBe(true);
});

test.each([
  [{ lease: 5000 }, 'unknown option "lease"'],
  [{ voters: '3' }, 'voters is the string 3'],
  [{ leaseMs: 30 }, 'from 2000 to'],
  [{ maxAttempts: 0 }, 'from 1 to 100'],
  [{ atMostOnce: 1 }, 'an array of job names'],
  [{ store: {} }, 'postgresStore(pool)'],
  [{ store: { claim() {} }, voters: 3 }, 'leave out voters'],
])('the options %o are refused', async (options, message) => {
  await expect(start(1, options as AnyOnceOptions)).rejects.toThrow(message);
});

test('a link that breaks between two members is relayed before it costs a run', async () => {
  const { fleet, all, starts, work } = await start(3);
  await fleet.wait(20);
  for (const [at, { host }] of all.entries()) {
    const link = [host, all[(at + 1) % 3].host];
    using _cut = fleet.network.cut((a, b) => link.includes(a) && link.includes(b));
    await fleet.wait(5);
    const answers = [];
    void fleet.fire(`job ${at}`, work(0)).then((each) => answers.push(...each));
    await fleet.wait(0.1);
    expect(answers.toSorted((a, b) => a - b)).toEqual([false, false, true]);
  }
  expect(starts).toHaveLength(3);
});

test('members without a vote run their share of jobs, and learn the outcome of all', async () => {
  const { fleet, all, starts, work, settle } = await start(12);
  for (let job = 0; job < 60; job++) await settle(fleet.fire(`job ${job}`, work(0)));
  await fleet.wait(2.5);
  expect(starts).toHaveLength(60);
  expect(new Set(starts.map(({ process }) => process)).size).toBeGreaterThan(9);
  for (const { once } of all) {
    const outcomes = (await once.history()).map(({ outcome }) => outcome);
    expect(outcomes).toEqual(Array(60).fill('succeeded'));
  }
});

test('runs beyond a full table wait, and each starts once', async () => {
  const { fleet, all, settle } = await start(3);
  const due = new Date(fleet.unixMs);
  const started: number[] = [];
  const runs = Array.from({ length: 2500 }, (_, at) =>
    all[at % 3].once.run(`${at}`.padEnd(1024, '鍵'), due, () => {
      started.push(at);
      return all[at % 3].sleep(5);
    }),
  );
  await fleet.wait(4);
  expect(started.length).toSatisfy((count) => count > 2000 && count < 2500);
  expect(new Set(await settle(Promise.all(runs)))).toEqual(new Set([true]));
  expect([started.length, new Set(started).size]).toEqual([2500, 2500]);
});
