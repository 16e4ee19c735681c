import type { Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ConfigError } from '@ml/config';

/** How long a server that has stopped waits for the reader of its log. */
const LOG_WAIT_MS = 5000;
/** As a shell reports a process that SIGINT has ended. */
const INTERRUPTED = 130;

/** The exit code for an error: 2 for a wrong command line, 1 for anything else. S-4 */
export function exitCodeOf(error: unknown): 1 | 2 {
  return error instanceof ConfigError && error.usage ? 2 : 1;
}

/** Ends the process once its output is written. `process.exit()` alone drops what a pipe has not taken yet. */
export async function exitAfterOutput(code: number): Promise<never> {
  process.exitCode = code;
  // A failed write is reported in a later tick, and its message is output too.
  do {
    await Promise.all(unwritten().map((stream) => new Promise((done) => stream.write('', done))));
    await nextTurn();
  } while (unwritten().length > 0);
  process.exit();
}

/** Call it when a server has stopped, so that a log which nobody reads cannot keep the process alive. Returns `code`. */
export function limitWaitForLog(code: number): number {
  setTimeout(() => process.exit(), LOG_WAIT_MS);
  return code;
}

/** Call it after Ctrl-C, which does not wait for a slow reader. The exit code says that the output was cut. */
export function exitIfOutputWaits(): void {
  if (unwritten().length > 0) process.exit(INTERRUPTED);
}

function unwritten(): readonly Writable[] {
  return [process.stdout, process.stderr].filter(({ writableLength }) => writableLength > 0);
}
