import { errorMessage } from '@ml/runtime';
import { isUsage } from '../errors.ts';
import { packageVersion } from '../node-version.ts';
import type { Command, CommandContext } from './command.ts';
import { commandHelp, helpText } from './help.ts';

/** The entries of `COMMANDS` by name, so that a command loads only its own code. */
const LOADERS = new Map<string, () => Promise<Command>>([
  ['list', async () => (await import('./list.ts')).listCommand],
  ['init', async () => (await import('./init.ts')).initCommand],
  ['run', async () => (await import('./run.ts')).runCommand],
  ['check', async () => (await import('./check.ts')).checkCommand],
  ['sweep', async () => (await import('./sweep.ts')).sweepCommand],
  ['advise', async () => (await import('./advise.ts')).adviseCommand],
  ['schema', async () => (await import('./schema.ts')).schemaCommand],
  ['swarm', async () => (await import('./swarm.ts')).swarmCommand],
  ['replay', async () => (await import('./replay.ts')).replayCommand],
  ['shrink', async () => (await import('./shrink.ts')).shrinkCommand],
  ['theory', async () => (await import('./theory.ts')).theoryCommand],
  ['lifeguard', async () => (await import('./lifeguard.ts')).lifeguardCommand],
  ['tuning', async () => (await import('./tuning.ts')).tuningCommand],
  ['docs', async () => (await import('./docs.ts')).docsCommand],
]);

/** Runs a command line. Returns the exit code: 0 for success, 1 when a run or an assertion failed, 2 for a usage error. */
export async function runCli(argv: readonly string[], context: CommandContext): Promise<number> {
  // Chats and word processors make one long dash of two.
  const [name, ...rest] = argv.map((argument) => argument.replace(/^[–—]-?/, '--'));
  if (name === 'help' || name === '--help' || name === '-h' || name === '-help') {
    context.stdout(await help());
    return 0;
  }
  if (name === '--version' || name === '-version') {
    context.stdout(`ml-sim, version ${packageVersion()}\n`);
    return 0;
  }
  const command = await LOADERS.get(name ?? '')?.();
  if (command === undefined) {
    const said =
      name === undefined ? 'a command is missing' : `there is no command ${JSON.stringify(name)}`;
    context.stderr(`${said}\n${await help()}`);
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

async function help(): Promise<string> {
  return helpText((await import('./commands.ts')).COMMANDS);
}
