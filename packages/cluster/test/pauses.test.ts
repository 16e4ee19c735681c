import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { PauseDetector } from '../src/members/pauses.ts';

async function afterPause(ms: number) {
  const runtime = new VirtualRuntime({ seed: 1 });
  const node = runtime.node('a');
  const pauses = new PauseDetector(node, new AbortController().signal);
  const reports: string[] = [];
  pauses.watch((absence) => reports.push(absence));
  pauses.start();
  await runtime.runFor(2000);
  node.pause();
  await runtime.runFor(ms);
  // A caller can run before the overdue timer.
  const runningMs = pauses.runningMs(pauses.now());
  const early = [...reports];
  node.resume();
  await runtime.runFor(2000);
  return { early, reports, runningMs };
}

test('a pause after which the others may have declared a member dead is reported once, to the first caller', async () => {
  expect(await afterPause(1600)).toMatchObject({ early: ['paused'], reports: ['paused'] });
});

test('a shorter pause is not reported', async () => {
  expect((await afterPause(1000)).reports).toEqual([]);
});

test('the running time leaves out a pause', async () => {
  expect((await afterPause(60_000)).runningMs).toBe(2500);
});
