import { execFile } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { BUILD_DIR } from '../../harness/paths.ts';

const run = promisify(execFile);
const SIZE_BYTES = 64 * 1024;

/** A disk of 64 KB that can be filled up. */
export class SmallDisk implements AsyncDisposable {
  readonly #directory: string;

  private constructor(directory: string) {
    this.#directory = directory;
  }

  static async mount(name: string): Promise<SmallDisk> {
    const directory = join(BUILD_DIR, 'disks', name);
    // A killed test leaves its disk behind.
    await run('umount', [directory]).catch(() => undefined);
    await mkdir(directory, { recursive: true });
    await run('mount', ['-t', 'tmpfs', '-o', `size=${SIZE_BYTES}`, 'tmpfs', directory]);
    return new SmallDisk(directory);
  }

  path(file: string): string {
    return join(this.#directory, file);
  }

  async fill(): Promise<void> {
    // Fails when the disk is full, and what fits stays.
    await writeFile(this.path('filler'), new Uint8Array(SIZE_BYTES)).catch(() => undefined);
  }

  async free(): Promise<void> {
    await rm(this.path('filler'), { force: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await run('umount', [this.#directory]);
  }
}
