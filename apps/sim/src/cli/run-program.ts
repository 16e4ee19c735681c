import { parse } from 'node:path';
import { SimUsageError } from '../errors.ts';
import { FILE_VERSIONS } from '../file-version.ts';
import { counted, jsonText, seconds } from '../format.ts';
import { programHtml } from '../report/program-html.ts';
import { progressBar } from '../report/progress.ts';
import { given } from '../scenario/program/steps.ts';
import { shellWord } from '../shell-word.ts';
import { type CheckedRun, runAndCheck } from '../swarm/program/checks.ts';
import { Explorer, parseReplay, replayText } from '../swarm/program/explore.ts';
import { Lookahead } from '../swarm/program/node-lookahead.ts';
import { ownChecks } from '../swarm/program/node-own-checks.ts';
import { controlCheck, lastExcusedMs, type Setup, withReruns } from '../swarm/program/reruns.ts';
import { defaultSchedule } from '../swarm/program/schedule.ts';
import { notesOf, type SeedNotes } from '../swarm/program/seed-notes.ts';
import { live, stepLines } from '../swarm/program/steps.ts';
import { MAX_REPLICAS, type SimulateOptions } from '../world/program/options.ts';
import type { TrafficRecord } from '../world/program/record.ts';
import { firstDifference, release, type Simulation } from '../world/program/simulation.ts';
import type { CommandContext } from './command.ts';
import type { Flags, FlagTable } from './flags.ts';
import { LiveOutput } from './live-output.ts';
import { workersOf } from './node-workers.ts';
import { writeOutput } from './output.ts';
import { followRun } from './program-progress.ts';
import { trafficArguments, trafficFlags } from './traffic-arguments.ts';

const SETTLE_MS = 30_000;

/** The flags of `ml-sim run` that only a program takes. */
export const programFlags: FlagTable = {
  ...trafficFlags,
  env: { value: 'NAME=VALUE', repeatable: true, help: 'Program: set an environment variable.' },
  replace: {
    value: 'MODULE=FILE',
    repeatable: true,
    help: 'Program: replace a module with a fake that all replicas share.',
  },
  postgres: { help: 'Program: give it a PostgreSQL at DATABASE_URL. Needs @electric-sql/pglite.' },
  schema: {
    value: 'PATH',
    help: 'Program: a file or folder of SQL for that database. Implies --postgres.',
  },
  migrate: {
    value: 'COMMAND',
    help: "Program: a Node command that prepares that database, such as 'knex migrate:latest'. Implies --postgres.",
  },
  'max-connections': {
    value: 'N',
    help: 'Program: the connection limit of that database. Default 100. Implies --postgres.',
  },
  file: {
    value: 'PATH',
    repeatable: true,
    help: 'Program: let it read this file or folder outside its project.',
  },
  hostname: {
    value: 'NAME',
    repeatable: true,
    help: 'Program: a DNS name that lists all replicas, besides those that it joins.',
  },
  'start-at': { value: 'TIME', help: 'Program: the wall clock, such as 2025-03-01T02:59:00Z.' },
  'allow-crashes': { help: 'Program: restart a replica that crashes, instead of failing.' },
  'allow-refusals': { help: 'Program: only warn of calls that the simulation has refused.' },
  'no-task-checks': { help: 'Program: do not fail if a key of runPerKey() has no task, or two.' },
  repeat: {
    help: 'Program: run twice, and name the first difference. --seeds does that for its first seed.',
  },
  'no-repeat': { help: 'Program: with --seeds, do not run the first seed twice.' },
  check: {
    value: 'FILE',
    help: 'Program: a module whose default export gets the simulation at the end, and throws if something is wrong.',
  },
  seeds: {
    value: 'N',
    help: 'Program: try N random fault schedules, and shrink the first that fails.',
  },
  workers: {
    value: 'N',
    help: 'Program: with --seeds, parallel runs. Default: one for each CPU core.',
  },
  replay: {
    value: 'SEED:STEPS',
    help: 'Program: replay the fault schedule that a search has printed.',
  },
};

/** `ml-sim run app.mjs`: puts a program through deploys and faults. Returns the exit code. */
export async function runProgram(
  program: string,
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  if (flags.text('set') !== undefined) {
    throw new SimUsageError('--set is for a scenario; configure a program with --env');
  }
  const options = simulateOptions(program, flags);
  using output = new LiveOutput(context, flags.has('progress'));
  const plan = {
    isStrict: flags.has('strict'),
    onProgress: (sim: Simulation) => output.status(`rerun, ${seconds(sim.now)} of virtual time`),
    traffic: trafficArguments(flags),
    allowsRefusals: flags.has('allow-refusals'),
    skipsTaskChecks: flags.has('no-task-checks'),
    own: await ownChecks(flags.text('check')),
  };
  const isRandom = (flags.text('seeds') ?? flags.text('replay')) !== undefined;
  if (flags.has('no-repeat') && (flags.has('repeat') || flags.text('seeds') === undefined)) {
    throw new SimUsageError('--no-repeat belongs with --seeds, and without --repeat');
  }
  if (flags.text('workers') !== undefined && flags.text('seeds') === undefined)
    throw new SimUsageError('--workers belongs with --seeds');
  output.line(`Simulating ${program} on ${counted(options.replicas ?? 0, 'replica')}`);
  const found = isRandom
    ? await runRandom({ options, plan }, flags, context, output)
    : await runDefault({ options, plan }, flags.has('repeat'), output);
  const { sim, checks, warnings } = await examined(found, { options, plan });
  output.clear();
  const record = sim.record();
  const command = [
    'ml-sim',
    'run',
    program,
    ...repeated(flags),
    ...found.flags,
    ...(flags.rest.length > 0 ? ['--', ...flags.rest] : []),
  ]
    .map(shellWord)
    .join(' ');
  const html = flags.text('html') ?? `${parse(program).name}.sim.html`;
  writeOutput('html', html, programHtml(record, checks, { command, warnings }));
  const json = flags.text('json');
  const passed = checks.every(({ held }) => held);
  if (json !== undefined) {
    const report = { version: FILE_VERSIONS.report, passed, checks, warnings, ...record };
    writeOutput('json', json, `${jsonText(report, 2)}\n`);
  }
  const indented = (text: string): string => text.replaceAll('\n', '\n      ');
  const lines = [
    `${record.program}, seed ${record.seed}, ${seconds(record.endMs)} of virtual time`,
    ...warnings.map((text) => `WARN  ${indented(text)}`),
    ...stepLines(sim).map((line) => `  ${line}`),
    ...(record.traffic === undefined ? [] : [trafficLine(record.traffic)]),
    ...checks.map(({ text, held, detail }) =>
      held ? `ok    ${text}` : `FAIL  ${indented([text, detail ?? []].flat().join('\n'))}`,
    ),
    `report ${html}`,
    `replay ${command}`,
    `trace sha256 ${record.traceSha256}`,
  ];
  // Details quote the program, whose escape sequences are not for this terminal.
  context.stdout(`${lines.join('\n').replace(/[^\P{Cc}\n]/gu, ' ')}\n`);
  return passed ? 0 : 1;
}

/** Reruns explain a failure, and make sure that no fault has excused what fails without one. */
async function examined({ run, excusedUntilMs }: Found, setup: Setup): Promise<CheckedRun> {
  if (run.checks.some(({ held }) => !held)) return await withReruns(run, setup);
  if (excusedUntilMs === 0) return run;
  const options = { ...setup.options, seed: run.sim.record().seed };
  return {
    ...run,
    checks: [...run.checks, await controlCheck({ ...setup, options }, excusedUntilMs)],
  };
}

function trafficLine({ sent, requests, readinessProbe = 'an open port' }: TrafficRecord): string {
  const which = requests.length > 3 ? `${requests.length} kinds` : requests.join(', ');
  return `sent ${counted(sent, 'request')} (${which}); readiness probe: ${readinessProbe}`;
}

/** A run, and the flags that select it. */
interface Found {
  readonly run: CheckedRun;
  readonly flags: readonly string[];
  /** Until when a fault has excused requests, in any run so far. */
  readonly excusedUntilMs: number;
}

async function runDefault(
  { options, plan }: Setup,
  repeats: boolean,
  output: LiveOutput,
): Promise<Found> {
  const once = async (followed: Setup['plan']): Promise<CheckedRun> => {
    const run = await runAndCheck(
      { ...options, tracePayloads: repeats },
      async (sim) => {
        await sim.advance(SETTLE_MS);
        await live(sim, defaultSchedule(sim), 0);
      },
      followed,
    );
    release(run.sim);
    return run;
  };
  const flags = [`--seed=${options.seed}`, ...(repeats ? ['--repeat'] : [])];
  const onProgress = followRun(output, (sim) => defaultSchedule(sim).length);
  const run = await once({ ...plan, onProgress });
  const found = { run, flags, excusedUntilMs: lastExcusedMs(run) };
  if (!repeats) return found;
  return { ...found, run: withRepeat(run, firstDifference(run.sim, (await once(plan)).sim)) };
}

/** The shrunk failure, or else the last schedule that was tried. */
async function runRandom(
  { options, plan }: Setup,
  flags: Flags,
  context: CommandContext,
  output: LiveOutput,
): Promise<Found> {
  const text = flags.text('replay');
  if (text !== undefined && (flags.text('seeds') ?? flags.text('seed')) !== undefined) {
    throw new SimUsageError('--replay names its seed: leave out --seed and --seeds');
  }
  const replay = text === undefined ? undefined : parseReplay('--replay', text);
  const seeds = flags.number('seeds', { least: 1, most: 1e6 }) ?? 1;
  const runs: CheckedRun[] = [];
  let excusedUntilMs = 0;
  let hasFailed = false;
  /** Of all seeds, since only the last one is reported. */
  const undecided = new Map<string, string>();
  const keep = (notes: SeedNotes): void => {
    excusedUntilMs = Math.max(excusedUntilMs, notes.excusedUntilMs);
    for (const [text, warning] of notes.undecided) undecided.set(text, warning);
  };
  const firstSeed = options.seed ?? 1;
  const explorer = new Explorer({ seeds, firstSeed }, async (trial) => {
    const stage = hasFailed
      ? 'shrinking'
      : progressBar(replay ? 0 : (trial.seed - firstSeed) / seeds);
    const run = await runAndCheck({ ...options, seed: trial.seed }, trial.live, {
      ...plan,
      onProgress:
        replay !== undefined && runs.length === 0
          ? followRun(output, () => replay.kept.length)
          : (sim) => output.status(`${stage} seed ${trial.seed}, ${seconds(sim.now)}`),
      stopsAtFailure: true,
    });
    runs[0] = run;
    keep(notesOf(run, trial.seed));
    const failed = run.checks.find(({ held }) => !held);
    if (failed === undefined) return;
    if (!hasFailed) output.line(`Seed ${trial.seed} fails the check "${failed.text}"`);
    hasFailed = true;
    throw new Error(`${failed.text}: ${failed.detail}`);
  });
  const { own, onProgress, ...data } = plan;
  const setup = { options, plan: data, check: flags.text('check') };
  await using lookahead = new Lookahead(explorer.seeds.slice(1), setup, workersOf(flags) - 1);
  const rest = lookahead.remaining((passed) => {
    keep(passed);
    for (const [stream, chunk] of passed.output) process[stream].write(chunk);
  });
  const repeats = replay === undefined ? !flags.has('no-repeat') : flags.has('repeat');
  const first = replay ?? explorer.whole(explorer.seeds[0] ?? 1);
  const { difference, found } = repeats
    ? await explorer.runTwice(first)
    : { found: await explorer.run(first) };
  const isOver = replay !== undefined || difference !== undefined;
  if (isOver || found !== undefined) await lookahead[Symbol.asyncDispose]();
  const failure = isOver ? first : await explorer.searchAfterFirst(found, rest);
  if (!isOver && failure !== undefined) await explorer.run(failure);
  output.clear();
  if (failure === undefined) context.stdout(`All ${seeds} seeds passed. The last one:\n`);
  const flag = `--replay=${replayText(failure ?? explorer.whole(explorer.seeds.at(-1) ?? 1))}`;
  // The property has run at least once.
  const last = runs[0] as CheckedRun;
  for (const { text } of last.sim.journal.refusals) undecided.delete(text);
  const run = hasFailed ? last : { ...last, warnings: [...undecided.values(), ...last.warnings] };
  if (!repeats || (!isOver && failure !== undefined)) return { run, flags: [flag], excusedUntilMs };
  return { run: withRepeat(run, difference), flags: [flag, '--repeat'], excusedUntilMs };
}

function withRepeat(run: CheckedRun, difference: string | undefined): CheckedRun {
  const check = {
    text: 'a second run of a seed is the same, byte for byte',
    held: difference === undefined,
    atMs: run.sim.now,
    ...(difference !== undefined && { detail: difference }),
  };
  return { ...run, checks: [...run.checks, check] };
}

function simulateOptions(program: string, flags: Flags): SimulateOptions {
  const startAt = flags.text('start-at');
  const postgres = given({
    schema: flags.text('schema'),
    migrate: flags.text('migrate'),
    maxConnections: flags.number('max-connections', { least: 1 }),
  });
  return {
    program,
    args: flags.rest,
    postgres: (flags.has('postgres') || Object.keys(postgres).length > 0) && postgres,
    seed: flags.number('seed', { least: 0 }) ?? 1,
    replicas: flags.number('nodes', { least: 1, most: MAX_REPLICAS - 2 }) ?? 3,
    env: pairs(flags, 'env'),
    replace: pairs(flags, 'replace'),
    files: flags.texts('file'),
    hostnames: flags.texts('hostname'),
    allowCrashes: flags.has('allow-crashes'),
    ...(startAt !== undefined && { startAt }),
  };
}

function pairs(flags: Flags, flag: string): Record<string, string> {
  return Object.fromEntries(
    flags.texts(flag).map((text) => {
      const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
      if (name !== undefined) return [name, value];
      const form = programFlags[flag]?.value;
      throw new SimUsageError(`--${flag} takes ${form}, not ${JSON.stringify(text)}`);
    }),
  );
}

/** The flags that a replay needs again. */
function repeated(flags: Flags): readonly string[] {
  const selecting = ['seeds', 'replay', 'repeat', 'no-repeat', 'workers'];
  const names = ['nodes', 'strict', ...Object.keys(programFlags)].filter(
    (name) => !selecting.includes(name),
  );
  return names.flatMap((name) =>
    flags.has(name) ? [`--${name}`] : flags.texts(name).map((value) => `--${name}=${value}`),
  );
}
