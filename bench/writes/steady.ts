/**
 * Whether three real servers hold a rate of writes with flat memory:
 * `node bench/writes/steady.ts [--seconds 600] [--rate 1000]`. Needs a build, and Linux.
 */
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { cpuMs, memoryMiB } from '../../interop/harness/process-usage.ts';
import { spread } from '../lib/pair.ts';
import { sized } from '../lib/quick.ts';
import { writeFigures } from '../lib/report.ts';
import { clientOf, servers } from './clusters.ts';
import { randomKey, VALUES, valueAt } from './data.ts';

const { values: flags } = parseArgs({
  options: { seconds: { type: 'string' }, rate: { type: 'string' } },
});
const SECONDS = Number(flags.seconds ?? sized(600, 4));
const RATE = Number(flags.rate ?? sized(1000, 50));
const STEP_MS = 20;

const { processes, urls } = await servers();
const clients = urls.map(clientOf);
const pids = processes.map(({ pid = 0 }) => pid);
const totalCpuMs = (): number => pids.reduce((sum, pid) => sum + cpuMs(pid), 0);
const [startedAt, cpuBefore] = [performance.now(), totalCpuMs()];
const isRunning = (): boolean => performance.now() - startedAt < SECONDS * 1000;
let answered = 0;
let slowestMs = 0;
/** The private memory of the largest server, once a second. */
const memory: number[] = [];

async function write(): Promise<void> {
  for (let sent = 0; isRunning(); await setTimeout(STEP_MS)) {
    for (; sent < (RATE * (performance.now() - startedAt)) / 1000; sent++) {
      const json = JSON.stringify(valueAt(sent));
      void clients[sent % 3]?.('PUT', `/api/v1/kv/${randomKey()}`, json).then(() => answered++);
    }
  }
}

/** Times a write from its answer until all servers have it. */
async function follow(): Promise<void> {
  // Connections of its own, or a read would wait behind the writes that this process has queued.
  const readers = urls.map(clientOf);
  for (let round = 0; isRunning(); round++) {
    const path = `/api/v1/kv/followed/${round % 10}`;
    await readers[round % 3]?.('PUT', path, `${round}`);
    const writtenAt = performance.now();
    for (const send of readers) {
      const read = () => send('GET', path).catch((_notYet) => '');
      while (!(await read()).endsWith(`:${round}}`)) await setTimeout(50);
    }
    slowestMs = Math.max(slowestMs, performance.now() - writtenAt);
    await setTimeout(250);
  }
}

setInterval(() => memory.push(Math.max(...pids.map(memoryMiB))), 1000);
await Promise.all([write(), follow()]);
const [heldRate, cpuUs] = [answered / SECONDS, (1000 * (totalCpuMs() - cpuBefore)) / answered];
const quarter = (at: number): number =>
  spread(memory.slice((at * memory.length) >> 2, ((at + 1) * memory.length) >> 2)).median;
writeFigures(
  'writes-steady',
  {
    title: 'Three servers under steady writes',
    command: `node bench/writes/steady.ts --seconds ${SECONDS} --rate ${RATE}`,
    notes: [
      `Three of \`ml-server\` with values files take turns at durable \`PUT\`s of 200 bytes, to ${VALUES} keys. Memory is the median \`RssAnon\` of the largest server.`,
    ],
  },
  [
    { what: 'writes that were answered', unit: 'a second', value: heldRate, atLeast: 0.99 * RATE },
    {
      what: 'the slowest followed write reaches all after',
      unit: 's',
      value: slowestMs / 1000,
      atMost: 5,
    },
    { what: 'CPU time of a write, summed over the servers', unit: 'µs', value: cpuUs },
    { what: 'memory in the second quarter of the run', unit: 'MiB', value: quarter(1) },
    {
      what: 'in the last quarter, relative to that',
      unit: '×',
      value: quarter(3) / quarter(1),
      atMost: 1.1,
    },
  ],
);
process.exit();
