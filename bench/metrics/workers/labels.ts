import { deepStrictEqual } from 'node:assert';
import { promRegisterer } from '@ml/metrics/prom';
import { Counter, Histogram, Registry } from 'prom-client';
import { sized } from '../../lib/quick.ts';
import type { Figure } from '../../lib/verdict.ts';

type Labels = Record<string, string>;
type Use = (labels: Labels) => void;

const ROUNDS = sized(3000, 10);
const TURNS = 7;

function cpuMicros(use: Use, series: readonly Labels[]): number {
  const before = process.cpuUsage();
  for (let round = 0; round < ROUNDS; round++) for (const labels of series) use(labels);
  const { user, system } = process.cpuUsage(before);
  return Math.max(1, user + system);
}

const figures: Figure[] = [];
for (const names of [['route'], ['method', 'route', 'status']]) {
  const series = Array.from({ length: 100 }, (_, at) =>
    Object.fromEntries(names.map((name) => [name, `${name}-${at}`])),
  );
  const compare = (call: string, ours: Use, theirs: Use): void => {
    const ratios = Array.from(
      { length: TURNS },
      () => cpuMicros(ours, series) / cpuMicros(theirs, series),
    );
    const value = ratios.sort((a, b) => a - b)[TURNS >> 1] ?? Number.NaN;
    figures.push({
      what: `\`labels({ ${names.join(', ')} }).${call}\``,
      unit: '×',
      value,
      atMost: 1,
    });
  };
  const [ourRegistry, theirRegistry] = [new Registry(), new Registry()];
  const ourSpec = { help: 'Requests.', labels: names };
  const theirSpec = { help: 'Requests.', labelNames: names, registers: [theirRegistry] };

  const ourCounter = promRegisterer(ourRegistry).counter({ name: 'total', ...ourSpec });
  const theirCounter = new Counter({ name: 'total', ...theirSpec });
  compare(
    'inc()',
    (labels) => ourCounter.labels(labels).inc(),
    (labels) => theirCounter.labels(labels).inc(),
  );

  const ourHistogram = promRegisterer(ourRegistry).histogram({ name: 'seconds', ...ourSpec });
  const theirHistogram = new Histogram({ name: 'seconds', ...theirSpec });
  compare(
    'observe()',
    (labels) => ourHistogram.labels(labels).observe(0.25),
    (labels) => theirHistogram.labels(labels).observe(0.25),
  );

  deepStrictEqual(await ourRegistry.metrics(), await theirRegistry.metrics());
}
console.log(JSON.stringify(figures));
