/** The cost of a write by the size of its `LwwMap`: `npx tsx bench/lww/main.ts`. Needs a build. */
import { execFileSync } from 'node:child_process';
import { compileWorkers, workerArgs } from '../lib/compile.ts';
import { sized } from '../lib/quick.ts';
import { type Figure, writeFigures } from '../lib/report.ts';

const TURNS = sized(3, 1);
const WORKLOADS = {
  alone: 'sets on a lone member',
  sets: 'sets on two members',
  churn: 'sets and deletions on two members',
};

function microsPerWrite(workload: string, items: number): number {
  return Number(
    execFileSync(process.execPath, workerArgs('lww/workers/main', workload, `${items}`)),
  );
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

compileWorkers();
const figures = Object.entries(WORKLOADS).flatMap(([workload, what]): Figure[] => {
  const turns = Array.from({ length: TURNS }, () => ({
    small: microsPerWrite(workload, 500),
    large: microsPerWrite(workload, sized(50_000, 1000)),
  }));
  return [
    { what: `${what}, 500 items`, unit: 'µs', value: median(turns.map(({ small }) => small)) },
    {
      what: `${what}, 50,000 ÷ 500 items`,
      unit: '×',
      value: median(turns.map(({ small, large }) => large / small)),
      atMost: 2,
    },
  ];
});
writeFigures(
  'lww',
  {
    title: 'Writes to an LwwMap',
    command: 'npx tsx bench/lww/main.ts',
    notes: [
      'CPU time of all members for one `cas()` of one item, with gossip over loopback and a watcher: the median of three alternating turns.',
      'Push/pull is off. Its cost grows with the size of the store, and not with the rate of writes.',
    ],
  },
  figures,
);
