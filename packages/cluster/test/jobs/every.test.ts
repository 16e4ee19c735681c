import { expect, test } from 'vitest';
import { Fleet } from '../support/fleet.ts';

function ticking(intervalMs: number, job = () => {}) {
  const starts: number[] = [];
  const run = () => {
    starts.push(fleet.unixMs);
    job();
  };
  const fleet = new Fleet({ onStart: ({ once }) => once.every('tick', intervalMs, run) });
  return { fleet, starts };
}

test('each multiple of the interval runs once, through a deploy', async () => {
  const { fleet, starts } = ticking(5000);
  const old = await fleet.start(3);
  await fleet.wait(22);
  await fleet.start(2);
  await fleet.stop(old);
  await fleet.wait(40);
  const dues = starts.map((at) => Math.floor(at / 5000));
  expect(dues).toEqual(Array.from({ length: 12 }, (_, at) => dues[0] + at));
  expect(fleet.logged.filter((line) => line.includes('lost'))).toEqual([]);
});

test('runs that a blocked event loop skips are logged', async () => {
  const { fleet } = ticking(2000);
  const [only] = await fleet.start(1);
  await fleet.wait(21);
  only.pause();
  await fleet.wait(6);
  only.resume();
  await fleet.wait(1);
  const lines = only.log.lines.filter(({ message }) => message.includes('runs are skipped'));
  expect(lines).toMatchObject([{ fields: { job: 'tick', count: 2 } }]);
});

test('a run knows when it was due, also when another process takes it over', async () => {
  const seen = [];
  const fleet = new Fleet({
    onStart: (process) =>
      process.once.every('tick', 60_000, ({ due, attempt }) => {
        seen.push([due, attempt]);
        if (attempt === 1) process.kill();
      }),
  });
  await fleet.start(3);
  const due = new Date((Math.floor(fleet.unixMs / 60_000) + 1) * 60_000);
  await fleet.wait((due - fleet.unixMs) / 1000 + 50);
  expect(seen).toEqual([
    [due, 1],
    [due, 2],
  ]);
});

test('an error of the job is logged, and the schedule goes on', async () => {
  const { fleet, starts } = ticking(5000, () => {
    throw new RangeError('no database');
  });
  await fleet.start(2);
  await fleet.wait(11);
  expect([
    starts.length,
    fleet.logged.filter((line) => line === 'a job has failed').length,
  ]).toEqual([2, 2]);
});

test('bad arguments are refused at once', async () => {
  const [{ once }] = await new Fleet().start(1);
  expect(() => once.every('tick', '5000', () => {})).toThrow('intervalMs');
  expect(() => once.every('tick', 5000)).toThrow('not a function');
  expect(() => once.every('tick', 5000, () => {}, { catchUp: true })).toThrow(
    'needs the option store',
  );
});
