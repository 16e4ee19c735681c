import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY_DIR } from '../../interop/harness/paths.ts';
import { builtRelease } from '../../interop/harness/releases.ts';
import { printResults } from '../lib/outcome.ts';
import { spread } from '../lib/pair.ts';
import { sized } from '../lib/quick.ts';
import { type CommandCost, costOfRun } from './command-cost.ts';

/** A run of `ml-sim run`. */
export interface CommandTask {
  readonly name: string;
  readonly sourceFor: (checkout: string) => string;
  readonly replicas: number;
}

const BASELINE = '4f25daee';
const LEAST_RATIO = 1.3;
const FIRST_LINE_S = 2;
const ROUNDS = sized(3, 1);
/** In a smoke test, replaces the deploys and faults that a program gets by default. */
const QUICK_SCENARIO = '{ description: A start., program: app.mjs, nodes: 3, duration: 10s }';

const read = (checkout: string, path: string): string => readFileSync(join(checkout, path), 'utf8');
const [, readme = ''] =
  /#region cron -->\s*```js\n(.*?)```/s.exec(read(REPOSITORY_DIR, 'packages/cluster/README.md')) ??
  [];

export const COMMAND_TASKS: readonly CommandTask[] = [
  { name: 'command-readme', sourceFor: () => readme, replicas: 3 },
  // Each commit has its own way to ask for clear text.
  {
    name: 'command-50',
    sourceFor: (checkout) => read(checkout, 'bench/sim/cron-program.ts'),
    replicas: 50,
  },
];

/** Runs the tasks beside an earlier commit, and prints the results. Returns how many missed a target. */
export async function benchCommands(tasks: readonly CommandTask[]): Promise<number> {
  let misses = 0;
  for (const task of tasks) {
    const baseline = await builtRelease(BASELINE);
    const ratios: number[] = [];
    let firstLineS = 0;
    for (let round = 0; round < ROUNDS; round++) {
      const before = await measure(task, baseline);
      const cost = await measure(task, REPOSITORY_DIR);
      ratios.push(before.cpuS / cost.cpuS);
      firstLineS = Math.max(firstLineS, cost.firstLineS);
    }
    const { low, median, high } = spread(ratios);
    const missed = [
      ...(median < LEAST_RATIO ? ['ratio'] : []),
      ...(firstLineS > FIRST_LINE_S ? ['first line'] : []),
    ];
    if (missed.length > 0) misses++;
    printResults(
      `${task.name}: first line after ${firstLineS.toFixed(1)} s, target ${FIRST_LINE_S}; ${median.toFixed(2)} (${low.toFixed(2)} to ${high.toFixed(2)}) × the speed of ${BASELINE}, target ${LEAST_RATIO}; missed: ${missed.join(', ') || 'none'}`,
    );
  }
  return misses;
}

function measure({ sourceFor, replicas }: CommandTask, checkout: string): Promise<CommandCost> {
  const files = { 'app.mjs': sourceFor(checkout), 'quick.yaml': QUICK_SCENARIO };
  return costOfRun([sized('app.mjs', 'quick.yaml'), `--nodes=${replicas}`], files, checkout);
}
