import { stdout } from 'node:process';
import { renderYaml } from '@ml/config';
import { assertNever, MlError, redactSecrets } from '@ml/runtime';
import { endWithReader } from '@ml/runtime/node';
import { runAttach, runServiceDoctor } from './cli/attach.ts';
import { type Command, exitCodeOf, readCommand } from './cli/command.ts';
import { runDev } from './cli/dev.ts';
import { runDoctor } from './cli/doctor.ts';
import { exitAfterOutput, limitWaitForLog } from './cli/exit.ts';
import { runServer } from './cli/run.ts';
import { runVerb } from './cli/verbs/run-verb.ts';
import { ConfigFileError, fetchEach } from './config/config-source.ts';
import { serverSection } from './config/server-config.ts';
import type { Skipped } from './config/skipped.ts';
import { printable } from './contract/printable.ts';
import { errorText } from './member/logger.ts';
import { buildInfo, versionText } from './member/version.ts';

/** Runs a command line. Resolves to the exit code: 0 for success, 1 for a failure, 2 for a wrong command line. S-4 */
async function main(argv: readonly string[]): Promise<number> {
  try {
    return await run(readCommand(argv, process.env), argv);
  } catch (error) {
    process.stderr.write(failureText(error).replace(/[^\n\t]+/g, printable));
    return exitCodeOf(error);
  }
}

async function run(command: Command, argv: readonly string[]): Promise<number> {
  switch (command.type) {
    case 'fetch':
      return await run(readCommand(argv, process.env, await fetchEach(command.requests)), argv);
    case 'help':
      stdout.write(command.text);
      return 0;
    case 'version':
      stdout.write(versionText(buildInfo(process.env)));
      return 0;
    case 'printConfig':
      stdout.write(renderYaml(serverSection, command.config));
      process.stderr.write(skippedText(command.skipped));
      return 0;
    case 'dev':
      return limitWaitForLog(await runDev(command.dev));
    case 'verb':
      return await runVerb(command.verb);
    case 'doctor':
      return await runDoctor(command.doctor);
    case 'attach':
      return limitWaitForLog(await runAttach(command.call));
    case 'doctorService':
      return await runServiceDoctor(command.call);
    case 'run':
      return limitWaitForLog(await runServer(command));
    default:
      return assertNever(command);
  }
}

function skippedText({ flags, keys, warnings }: Skipped): string {
  const names = [...flags.map((flag) => `-${flag}`), ...keys];
  const lines = [
    ...(names.length > 0 ? [`skipped: ${names.join(', ')}`] : []),
    ...warnings.map((text) => `warning: ${text}`),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

/** What is written to standard error. For a wrong flag the text must start as in the reference. S-4 */
function failureText(error: unknown): string {
  const text = redactSecrets(error instanceof Error ? errorText(error) : String(error));
  const isConfig = MlError.is(error, 'ML_CONFIG') || error instanceof ConfigFileError;
  return isConfig && exitCodeOf(error) === 1 ? `failed parsing config: ${text}\n` : `${text}\n`;
}

endWithReader(stdout);
await exitAfterOutput(await main(process.argv.slice(2)));
