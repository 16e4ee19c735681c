/**
 * Measures how fast the simulator is, and how large clusters can be: `npx tsx bench/sim.ts [--only name] [--quick]`,
 * after a build. The cluster of 5,000 nodes takes more than an hour; `--only program` runs the node-cron example alone.
 * The report has the last run of each cluster.
 */
import { parseArgs } from 'node:util';
import { benchPrograms, PROGRAM_TASKS } from './sim/programs.ts';
import type { SimTask } from './sim/protocol.ts';
import { writeSimReport } from './sim/report.ts';
import { keptRun, runTask } from './sim/run-task.ts';

const { values } = parseArgs({
  options: { only: { type: 'string', default: '' }, quick: { type: 'boolean', default: false } },
});

const base = {
  packets: 'tcp',
  steadyS: 600,
  partitionS: 0,
  profile: false,
  heapMiB: 4096,
} as const;
const tasks: readonly SimTask[] = [
  { ...base, mode: 'membership', name: 'members-100', nodes: 100 },
  { ...base, mode: 'membership', name: 'members-1000', nodes: 1000 },
  {
    ...base,
    mode: 'membership',
    name: 'profile-members-1000',
    nodes: 1000,
    steadyS: 120,
    profile: true,
  },
  { ...base, mode: 'full', name: 'rings-100', nodes: 100 },
  { ...base, mode: 'full', name: 'profile-rings-100', nodes: 100, steadyS: 120, profile: true },
  {
    ...base,
    mode: 'full',
    name: 'rings-300',
    nodes: 300,
    listed: 3,
    steadyS: 30,
    profile: true,
  },
  // Long enough for each side to take the other for dead. With 5,000 members that would take too long. Two such sides only
  // find each other again if nodes rejoin.
  {
    ...base,
    mode: 'full',
    name: 'rings-300-cut',
    nodes: 300,
    listed: 3,
    steadyS: 0,
    partitionS: 200,
    memberlist: { rejoinIntervalMs: 60_000 },
  },
  {
    ...base,
    mode: 'full',
    name: 'rings-1000',
    nodes: 1000,
    listed: 3,
    steadyS: 15,
    profile: true,
    heapMiB: 12_288,
  },
  {
    ...base,
    mode: 'membership',
    name: 'members-5000',
    nodes: 5000,
    steadyS: 0,
    partitionS: 20,
    heapMiB: 14_336,
  },
];

if (values.quick) {
  await runTask({
    ...base,
    mode: 'membership',
    name: 'quick',
    nodes: 20,
    steadyS: 10,
    partitionS: 5,
    profile: true,
  });
} else {
  const isChosen = ({ name }: { readonly name: string }): boolean => name.includes(values.only);
  let missed = benchPrograms(PROGRAM_TASKS.filter(isChosen));
  for (const task of tasks.filter(isChosen)) await runTask(task);
  if (tasks.some(isChosen)) {
    const runs = tasks.map(({ name }) => keptRun(name)).filter((run) => run !== undefined);
    missed += writeSimReport(runs);
  }
  if (missed > 0) {
    console.error(`${missed} claims were missed`);
    process.exitCode = 1;
  }
}
