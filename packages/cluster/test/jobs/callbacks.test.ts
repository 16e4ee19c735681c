import { expect, test } from 'vitest';
import { World, warningsOf } from '../support/world.ts';

async function alone(options: object, jobs: Record<string, (argument: never) => unknown>) {
  const world = new World();
  const [a] = await world.start(['a'], { join: [] });
  const once = a.cluster.once({ voters: 1, ...options });
  await world.runtime.runFor(10_000);
  for (const [name, job] of [...Object.entries(jobs), ...Object.entries(jobs)]) {
    await world.runtime.runFor(1000);
    const due = new Date(a.cluster.kv.runtime.clock.unixMs());
    expect(await world.runtime.settle(once.run(name, due, job as never))).toBe(true);
  }
  return warningsOf(a);
}

test.each([
  [(dryRun: unknown) => (dryRun ? 0 : 1), 1],
  [({ dryRun }: { dryRun: unknown }) => dryRun, 1],
  [(dryRun = false) => dryRun, 0],
  [({ signal }: { signal: AbortSignal }) => signal.aborted, 0],
  [(context: { attempt: number }) => context.attempt, 0],
])('the job %s gets %i warnings about its parameter', async (job, count) => {
  const warning = expect.stringContaining('did not use it as its context');
  expect(await alone({}, { job })).toEqual(Array(count).fill(warning));
});

test.each([
  [() => 1, ['a', 'b'], 1],
  [(_job: string, due: Date) => due, ['a', 'b'], 1],
  [() => 1, ['a'], 0],
  [() => 1, ['a', 'strict'], 0],
  [(job: string) => job, ['a', 'b'], 0],
  [(...given: unknown[]) => given, ['a', 'b'], 0],
])('rerun %s beside the jobs %j gets %i warnings', async (rerun, names, count) => {
  const jobs = Object.fromEntries(names.map((name) => [name, () => {}]));
  const warning = expect.stringContaining('rerun ignores its job argument');
  expect(await alone({ rerun, atMostOnce: ['strict'] }, jobs)).toEqual(Array(count).fill(warning));
});
