// Simulates the node-cron example in a process of its own, and prints a ProgramCost.
import { getHeapStatistics } from 'node:v8';
import { simulate } from '@ml/sim/test';
import type { ProgramCost, ProgramTask } from './programs.ts';

const { replicas, warmUpS, virtualS }: ProgramTask = JSON.parse(process.argv[2] ?? '');
const program = new URL('cron-program.ts', import.meta.url);
const sim = await simulate({ program, replicas, keepLogs: 100 });
await sim.advance(warmUpS * 1000);

function heldBytes(): number {
  globalThis.gc?.();
  return getHeapStatistics().used_heap_size + process.memoryUsage().arrayBuffers;
}

let runs = 0;
sim.onLog(({ text }) => {
  if (text === 'backup') runs++;
});
const heldBefore = heldBytes();
const before = process.cpuUsage();
await sim.advance(virtualS * 1000);
const { user, system } = process.cpuUsage(before);
const cost: ProgramCost = {
  runs,
  cpuS: (user + system) / 1e6,
  heldBefore,
  heldAfter: heldBytes(),
  peakBytes: process.resourceUsage().maxRSS * 1024,
};
console.log(JSON.stringify(cost));
