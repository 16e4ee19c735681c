import { expect, test, vi } from 'vitest';
import { canary } from '../fuzz/canary.ts';
import { errorOf, fuzz } from '../fuzz/run.ts';

test('fuzzing finds a planted bug, and the shortest input that shows it', async () => {
  const { failure } = await fuzz(canary, { seconds: 20, seed: 1 });
  expect(failure?.error).toBeInstanceOf(RangeError);
  expect(failure?.input.slice(0, 1)).toEqual(Uint8Array.of(7));
  expect(failure?.input).toHaveLength(2);
  expect(await errorOf(canary, Uint8Array.of(7, 1))).toBeInstanceOf(RangeError);
  expect(await errorOf(canary, Uint8Array.of(7, 0))).toBeUndefined();
});

test('the same seed gives the same inputs', async () => {
  const seen: string[][] = [[], []];
  for (const inputs of seen) {
    const run = (input: Uint8Array): void => {
      inputs.push(input.join());
      if (inputs.length === 100) throw new RangeError('enough');
    };
    await fuzz({ run, seeds: [Uint8Array.of(1, 2, 3)] }, { seconds: 20, seed: 5 });
  }
  expect(seen[0]?.slice(0, 100)).toEqual(seen[1]?.slice(0, 100));
  expect(new Set(seen[0]).size).toBeGreaterThan(50);
});

test('time in which the process does not run neither fails an input nor ends the search', async () => {
  let inputs = 0;
  using _wall = vi.spyOn(performance, 'now').mockImplementation(() => inputs * 60_000);
  using _cpu = vi
    .spyOn(process, 'cpuUsage')
    .mockImplementation(() => ({ user: inputs * 10_000, system: 0 }));
  const run = () => void inputs++;
  expect(await fuzz({ run }, { seconds: 1, seed: 1 })).toEqual({ inputs: 100 });
});

test('an input that always needs seconds of CPU time fails', async () => {
  let runs = 0;
  using _cpu = vi
    .spyOn(process, 'cpuUsage')
    .mockImplementation(() => ({ user: runs * 3e6, system: 0 }));
  const error = await errorOf({ run: () => void runs++ }, Uint8Array.of(1));
  expect(error.message).toBe('the input took 3000 ms of CPU time');
});
