import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withMeasuredVersion } from '../node-measured-version.ts';
import { runLifeguardCell } from '../studies/lifeguard/experiment.ts';
import {
  cellKey,
  LIFEGUARD_GRID,
  type LifeguardResult,
  lifeguardCells,
} from '../studies/lifeguard/grid.ts';
import { lifeguardPlot } from '../studies/lifeguard/plot.ts';
import { lifeguardReport } from '../studies/lifeguard/report.ts';
import { formatResult, readResults } from '../studies/lifeguard/results.ts';
import type { Command } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { makeFolder, writeOutput } from './output.ts';
import { type Shard, shardOf } from './shard.ts';

const flagTable: FlagTable = {
  seeds: { value: 'N', help: 'Runs of each experiment.' },
  shard: { value: 'i/n', help: 'Run one shard of them, 0/4 for example.' },
  results: {
    value: 'FILE',
    help: 'File that stores results. Runs that it already has are skipped.',
  },
  out: { value: 'FILE', help: 'Where to write the page. Default: to standard output.' },
  'report-only': { help: 'Run nothing, and report the contents of --results.' },
};

/** `ml-sim lifeguard`: compares Lifeguard and its parts with SWIM. */
export const lifeguardCommand: Command = {
  name: 'lifeguard',
  isHidden: true,
  args: '',
  summary: 'Repeat the experiment of the Lifeguard paper',
  flags: flagTable,
  run: async (argv, { stdout, signal }) => {
    const { seeds, shard, results, out, reportOnly } = argumentsOf(argv);
    const cells = lifeguardCells({ ...LIFEGUARD_GRID, seeds });
    const known = results === undefined ? [] : resultsIn(results);
    const found = new Map<string, LifeguardResult>(
      known.map((result) => [cellKey(result.cell), result]),
    );
    for (const [index, cell] of cells.entries()) {
      if (reportOnly || signal.aborted) break;
      if (index % shard.of !== shard.index || found.has(cellKey(cell))) continue;
      const result = { cell, outcome: await runLifeguardCell(cell) };
      found.set(cellKey(cell), result);
      if (results !== undefined) append(results, result);
    }
    const wanted = new Set(cells.map(cellKey));
    const counted = [...found.values()].filter(({ cell }) => wanted.has(cellKey(cell)));
    const report = lifeguardReport(counted, cells.length);
    if (out === undefined) {
      stdout(report);
      return 0;
    }
    const folder = join(dirname(out), 'images');
    makeFolder('out', folder);
    writeOutput('out', join(folder, 'lifeguard.svg'), lifeguardPlot(counted));
    const caveat =
      results === undefined ? '' : 'Runs that were already in the results file can be older.';
    writeOutput('out', out, withMeasuredVersion(report, caveat));
    return 0;
  },
};

interface LifeguardArguments {
  readonly seeds: readonly number[];
  readonly shard: Shard;
  readonly results: string | undefined;
  readonly out: string | undefined;
  readonly reportOnly: boolean;
}

function argumentsOf(argv: readonly string[]): LifeguardArguments {
  const flags = new Flags('lifeguard', argv, flagTable);
  const count = flags.number('seeds', { least: 1, most: 1000 }) ?? LIFEGUARD_GRID.seeds.length;
  return {
    seeds: Array.from({ length: count }, (_, seed) => seed + 1),
    shard: shardOf(flags),
    results: flags.text('results'),
    out: flags.text('out'),
    reportOnly: flags.has('report-only'),
  };
}

function resultsIn(file: string): readonly LifeguardResult[] {
  return existsSync(file) ? readResults(file, readFileSync(file, 'utf8')) : [];
}

function append(file: string, result: LifeguardResult): void {
  const lacksNewline = existsSync(file) && /[^\n]$/.test(readFileSync(file, 'utf8'));
  appendFileSync(file, (lacksNewline ? '\n' : '') + formatResult(result));
}
