import { stderr, stdout } from 'node:process';
import { endWithReader } from '@ml/runtime/internal/node';
import { endOnSignalsAsInit } from './node-signals.ts';

endOnSignalsAsInit();
endWithReader(stdout);
const interrupted = new AbortController();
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
// The output may still wait for a slow reader, and Ctrl-C must end that wait. Removing the listener would drop a signal
// that Node has yet to dispatch.
interrupted.signal.onabort = () => process.kill(process.pid, 'SIGINT');

/** Fires at the first Ctrl-C, which then does not end the process. */
function firstInterrupt(): AbortSignal {
  process.once('SIGINT', () => interrupted.abort());
  return interrupted.signal;
}
