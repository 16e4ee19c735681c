import { join } from 'node:path';
import { simulate } from '@ml/sim/test';
import { expect, test } from 'vitest';

import { PREVIOUS_RELEASE, programOnRelease } from '../harness/releases.ts';

const WORKER = join(import.meta.dirname, 'several-calls.mjs');
const envOf = (calls) => ({ CALLS: calls, CLUSTER_SECRET: '6f1d0c7be2a94c58'.repeat(2) });

test.for([
  ['adds a call', 'feeds', 'reports feeds'],
  ['drops a call', 'reports feeds', 'feeds'],
  ['reorders calls', 'feeds reports', 'reports feeds'],
  ['names calls', 'reports feeds', 'reports=r feeds=f'],
])('an upgrade that %s overlaps no task', async ([_, before, after]) => {
  const program = await programOnRelease(PREVIOUS_RELEASE, WORKER);
  const sim = await simulate({ program, env: envOf(before), hostnames: ['app.internal'] });
  await sim.advance('20s');
  await sim.deploy({ program: WORKER, env: envOf(after) });
  await sim.advance('5s');
  const [running, overlaps] = [new Set(), []];
  for (const { text } of sim.logs(/^[+-]/)) {
    const task = text.slice(1);
    if (text.startsWith('-')) running.delete(task);
    else if (running.has(task)) overlaps.push(task);
    else running.add(task);
  }
  expect([overlaps, sim.logs(/a task starts/)]).toEqual([[], []]);
  expect(running.size).toBe(16 * after.split(' ').length);
});
