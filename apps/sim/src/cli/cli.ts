import { errorMessage } from '@ml/runtime';
import { isUsage } from '../errors.ts';
import { packageVersion } from '../node-version.ts';
import type { Command, CommandContext } from './command.ts';
import { commandHelp, type HelpEntry, helpText } from './help.ts';

type LazyCommand = HelpEntry & { load(): Promise<Command> };

/** Stands in for the commands that the help lists, so that each loads only its own code, and the help none. */
const LISTED: readonly LazyCommand[] = [
  lazy('list', () => import('./list.ts'), 'List the built-in scenarios'),
  lazy(
    'init',
    () => import('./init.ts'),
    'Print a scenario of your Pyroscope, Mimir, Loki or Tempo',
  ),
  lazy(
    'run',
    () => import('./run.ts'),
    'Run a scenario, or your own program',
    '<scenario> | <program> [-- arguments]',
  ),
  lazy(
    'check',
    () => import('./check.ts'),
    'Validate scenario files without running them',
    '<scenario…>',
  ),
  lazy(
    'sweep',
    () => import('./sweep.ts'),
    'Run a scenario with each combination of values, and compare them',
    '<scenario>',
  ),
  lazy('advise', () => import('./advise.ts'), 'Recommend gossip settings for a cluster like yours'),
  lazy(
    'schema',
    () => import('./schema.ts'),
    'Print the JSON Schema of scenario files, for editors',
  ),
  lazy(
    'swarm',
    () => import('./swarm.ts'),
    'Run random clusters with random faults, and check invariants',
  ),
  lazy('replay', () => import('./replay.ts'), 'Replay one run of the swarm', '[file]'),
  lazy('shrink', () => import('./shrink.ts'), 'Shrink a failing run of the swarm', '[file]'),
];

/** Runs a command line. Returns the exit code: 0 for success, 1 when a run or an assertion failed, 2 for a usage error. */
export async function runCli(argv: readonly string[], context: CommandContext): Promise<number> {
  // Chats and word processors make one long dash of two.
  const [name, ...rest] = argv.map((argument) => argument.replace(/^[–—]-?/, '--'));
  if (name === 'help' || name === '--help' || name === '-h' || name === '-help') {
    context.stdout(helpText(LISTED));
    return 0;
  }
  if (name === '--version' || name === '-version') {
    context.stdout(`ml-sim, version ${packageVersion()}\n`);
    return 0;
  }
  const command = name === undefined ? undefined : await commandNamed(name);
  if (command === undefined) {
    const said =
      name === undefined ? 'a command is missing' : `there is no command ${JSON.stringify(name)}`;
    context.stderr(`${said}\n${helpText(LISTED)}`);
    return 2;
  }
  if (rest.includes('--help') || rest.includes('-h')) {
    context.stdout(commandHelp(command));
    return 0;
  }
  try {
    return await command.run(rest, context);
  } catch (error) {
    context.stderr(`${errorMessage(error)}\n`);
    return isUsage(error) ? 2 : 1;
  }
}

async function commandNamed(name: string): Promise<Command | undefined> {
  const isNamed = (each: HelpEntry): boolean => each.name === name;
  return await (LISTED.find(isNamed)?.load() ??
    (await import('./commands.ts')).COMMANDS.find(isNamed));
}

function lazy<Name extends string>(
  name: Name,
  file: () => Promise<Record<`${NoInfer<Name>}Command`, Command>>,
  summary: string,
  args = '',
): LazyCommand {
  return { name, args, summary, load: async () => (await file())[`${name}Command`] };
}
