import { parse } from 'node:path';
import { pathToFileURL } from 'node:url';
import { errorMessage } from '@ml/runtime';
import { SimUsageError } from '../errors.ts';
import { FILE_VERSIONS } from '../file-version.ts';
import { jsonText, seconds } from '../format.ts';
import { programHtml } from '../report/program-html.ts';
import { shellWord } from '../shell-word.ts';
import { type CheckedRun, type FinalCheck, runAndCheck } from '../swarm/program/checks.ts';
import { Explorer, parseReplay, replayText } from '../swarm/program/explore.ts';
import { defaultLife, live, stepLines } from '../swarm/program/life.ts';
import { programPath } from '../world/program/node-bundle.ts';
import { MAX_REPLICAS, type SimulateOptions } from '../world/program/options.ts';
import type { CommandContext } from './command.ts';
import type { Flags, FlagTable } from './flags.ts';
import { writeOutput } from './output.ts';

const SETTLE_MS = 30_000;

/** The flags of `ml-sim run` that only a program takes. */
export const programFlags: FlagTable = {
  env: { value: 'NAME=VALUE', repeatable: true, help: 'Program: set an environment variable.' },
  replace: {
    value: 'MODULE=FILE',
    repeatable: true,
    help: 'Program: replace a module with a fake that all replicas share.',
  },
  file: { value: 'PATH', repeatable: true, help: 'Program: let it read this file or folder.' },
  hostname: {
    value: 'NAME',
    repeatable: true,
    help: 'Program: a DNS name that lists all replicas, besides those that it joins.',
  },
  'start-at': { value: 'TIME', help: 'Program: the wall clock, such as 2025-03-01T02:59:00Z.' },
  'allow-crashes': { help: 'Program: restart a replica that crashes, instead of failing.' },
  check: {
    value: 'FILE',
    help: 'Program: a module whose default export gets the simulation at the end, and throws if something is wrong.',
  },
  seeds: {
    value: 'N',
    help: 'Program: try N random fault schedules, and shrink the first that fails.',
  },
  replay: {
    value: 'SEED:STEPS',
    help: 'Program: replay the fault schedule that a search has printed.',
  },
};

/** `ml-sim run app.mjs`: puts a program through production life. Returns the exit code. */
export async function runProgram(
  program: string,
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  if (flags.text('set') !== undefined) {
    throw new SimUsageError('--set is for a scenario; configure a program with --env');
  }
  const options = simulateOptions(program, flags);
  const own = await ownChecks(flags.text('check'));
  const found =
    (flags.text('seeds') ?? flags.text('replay')) === undefined
      ? await runDefault(options, own)
      : await runRandom(options, own, flags, context);
  const { sim, checks } = found.run;
  const record = sim.record();
  const command = ['ml-sim', 'run', program, ...repeated(flags), found.flag]
    .map(shellWord)
    .join(' ');
  const html = flags.text('html') ?? `${parse(program).name}.sim.html`;
  writeOutput('html', html, programHtml(record, checks, command));
  const json = flags.text('json');
  const passed = checks.every(({ held }) => held);
  if (json !== undefined) {
    const report = { version: FILE_VERSIONS.report, passed, checks, ...record };
    writeOutput('json', json, `${jsonText(report, 2)}\n`);
  }
  const lines = [
    `${record.program}, seed ${record.seed}, ${seconds(record.endMs)} of virtual time`,
    ...stepLines(sim).map((line) => `  ${line}`),
    ...checks.map(({ text, held, detail }) =>
      held ? `ok    ${text}` : `FAIL  ${text}${detail === undefined ? '' : `\n      ${detail}`}`,
    ),
    ...(own.length > 0 ? [] : ["Nothing checked the program's own results: add --check FILE."]),
    `report ${html}`,
    `replay ${command}`,
    `trace sha256 ${record.traceSha256}`,
  ];
  // Details quote the program, whose escape sequences are not for this terminal.
  context.stdout(`${lines.join('\n').replace(/[^\P{Cc}\n]/gu, ' ')}\n`);
  return passed ? 0 : 1;
}

/** A run, and the flag that selects it. */
interface Found {
  readonly run: CheckedRun;
  readonly flag: string;
}

async function runDefault(options: SimulateOptions, own: readonly FinalCheck[]): Promise<Found> {
  const run = await runAndCheck(
    options,
    async (sim) => {
      await sim.advance(SETTLE_MS);
      await live(sim, defaultLife(sim), 0);
    },
    own,
  );
  return { run, flag: `--seed=${options.seed}` };
}

/** The shrunk failure, or else the last life that was tried. */
async function runRandom(
  options: SimulateOptions,
  own: readonly FinalCheck[],
  flags: Flags,
  context: CommandContext,
): Promise<Found> {
  const replay = flags.text('replay');
  if (replay !== undefined && (flags.text('seeds') ?? flags.text('seed')) !== undefined) {
    throw new SimUsageError('--replay names its seed: leave out --seed and --seeds');
  }
  const showsProgress = context.showsProgress || flags.has('progress');
  const seeds = flags.number('seeds', { least: 1, most: 1e6 }) ?? 1;
  const runs: CheckedRun[] = [];
  const explorer = new Explorer({ seeds, firstSeed: options.seed ?? 1 }, async (trial) => {
    if (showsProgress) context.stderr(`\r\u001b[Kseed ${trial.seed}`);
    const run = await runAndCheck({ ...options, seed: trial.seed }, trial.live, own);
    runs[0] = run;
    const failed = run.checks.find(({ held }) => !held);
    if (failed !== undefined) throw new Error(failed.detail ?? failed.text);
  });
  const chosen = replay === undefined ? await explorer.search() : parseReplay('--replay', replay);
  if (chosen !== undefined) await explorer.run(chosen);
  if (showsProgress) context.stderr('\r\u001b[K');
  if (chosen === undefined) context.stdout(`All ${seeds} seeds passed. The last one:\n`);
  const { seed, kept } = chosen ?? explorer.whole(explorer.seeds.at(-1) ?? 1);
  // The property has run at least once.
  return { run: runs[0] as CheckedRun, flag: `--replay=${replayText({ seed, kept })}` };
}

function simulateOptions(program: string, flags: Flags): SimulateOptions {
  const startAt = flags.text('start-at');
  return {
    program,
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

async function ownChecks(file: string | undefined): Promise<readonly FinalCheck[]> {
  if (file === undefined) return [];
  const module = await import(pathToFileURL(programPath(file)).href).catch((cause: unknown) => {
    throw new SimUsageError(`--check: cannot load ${file}: ${errorMessage(cause)}`, { cause });
  });
  if (typeof module.default === 'function') return [{ text: file, run: module.default }];
  throw new SimUsageError(`--check: ${file} must export a function as its default`);
}

/** The flags that a replay needs again. */
function repeated(flags: Flags): readonly string[] {
  const names = ['nodes', 'env', 'replace', 'file', 'hostname', 'start-at', 'check'];
  return [
    ...names.flatMap((name) => flags.texts(name).map((value) => `--${name}=${value}`)),
    ...(flags.has('allow-crashes') ? ['--allow-crashes'] : []),
  ];
}
