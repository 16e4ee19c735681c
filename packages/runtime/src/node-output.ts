import type { Writable } from 'node:stream';

/** Exits the process when the reader of `output` closes the pipe, as in `ml-sim list | head`. For command-line programs. */
export function endWithReader(output: Writable): void {
  output.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
    process.exit();
  });
}
