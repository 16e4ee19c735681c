import { randomUUID } from 'node:crypto';
import { inspect } from 'node:util';
import { assert } from '@ml/runtime';
import type { RunCoordinator } from 'node-cron';
import { expect, test } from 'vitest';
import { World } from '../support/world.ts';
import { Fleet, type FleetOptions, type Process } from './fleet.ts';
import { tryFleet } from './trial.ts';

/** Processes that have a vote, and the jobs that they run: `p1 nightly`. */
async function start(
  count: number,
  options: Partial<FleetOptions> = {},
): Promise<{
  readonly fleet: Fleet;
  readonly all: readonly Process[];
  readonly ran: readonly string[];
  /** All processes in `among` ask to run a job that is due now. Returns how they were answered. */
  readonly fire: (
    job: string,
    options?: { readonly among?: readonly Process[]; readonly lastsMs?: number },
  ) => Promise<readonly string[]>;
}> {
  const fleet = new Fleet({ seed: 1, ...options });
  const { runtime } = fleet;
  const all = await runtime.settle(fleet.start(count));
  await runtime.runFor(5000);
  const ran: string[] = [];
  const ask = async (process: Process, job: string, due: Date, lastsMs: number) => {
    const run = async (): Promise<void> => {
      ran.push(`${process.name} ${job}`);
      await new Promise<void>((resolve) => void process.node.timers.after(lastsMs, resolve));
      ran.push(`${process.name} ${job} done`);
    };
    try {
      return String(await process.once?.run(job, due, run));
    } catch (error) {
      return error instanceof Error ? error.name : '';
    }
  };
  const fire: Awaited<ReturnType<typeof start>>['fire'] = async (job, options = {}) => {
    const { among = fleet.living, lastsMs = 100 } = options;
    const due = new Date(runtime.clock.unixMs());
    return await Promise.all(among.map((process) => ask(process, job, due, lastsMs)));
  };
  return { fleet, all, ran, fire };
}

test('each fire runs in one process, and the others are told at once', async () => {
  const { fleet, ran, fire } = await start(3);
  for (const job of ['a', 'b', 'c', 'd', 'e']) {
    const startedAt = fleet.runtime.now;
    const answers = await fleet.runtime.settle(fire(job, { lastsMs: 0 }));
    expect(answers.filter((answer) => answer === 'true')).toHaveLength(1);
    expect(fleet.runtime.now - startedAt).toBeLessThan(50);
  }
  expect(ran).toHaveLength(10);
});

test('an interrupted run starts again in another process, and is counted there', async () => {
  const { fleet, all, ran, fire } = await start(3);
  void fire('nightly', { lastsMs: 1000 });
  await fleet.runtime.runFor(500);
  const first = all.find(({ name }) => ran[0] === `${name} nightly`);
  first?.kill();
  await fleet.runtime.runFor(5000);
  expect(ran).toHaveLength(3);
  expect(ran[2]).toBe(`${ran[1]} done`);
  expect(ran[1]).not.toBe(ran[0]);
  expect(all.reduce((sum, { once }) => sum + (once?.restarts ?? 0), 0)).toBe(1);
});

test('a long run that is interrupted starts again, although another process was replaced meanwhile', async () => {
  const { fleet, all, ran, fire } = await start(3);
  void fire('long', { lastsMs: 60_000 });
  await fleet.runtime.runFor(100);
  const isRunner = ({ name }: Process): boolean => ran[0] === `${name} long`;
  all.find((process) => !isRunner(process))?.kill();
  await fleet.runtime.settle(fleet.start(1));
  await fleet.runtime.runFor(10_000);
  all.find(isRunner)?.kill();
  await fleet.runtime.runFor(5000);
  expect(ran).toHaveLength(2);
});

test('with atMostOnce an interrupted run stays interrupted', async () => {
  const { fleet, all, ran, fire } = await start(3, { atMostOnce: ['invoice'] });
  void fire('invoice', { lastsMs: 1000 });
  await fleet.runtime.runFor(500);
  all.find(({ name }) => ran[0] === `${name} invoice`)?.kill();
  await fleet.runtime.runFor(60_000);
  expect(ran).toHaveLength(1);
});

test('with noOverlap a fire is skipped while the job still runs in another process', async () => {
  const { fleet, ran, fire } = await start(3, { noOverlap: true });
  void fire('slow', { lastsMs: 1500 });
  await fleet.runtime.runFor(1000);
  expect(await fleet.runtime.settle(fire('slow'))).toEqual(['false', 'false', 'false']);
  await fleet.runtime.runFor(1000);
  expect(await fleet.runtime.settle(fire('slow'))).toContain('true');
  expect(ran).toHaveLength(4);
});

test.each([4, 6])(
  '%i processes cut into equal halves run nothing, and go on afterwards',
  async (count) => {
    const { fleet, all, ran, fire } = await start(count);
    const cut = fleet.cut(all.slice(0, count / 2), all.slice(count / 2));
    for (const waitMs of [0, 5000]) {
      await fleet.runtime.runFor(waitMs);
      const answers = await fleet.runtime.settle(fire(`after ${waitMs}`));
      expect(new Set(answers)).toEqual(new Set(['NoMajorityError']));
    }
    expect(ran).toEqual([]);
    cut[Symbol.dispose]();
    await fleet.runtime.runFor(10_000);
    expect(await fleet.runtime.settle(fire('again'))).toContain('true');
  },
);

test('a cut minority runs nothing, and the majority everything', async () => {
  const { fleet, all, fire } = await start(3);
  const cut = fleet.cut(all.slice(0, 1), all.slice(1));
  const answers = await fleet.runtime.settle(fire('a'));
  expect(answers[0]).toBe('NoMajorityError');
  expect(answers.slice(1)).toContain('true');
  expect(answers.slice(1)).toContain('false');
  cut[Symbol.dispose]();
});

test('a process that leaves after drain() interrupts nothing', async () => {
  const { fleet, all, ran, fire } = await start(3);
  void fire('a', { lastsMs: 1000 });
  await fleet.runtime.runFor(100);
  const runner = all.find(({ name }) => ran[0] === `${name} a`);
  assert(runner !== undefined, 'the job has not started');
  await fleet.runtime.settle(Promise.resolve(runner.once?.drain()));
  expect(ran).toHaveLength(2);
  const answers = await fleet.runtime.settle(fire('b'));
  expect(answers[all.indexOf(runner)]).toBe('false');
  expect(answers).toContain('true');
  await fleet.runtime.settle(Promise.resolve(runner.leave()));
  await fleet.runtime.runFor(5000);
  expect(ran).toHaveLength(4);
});

test('a single process runs its jobs with voters: 1, and says what is wrong without it', async () => {
  const alone = await start(1, { voters: 1 });
  expect(await alone.fleet.runtime.settle(alone.fire('a'))).toEqual(['true']);
  const { fleet, all } = await start(1);
  const due = new Date(fleet.runtime.clock.unixMs());
  const running = fleet.runtime.settle(Promise.resolve(all[0]?.once?.run('a', due, () => {})));
  await expect(running).rejects.toThrow('has found no other: if others run, check join and label');
});

test('a log shows a missing majority as one line that says when the job was due', async () => {
  const { fleet, all } = await start(1);
  const due = new Date(fleet.runtime.clock.unixMs()).toISOString();
  const cron: RunCoordinator | undefined = all[0]?.once;
  const asking = Promise.resolve(cron?.shouldRun(`backup:${due}`, 30_000));
  const error = await fleet.runtime.settle(asking.catch((reason: unknown) => reason));
  const line = `NoMajorityError: backup of ${due} does not run here: it has 0 of 2 votes`;
  expect(inspect(error)).toMatch(line);
  expect(inspect(error)).not.toContain('\n');
});

test('nothing runs after the cluster is closed', async () => {
  const world = new World();
  const [{ cluster }] = await world.start(['a']);
  const once = cluster.once({ voters: 1 });
  expect(() => cluster.once()).toThrow('called before');
  await world.runtime.settle(cluster.close());
  const running = once.run('a', new Date(world.runtime.clock.unixMs()), () => {});
  await expect(running).rejects.toMatchObject({ code: 'ML_ABORTED' });
});

test('a fire that is too old or not due yet is refused', async () => {
  const { fleet, all } = await start(1, { voters: 1 });
  const now = fleet.runtime.clock.unixMs();
  for (const due of [now - 61_000, now + 10_000, Number.NaN]) {
    const running = all[0]?.once?.run('a', new Date(due), () => {});
    await expect(running).rejects.toMatchObject({ code: 'ML_ONCE_FIRE' });
  }
});

test('a job whose name is too long is refused, and the error says the limit', async () => {
  const { fleet, all } = await start(1, { voters: 1 });
  const run = (length: number) =>
    all[0]?.once?.run('x'.repeat(length), new Date(fleet.runtime.clock.unixMs()), () => {});
  expect(await fleet.runtime.settle(Promise.resolve(run(1024)))).toBe(true);
  await expect(run(1025)).rejects.toThrow(
    'its name has 1025 characters; at most 1024 are possible',
  );
});

test('it is a coordinator for node-cron, and wants its tasks to have names', async () => {
  const { fleet, all } = await start(3);
  const [one, other] = all.map(({ once }): RunCoordinator | undefined => once);
  const due = new Date(fleet.runtime.clock.unixMs()).toISOString();
  const answers = [one, other].map((cron) => cron?.shouldRun(`daily: backup:${due}`, 30_000));
  const ran = await fleet.runtime.settle(Promise.all(answers));
  expect(ran.filter((answer) => answer === true)).toHaveLength(1);
  const unnamed = one?.shouldRun(`${randomUUID()}:${due}`, 30_000);
  await expect(unnamed).rejects.toThrow('option `name`');
});

test.each([1, 2])('jobs run once whatever happens, seed %i', async (seed) => {
  const { problems } = await tryFleet(seed, 10_000);
  expect(problems).toEqual([]);
});
