import { stderr, stdout } from 'node:process';
import { endWithReader } from '@ml/runtime/node';
import { endOnSignalsAsInit } from './node-signals.ts';

endOnSignalsAsInit();
endWithReader(stdout);
const interrupted = new AbortController();
const interrupt = (): void => interrupted.abort();
let signal: AbortSignal | undefined;
// Loading takes long enough for a signal to arrive meanwhile.
const { runCli } = await import('./cli/cli.ts');

process.exitCode = await runCli(process.argv.slice(2), {
  env: process.env,
  get signal() {
    signal ??= firstInterrupt();
    return signal;
  },
  stdout: (text) => void stdout.write(text),
  stderr: (text) => void stderr.write(text),
  showsProgress: stderr.isTTY === true,
});
// The output may still wait for a slow reader, and Ctrl-C must end that wait.
process.off('SIGINT', interrupt);

/** Fires at the first Ctrl-C, which then does not end the process. */
function firstInterrupt(): AbortSignal {
  process.once('SIGINT', interrupt);
  return interrupted.signal;
}
