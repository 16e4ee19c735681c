import { dirname, join } from 'node:path';
import { defaultsOf } from '@ml/config/internal';
import { SimUsageError } from '../errors.ts';
import { withMeasuredVersion } from '../node-measured-version.ts';
import type { Conditions } from '../studies/advise/conditions.ts';
import { measureLadders } from '../studies/tuning/ladders.ts';
import { tuningPage } from '../studies/tuning/report.ts';
import { simSection } from '../world/servers/config.ts';
import type { Command } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { LiveOutput } from './live-output.ts';
import { workersOf } from './node-workers.ts';
import { makeFolder, writeOutput } from './output.ts';

const flagTable: FlagTable = {
  out: { value: 'FILE', help: 'The page to write. Charts go into the folder images beside it.' },
  nodes: { value: 'N', help: 'Nodes of the cluster. Default 20.' },
  seeds: { value: 'N', help: 'Runs for each setting. Default 24.' },
  tokens: { value: 'N', help: 'Tokens of each instance. Default 128.' },
  workers: { value: 'N', help: 'Parallel runs. Default: one for each CPU core.' },
};

/** `ml-sim tuning`: writes bench/results/tuning.md. */
export const tuningCommand: Command = {
  name: 'tuning',
  isHidden: true,
  args: '',
  summary: 'Measure the four gossip settings, and write bench/results/tuning.md',
  flags: flagTable,
  run: async (argv, context) => {
    const { out, conditions, seeds, workers, command } = tuningArguments(argv);
    const found = await measureLadders({
      conditions,
      seeds,
      periods: PERIODS,
      workers,
      signal: context.signal,
      progress: new LiveOutput(context, false),
    });
    if (found === undefined) {
      context.stderr('interrupted: nothing was written, because the page needs every run\n');
      return 1;
    }
    const { markdown, images } = tuningPage(found, command);
    const folder = join(dirname(out), 'images');
    makeFolder('out', folder);
    for (const [name, svg] of images) writeOutput('out', join(folder, name), svg);
    writeOutput('out', out, withMeasuredVersion(markdown));
    return 0;
  },
};

const PERIODS = 5;
const DEFAULT_NODES = 20;
const DEFAULT_SEEDS = 24;
const MAX_NODES = 200;

function tuningArguments(argv: readonly string[]): {
  readonly out: string;
  readonly conditions: Conditions;
  readonly seeds: number;
  readonly workers: number;
  readonly command: string;
} {
  const flags = new Flags('tuning', argv, flagTable);
  const out = flags.text('out');
  if (out === undefined || flags.positionals.length > 0) {
    throw new SimUsageError('tuning takes --out FILE, the page to write, and no other argument');
  }
  const nodes = flags.number('nodes', { least: 2, most: MAX_NODES }) ?? DEFAULT_NODES;
  const seeds = flags.number('seeds', { least: 1, most: 100 }) ?? DEFAULT_SEEDS;
  const tokens = flags.number('tokens', { least: 1, most: 4096 });
  const more = [
    ...(nodes === DEFAULT_NODES ? [] : [`--nodes ${nodes}`]),
    ...(seeds === DEFAULT_SEEDS ? [] : [`--seeds ${seeds}`]),
    ...(tokens === undefined ? [] : [`--tokens ${tokens}`]),
  ];
  return {
    out,
    conditions: {
      nodes,
      zones: 1,
      rttMs: 1,
      zoneRttMs: 1,
      loss: 0,
      heartbeatPeriodMs: 15_000,
      tokens: tokens ?? defaultsOf(simSection).ring.numTokens,
      grafana: false,
    },
    seeds,
    workers: workersOf(flags),
    command: ['ml-sim tuning --out bench/results/tuning.md', ...more].join(' '),
  };
}
