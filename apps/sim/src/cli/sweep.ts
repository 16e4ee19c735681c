import { SimUsageError } from '../errors.ts';
import { scenarioFile } from '../scenario/node-files.ts';
import { namesProduct } from '../scenario/product/read.ts';
import { readScenario } from '../scenario/scenario.ts';
import { gapLines, softwareLines, softwareOf } from '../scenario/software.ts';
import type { Cell } from '../studies/sweep/cell.ts';
import {
  isComplete,
  type SweepReport,
  sweepHtml,
  sweepJson,
  sweepText,
} from '../studies/sweep/report.ts';
import { sweepRow } from '../studies/sweep/rows.ts';
import { sweep } from '../studies/sweep/sweep.ts';
import {
  checkSettings,
  checkVaried,
  combinations,
  parseVary,
  type Varied,
  type VariedScenario,
} from '../studies/sweep/vary.ts';
import type { Command } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { LiveOutput } from './live-output.ts';
import { commit } from './node-commit.ts';
import { workersOf } from './node-workers.ts';
import { writeOutput } from './output.ts';

const flagTable: FlagTable = {
  vary: {
    value: 'path=value,value',
    repeatable: true,
    help: 'Values to compare, as in memberlist.gossip_interval=100ms,200ms. Given several times, all combinations are run.',
  },
  seeds: { value: 'N', help: 'Runs of each combination, each with its own seed. Default 1.' },
  'first-seed': { value: 'N', help: 'Default 1.' },
  nodes: { value: 'N', help: 'The number of nodes, or that of the first group.' },
  set: { value: 'path=value', repeatable: true, help: 'Change a value in all runs.' },
  workers: { value: 'N', help: 'Parallel runs. Default: one for each CPU core.' },
  strict: { help: 'Also exit with 1 if a run cannot tell what PostgreSQL would do.' },
  html: { value: 'FILE', help: 'Write a report.' },
  json: { value: 'FILE', help: 'Write all measurements as JSON.' },
};

/** `ml-sim sweep`: runs a scenario with many combinations of values. */
export const sweepCommand: Command = {
  name: 'sweep',
  args: '<scenario>',
  summary: 'Run a scenario with each combination of values, and compare them',
  details: [
    'Exit codes: 0 every assertion held in every run, 1 one did not or it was interrupted, 2 invalid command line or file.',
  ],
  flags: flagTable,
  run: async (argv, context) => {
    const given = sweepArguments(argv);
    const { scenario, varied, seeds } = given;
    const { text } = readScenario(scenario.source, scenario.yaml, scenario.overrides);
    checkVaried(scenario, varied);
    const rows = combinations(varied);
    const warnings = new Set(rows.flatMap((settings) => checkSettings(scenario, settings)));
    for (const line of warnings) context.stderr(`warning: ${line}\n`);
    const software = softwareOfRows(scenario, rows);
    const revision = commit(context.env);
    context.stdout(
      `commit ${revision}\nscenario ${given.name}: ${text.description}\n${software.join('\n')}\nruns ${rows.length} rows, seeds ${seeds.join(', ')}\n\n`,
    );
    const found = await sweep(cellsOf(given, rows), {
      workers: given.workers,
      signal: context.signal,
      runMs: text.duration,
      progress: new LiveOutput(context, false),
    });
    const report: SweepReport = {
      scenario: given.name,
      description: text.description,
      software,
      commit: revision,
      varied,
      seeds,
      wanted: rows.length,
      rows: [...found].map(([row, results]) => sweepRow(rows[row] ?? [], results)),
    };
    if (given.json !== undefined) writeOutput('json', given.json, sweepJson(report));
    if (given.html !== undefined) writeOutput('html', given.html, sweepHtml(report));
    context.stdout(sweepText(report));
    const held = report.rows.every((row) => row.held === row.runs.length);
    if (given.isStrict && report.rows.some(({ undecided }) => undecided.length > 0)) {
      context.stderr('failed because of --strict: see what the runs cannot tell\n');
      return 1;
    }
    return held && isComplete(report) ? 0 : 1;
  },
};

function softwareOfRows(
  { source, yaml, overrides }: VariedScenario,
  rows: readonly (readonly string[])[],
): readonly string[] {
  const lines = rows.flatMap((settings) => {
    const set = [...(overrides.set ?? []), ...settings];
    const software = softwareOf(readScenario(source, yaml, { ...overrides, set }).text);
    return [...softwareLines(software), ...gapLines(software)];
  });
  return [...new Set(lines)];
}

interface SweepArguments {
  readonly name: string;
  readonly scenario: VariedScenario;
  readonly varied: readonly Varied[];
  readonly seeds: readonly number[];
  readonly workers: number;
  readonly isStrict: boolean;
  readonly json: string | undefined;
  readonly html: string | undefined;
}

const MAX_RUNS = 10_000;

function sweepArguments(argv: readonly string[]): SweepArguments {
  const flags = new Flags('sweep', argv, flagTable);
  const [nameOrPath, ...more] = flags.positionals;
  if (nameOrPath === undefined || more.length > 0) {
    throw new SimUsageError(
      `sweep takes one scenario, the name of a built-in one (see ml-sim list) or a YAML file, not ${nameOrPath === undefined ? 'none' : flags.positionals.join(' ')}`,
    );
  }
  const { name, source, yaml } = scenarioFile(nameOrPath);
  const overrides = {
    set: flags.texts('set'),
    nodes: flags.number('nodes', { least: 1, most: 100_000 }),
  };
  const hasProduct = namesProduct(readScenario(source, yaml, overrides).text);
  const varied = flags.texts('vary').map((text) => parseVary(text, hasProduct));
  refuseFewOrTwice(varied);
  const count = flags.number('seeds', { least: 1, most: MAX_RUNS }) ?? 1;
  const first = flags.number('first-seed', { least: 0 }) ?? 1;
  const runs = count * varied.reduce((product, { values }) => product * values.length, 1);
  if (runs > MAX_RUNS) {
    throw new SimUsageError(
      `--vary and --seeds together are ${runs} runs, and at most ${MAX_RUNS} can be made: give fewer values or seeds`,
    );
  }
  return {
    name,
    scenario: { source, yaml, overrides },
    varied,
    seeds: Array.from({ length: count }, (_, index) => first + index),
    workers: workersOf(flags),
    isStrict: flags.has('strict'),
    json: flags.text('json'),
    html: flags.text('html'),
  };
}

function refuseFewOrTwice(varied: readonly Varied[]): void {
  if (varied.length === 0) {
    throw new SimUsageError(
      'sweep needs --vary path=value,value,…, as in --vary memberlist.gossip_interval=100ms,200ms',
    );
  }
  const paths = varied.map(({ path }) => path);
  const twice = paths.find((path, index) => paths.indexOf(path) !== index);
  if (twice === undefined) return;
  throw new SimUsageError(`--vary ${twice} is given twice: write all its values in one`);
}

function cellsOf(
  { scenario, seeds }: SweepArguments,
  rows: readonly (readonly string[])[],
): readonly Cell[] {
  const { source, yaml, overrides } = scenario;
  return rows.flatMap((settings, row) =>
    seeds.map((seed) => ({
      row,
      seed,
      source,
      yaml,
      set: [...(overrides.set ?? []), ...settings],
      nodes: overrides.nodes,
    })),
  );
}
