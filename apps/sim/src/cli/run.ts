import { SimUsageError } from '../errors.ts';
import { seconds } from '../format.ts';
import { wallMs } from '../node-wall-clock.ts';
import { runJson } from '../report/json.ts';
import { progressLine } from '../report/progress.ts';
import { runHtml } from '../report/run-html.ts';
import { summaryText } from '../report/summary.ts';
import { builtInNames, scenarioFile } from '../scenario/node-files.ts';
import type { Progress, RunResult } from '../scenario/result.ts';
import { runScenario } from '../scenario/run.ts';
import { inspectScenario, type Scenario, type ScenarioOverrides } from '../scenario/scenario.ts';
import { softwareLines, softwareOf } from '../scenario/software.ts';
import { isProgramFile } from '../world/program/modules/node-program.ts';
import { type Command, INTERRUPTED } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { LiveOutput } from './live-output.ts';
import { commit } from './node-commit.ts';
import { writeOutput } from './output.ts';
import { programFlags, runProgram } from './run-program.ts';

const flagTable: FlagTable = {
  seed: { value: 'N', help: 'The random seed. Default: that of the scenario, or 1.' },
  nodes: { value: 'N', help: 'The number of nodes, or that of the first group.' },
  set: {
    value: 'path=value',
    repeatable: true,
    help: 'Change a setting of ml-server or the product, as in memberlist.gossip_interval=500ms, or a key of the scenario, as in network.loss=1%. May be given several times.',
  },
  html: { value: 'FILE', help: 'Write a report with a timeline, the log and charts.' },
  json: { value: 'FILE', help: 'Write all measurements as JSON.' },
  strict: {
    help: 'Also fail if the run cannot tell what PostgreSQL would do, as when transactions overlap.',
  },
  verbose: {
    help: 'List all that the model of a product leaves out, not only what can change this answer.',
  },
  progress: { help: 'Show a progress bar even if standard error is not a terminal.' },
  ...programFlags,
};

/** `ml-sim run`: runs one scenario, or a program. */
export const runCommand: Command = {
  name: 'run',
  args: '<scenario> | <program> [-- arguments]',
  summary: 'Run a scenario, or your own program',
  details: [
    'A JavaScript or TypeScript program goes through deploys, scaling and faults on 3 replicas while a load balancer sends it requests, and gets the report NAME.sim.html.',
    'Exit codes: 0 no assertion failed, 1 one did or a fault was not injected, 2 invalid command line or file, 130 interrupted by Ctrl-C (the reports then cover the part that ran).',
  ],
  flags: flagTable,
  run: async (argv, context) => {
    const flags = new Flags('run', withProgramFirst(argv), flagTable);
    const given = runArguments(flags);
    const isProgram = !builtInNames().includes(given.scenario) && isProgramFile(given.scenario);
    if (isProgram && flags.has('verbose'))
      throw new SimUsageError('--verbose is for a scenario, not for a program');
    if (isProgram) return await runProgram(given.scenario, flags, context);
    if (flags.rest.length > 0)
      throw new SimUsageError('the arguments after -- are for a program, not for a scenario');
    const misplaced = Object.keys(programFlags).find((flag) => flags.text(flag) !== undefined);
    if (misplaced !== undefined) {
      throw new SimUsageError(
        `--${misplaced} is for a program, such as app.mjs, not for a scenario`,
      );
    }
    const file = scenarioFile(given.scenario);
    const {
      scenario: read,
      unsatisfiable,
      warnings,
    } = inspectScenario(file.source, file.yaml, given.overrides);
    const scenario = { ...read, name: file.name };
    for (const line of [...unsatisfiable, ...warnings]) context.stderr(`warning: ${line}\n`);
    const started = wallMs();
    using output = new LiveOutput(context, given.progress);
    const ran = await runScenario(scenario, {
      signal: context.signal,
      onProgress: followScenario(output, started),
    });
    output.clear();
    const result =
      given.isStrict && ran.passed && ran.undecided?.length ? failedAsUndecided(ran) : ran;
    const command = commandOf(given, result.seed);
    if (given.json !== undefined) writeOutput('json', given.json, runJson(result));
    if (given.html !== undefined) writeOutput('html', given.html, runHtml(result, command));
    const tookS = (wallMs() - started) / 1000;
    const ratio = result.findings.endMs / 1000 / Math.max(tookS, 0.001);
    context.stderr(
      `took ${tookS.toFixed(1)}s, ${ratio < 10 ? Number(ratio.toPrecision(1)) : ratio.toFixed(0)} times real time\n`,
    );
    const lines = originLines(scenario, given, commit(context.env), result);
    context.stdout(summaryText(result, flags.has('verbose'), { command, lines }));
    if (result.interrupted) return INTERRUPTED;
    return result.passed ? 0 : 1;
  },
};

/** The arguments of `ml-sim run`. */
interface RunArguments {
  readonly scenario: string;
  readonly overrides: ScenarioOverrides;
  readonly json: string | undefined;
  readonly html: string | undefined;
  /** Whether to show progress even if standard error is not a terminal. */
  readonly progress: boolean;
  readonly isStrict: boolean;
}

/** In `run -- FILE`, the dashes only end the flags. */
function withProgramFirst(argv: readonly string[]): readonly string[] {
  const { positionals, rest } = new Flags('run', argv, flagTable);
  const [file, ...args] = rest;
  if (file === undefined || positionals.length > rest.length) return argv;
  return [
    ...argv.slice(0, -rest.length - 1),
    file.startsWith('-') ? `./${file}` : file,
    '--',
    ...args,
  ];
}

function runArguments(flags: Flags): RunArguments {
  const [scenario, ...more] = flags.positionals.slice(
    0,
    flags.positionals.length - flags.rest.length,
  );
  if (scenario === undefined) {
    throw new SimUsageError(
      'run takes a scenario: the name of a built-in one (see ml-sim list) or a YAML file; or a program',
    );
  }
  if (more.length > 0) {
    throw new SimUsageError(`run takes one scenario, but got ${flags.positionals.join(' ')}`);
  }
  return {
    scenario,
    overrides: {
      seed: flags.number('seed', { least: 0 }),
      nodes: flags.number('nodes', { least: 1 }),
      set: flags.texts('set'),
    },
    json: flags.text('json'),
    html: flags.text('html'),
    progress: flags.has('progress'),
    isStrict: flags.has('strict'),
  };
}

/** The command line that repeats a run. */
function commandOf(
  { scenario, isStrict, overrides: { nodes, set = [] } }: RunArguments,
  seed: number,
): string {
  const words = [
    ...['ml-sim', 'run', scenario, '--seed', String(seed)],
    ...(nodes === undefined ? [] : ['--nodes', String(nodes)]),
    ...set.flatMap((each) => ['--set', each]),
    ...(isStrict ? ['--strict'] : []),
  ];
  return words
    .map((word) => (/^[\w./=%,:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(' ');
}

/** Everything that is needed to repeat the run, and its timeline. */
function originLines(
  scenario: Scenario,
  given: RunArguments,
  revision: string,
  { timeline = [] }: RunResult,
): readonly string[] {
  const { text, name } = scenario;
  const { set = [] } = given.overrides;
  const count = text.nodes.reduce((sum, group) => sum + group.count, 0);
  return [
    `SEED ${text.seed}`,
    `commit ${revision}`,
    `scenario ${name}: ${text.description}`,
    `options ${text.program === undefined ? `mode=${text.mode}` : `program=${text.program}`} nodes=${count} duration=${text.duration / 1000}s${set.map((each) => ` ${each}`).join('')}`,
    ...timeline.map((line) => `timeline ${line}`),
    ...softwareLines(softwareOf(text)),
  ];
}

function failedAsUndecided(result: RunResult): RunResult {
  const verdict = {
    text: 'the simulation can tell every outcome',
    held: false,
    found: 'see the warnings',
  };
  return { ...result, passed: false, verdicts: [...result.verdicts, verdict] };
}

function followScenario(output: LiveOutput, started: number): (progress: Progress) => void {
  let hasFailed = false;
  return (progress) => {
    const { violated, nowMs } = progress;
    if (violated !== undefined && !hasFailed) {
      hasFailed = true;
      output.line(`First failure, at ${seconds(nowMs)}: ${violated}`);
    }
    output.status(progressLine(progress, wallMs() - started));
  };
}
