import { workerData } from 'node:worker_threads';
import { serveJobs } from '../../node-worker-pool.ts';
import { runAndCheck } from './checks.ts';
import { Explorer } from './explore.ts';
import type { LookaheadSetup, PassedSeed } from './node-lookahead.ts';
import { ownChecks } from './node-own-checks.ts';
import { notesOf } from './seed-notes.ts';

const { options, plan, check }: LookaheadSetup = workerData;
let output: PassedSeed['output'][number][] = [];
for (const name of ['stdout', 'stderr'] as const) {
  process[name].write = (chunk: string | Uint8Array, ...rest: unknown[]) => {
    output.push([name, chunk]);
    const done = rest.at(-1);
    if (typeof done === 'function') done();
    return true;
  };
}
const own = await ownChecks(check);

serveJobs(async (seed: number) => {
  let passed: PassedSeed | undefined;
  output = [];
  const explorer = new Explorer({}, async ({ live }) => {
    const run = await runAndCheck({ ...options, seed }, live, {
      ...plan,
      own,
      stopsAtFailure: true,
    });
    const hasPassed = run.checks.every(({ held }) => held);
    if (hasPassed) passed = { ...notesOf(run, seed), output };
    return hasPassed;
  });
  await explorer.run(explorer.whole(seed));
  return passed;
});
