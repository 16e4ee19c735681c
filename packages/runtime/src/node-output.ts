import { fstatSync, writeFileSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { errorCode } from './errors.ts';

/** How a write fails when its reader has gone: on a pipe, on a socket, and on Windows. */
const READER_GONE: readonly unknown[] = ['EPIPE', 'ECONNRESET', 'EOF'];

/**
 * Handles the failed writes of a command-line program. When the reader of `output` closes the pipe, as in `ml-sim list | head`,
 * the process exits quietly. Any other failure, such as a full disk, ends it with a message and exit code 1.
 * A failure of standard error does not end the process, but a full disk there turns exit code 0 into 1.
 */
export function endWithReader(output: Writable): void {
  const { stderr } = process;
  let isIncomplete = false;
  for (const stream of [output, stderr]) reportShortWrites(stream);
  output.on('error', (error) => {
    const isFailure = !READER_GONE.includes(errorCode(error));
    isIncomplete ||= isFailure;
    if (output === stderr) process.exit();
    const text = isFailure ? `the output is incomplete: ${error.message}\n` : '';
    stderr.write(text, () => process.exit());
  });
  stderr.on('error', (error) => {
    isIncomplete ||= !stderr.isTTY && !READER_GONE.includes(errorCode(error));
  });
  process.on('exit', (code) => {
    if (isIncomplete && code === 0) process.exitCode = 1;
  });
}

/** If a standard stream is a file and the disk fills up during a write, Node.js drops the rest without an error. */
function reportShortWrites(stream: Writable): void {
  const fd: unknown = Reflect.get(stream, 'fd');
  if (typeof fd !== 'number' || !fstatSync(fd).isFile()) return;
  stream._write = (chunk: Uint8Array, _encoding, done) => {
    try {
      writeFileSync(fd, chunk);
    } catch (error) {
      // node:fs throws nothing but errors.
      return done(error as Error);
    }
    done();
  };
}
