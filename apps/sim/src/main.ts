import { stderr, stdout } from 'node:process';
import { endWithReader } from '@ml/runtime/node';
import { endOnSignalsAsInit } from './node-signals.ts';

endOnSignalsAsInit();
endWithReader(stdout);
let interrupted: AbortSignal | undefined;
// Loading takes long enough for a signal to arrive meanwhile.
const { runCli } = await import('./cli/cli.ts');

process.exitCode = await runCli(process.argv.slice(2), {
  env: process.env,
  get signal() {
    interrupted ??= firstInterrupt();
    return interrupted;
  },
  stdout: (text) => void stdout.write(text),
  stderr: (text) => void stderr.write(text),
  showsProgress: stderr.isTTY === true,
});

/** Fires at the first Ctrl-C, which then does not end the process. */
function firstInterrupt(): AbortSignal {
  const controller = new AbortController();
  process.once('SIGINT', () => controller.abort());
  return controller.signal;
}
