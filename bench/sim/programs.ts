import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { fileURLToPath } from 'node:url';

/** A run of the node-cron example. */
export interface ProgramTask {
  readonly name: string;
  readonly replicas: number;
  readonly warmUpS: number;
  readonly virtualS: number;
  /** In virtual seconds per CPU second. */
  readonly target: number;
}

/** What a run cost after its warm-up. */
export interface ProgramCost {
  readonly runs: number;
  readonly cpuS: number;
  readonly heldBefore: number;
  readonly heldAfter: number;
  readonly peakBytes: number;
}

const MIB = 2 ** 20;
/** The heap after a full collection varies by this much without a leak. */
const HELD_NOISE = 1.1;

/** The day begins after an hour, when the records of past runs have reached their full size. */
export const PROGRAM_TASKS: readonly ProgramTask[] = [
  { name: 'program-5', replicas: 5, warmUpS: 600, virtualS: 3600, target: 300 },
  { name: 'program-50', replicas: 50, warmUpS: 120, virtualS: 600, target: 30 },
  { name: 'program-day', replicas: 5, warmUpS: 3600, virtualS: 86_400, target: 300 },
];

/** Runs the tasks, and writes `bench/results/sim-program.md` if that was all of them. Returns how many missed a target. */
export function benchPrograms(tasks: readonly ProgramTask[]): number {
  const rows = tasks.map((task) => {
    const { name, replicas, virtualS, target } = task;
    const { runs, cpuS, heldBefore, heldAfter, peakBytes } = measure(task);
    const speed = virtualS / cpuS;
    const missed = [
      ...(speed < target ? ['speed'] : []),
      ...(peakBytes > 1024 * MIB ? ['peak'] : []),
      ...(name === 'program-day' && heldAfter > heldBefore * HELD_NOISE ? ['growth'] : []),
      ...(Math.abs(runs - virtualS) > 1 ? ['job runs'] : []),
    ];
    const held = [heldBefore, heldAfter].map((bytes) => (bytes / MIB).toFixed(1)).join(' → ');
    const cells = [
      replicas,
      virtualS,
      runs,
      speed.toFixed(0),
      target,
      held,
      Math.ceil(peakBytes / MIB),
    ];
    const text = `| ${cells.join(' | ')} | ${missed.join(', ') || 'none'} |`;
    console.log(`${name}: ${text}`);
    return { text, missed };
  });
  const lines = [
    '# Speed of a simulated program',
    '',
    `\`npx tsx bench/sim.ts --only program\` after a build, on Node ${process.version} and ${cpus().length} × ${cpus()[0]?.model}.`,
    'The program is the node-cron example, with one job run each second. Each row is one process, with seed 1, measured after a',
    'warm-up. CPU time includes the garbage collector and the compiler. Held memory is what remains after a full collection. The',
    'peak must stay within 1 GiB, and held memory must not grow over the day.',
    '',
    '| replicas | virtual s | job runs | virtual s per CPU s | target | held, MiB | peak, MiB | targets missed |',
    '|---|---|---|---|---|---|---|---|',
    ...rows.map(({ text }) => text),
  ];
  if (tasks.length === PROGRAM_TASKS.length) {
    writeFileSync(new URL('../results/sim-program.md', import.meta.url), `${lines.join('\n')}\n`);
  }
  return rows.filter(({ missed }) => missed.length > 0).length;
}

function measure(task: ProgramTask): ProgramCost {
  const script = fileURLToPath(new URL('measure-program.ts', import.meta.url));
  const args = [
    '--expose-gc',
    '--import',
    import.meta.resolve('tsx'),
    script,
    JSON.stringify(task),
  ];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
}
