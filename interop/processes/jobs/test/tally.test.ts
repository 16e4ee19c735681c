import { describe, expect, test } from 'vitest';
import { JOBS } from '../run-line.ts';
import { type Disturbance, type Run, type Tally, tally } from '../tally.ts';

const DUE = 50_000;

describe('fires of jobs', () => {
  test('that ran once are neither missed nor unfinished', () => {
    expect(count(runBy('a', 0))).toEqual({
      fires: JOBS.length,
      missed: JOBS.length - 1,
      twice: 0,
      repeated: 0,
      unfinished: 0,
    });
  });

  test('that ran in two sound processes have started twice', () => {
    expect(count([...runBy('a', 0), ...runBy('b', 5)])).toMatchObject({ twice: 1, repeated: 0 });
  });

  test('are repeated when their first process was paused, also if it does so again later', () => {
    const runs = [...runBy('a', 0).slice(0, 1), ...runBy('b', 3000)];
    const disturbances = [
      { of: 'a', from: DUE + 10, to: DUE + 8000 },
      { of: 'a', from: DUE + 20_000, to: DUE + 28_000 },
    ];
    expect(count(runs, disturbances)).toMatchObject({ twice: 0, repeated: 1, unfinished: 0 });
  });

  test('have started twice when their first process was well again', () => {
    const runs = [...runBy('a', 0), ...runBy('b', 300)];
    const disturbances = [{ of: 'a', from: DUE - 9000, to: DUE - 1000 }];
    expect(count(runs, disturbances)).toMatchObject({ twice: 1, repeated: 0 });
  });

  test('are unfinished when no run came to its end', () => {
    expect(count(runBy('a', 0).slice(0, 1))).toMatchObject({ unfinished: 1 });
  });
});

function count(runs: readonly Run[], disturbances: readonly Disturbance[] = []): Tally {
  return tally({ runs, disturbances, from: DUE - 500, to: DUE + 500 });
}

/** A run of the first job from its start to its end. */
function runBy(by: string, afterMs: number): readonly Run[] {
  const at = DUE + afterMs;
  const [job = ''] = JOBS;
  return [
    { type: 'start', job, due: DUE, at, by },
    { type: 'end', job, due: DUE, at: at + 300, by },
  ];
}
