import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import process from 'node:process';
import { errorCode } from './errors.ts';

/** With these codes, Windows, shared folders of virtual machines and some network shares refuse to open or sync a folder. */
const NO_FOLDER_SYNC = ['EINVAL', 'ENOTSUP', 'ENOSYS', 'EBADF', 'EISDIR', 'EPERM', 'EACCES'];

/** How {@link replaceFile} makes the new file. */
export interface Replacement {
  /** Where it is written first: on the file system of the target. */
  readonly temporary: string;
  readonly write: (file: FileHandle) => Promise<void>;
  /** Runs when the new file is complete. If it throws, the old one stays. */
  readonly beforeRename?: () => Promise<void>;
}

/** Writes a temporary file, syncs it and renames it, so that a crash leaves the old content or the new. */
export async function replaceFile(
  target: string,
  { temporary, write, beforeRename }: Replacement,
): Promise<void> {
  try {
    await rm(temporary, { force: true });
    await synced(temporary, 'wx', write);
    await beforeRename?.();
    await rename(temporary, target);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  // Makes the rename durable, where the file system can.
  await synced(dirname(target), 'r').catch((error: unknown) => {
    if (!NO_FOLDER_SYNC.includes(errorCode(error) ?? '')) throw error;
  });
}

/** Opens a file or a folder, changes it and syncs it. Only its owner can read a file that this creates. */
export async function synced(
  path: string,
  flags: string | number,
  change?: (file: FileHandle) => Promise<void>,
): Promise<void> {
  const file = await open(path, flags, 0o600);
  try {
    await change?.(file);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Why this process cannot sync any file; undefined if it can. Node's permission model refuses `fsync`, whatever it allows. */
export function syncObstacle(): string | undefined {
  return 'permission' in process
    ? "Node's permission model forbids syncing a file to disk. Run Node without --permission, or use no such file"
    : undefined;
}
