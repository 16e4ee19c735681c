import { REPOSITORY_DIR } from '../../interop/harness/paths.ts';
import { printResults } from '../lib/outcome.ts';
import { sized } from '../lib/quick.ts';
import { costOfRun } from './command-cost.ts';

/** A scenario that sets nothing but its size and its duration. */
export interface ScenarioTask {
  readonly name: string;
  readonly nodes: number;
}

export const SCENARIO_TASKS: readonly ScenarioTask[] = sized([50, 100, 300], [4]).map((nodes) => ({
  name: `scenario-${nodes}`,
  nodes,
}));

/** All nodes are ready after this virtual time, which includes their wait for a running cluster. */
const START = '18s';
const START_TARGET_S = 60;

/** Prints the rows of the table in `docs/reference/performance.md`. Returns how many starts missed their target. */
export async function benchScenarios(tasks: readonly ScenarioTask[]): Promise<number> {
  let misses = 0;
  for (const { nodes } of tasks) {
    const [startS, minuteS] = [await cpuS(nodes, START), await cpuS(nodes, '1m')];
    printResults(`| ${nodes} | ${startS.toFixed(0)} s | ${minuteS.toFixed(0)} s |`);
    misses += Number(startS > START_TARGET_S);
  }
  return misses;
}

async function cpuS(nodes: number, duration: string): Promise<number> {
  const yaml = `{ description: A ring starts., nodes: ${nodes}, duration: ${duration}, assert: [members == ${nodes} on all nodes] }`;
  return (await costOfRun(['plain.yaml'], { 'plain.yaml': yaml }, REPOSITORY_DIR)).cpuS;
}
