import type { KvEntryView } from '@ml/kv';
import { ringCodec } from '@ml/ring';
import { ProblemError } from '../../contract/problem.ts';
import type { StoreEntry } from '../../contract/schema/store.ts';
import { storeEntries } from '../../verdicts/store-view.ts';
import type { ClusterWatch } from '../../watch/cluster-watch.ts';

/** A key that was written in this time is in use. */
const IN_USE_MS = 600_000;

/** Whether the key was written recently. Deleting it then needs a second confirmation. S-45 */
export function isInUse({ changedUnixMs }: KvEntryView, nowUnixMs: number): boolean {
  return nowUnixMs - changedUnixMs < IN_USE_MS;
}

/** Deletes a key on all members. One that is in use must be named twice, as `confirm`. @throws {ProblemError} */
export async function deleteKey(
  { cluster: { kv } }: ClusterWatch,
  key: string,
  confirm: string | undefined,
): Promise<StoreEntry> {
  const entry = kv.entry(key);
  if (entry?.deleted !== false) throw noSuchKey(key);
  if (isInUse(entry, kv.runtime.clock.unixMs()) && confirm !== key) {
    throw new ProblemError({
      status: 409,
      title: 'The key is in use',
      detail: `${key} was written in the last ten minutes. All nodes would lose its value, and it could not be written again for a while.`,
      next: 'To delete it nevertheless, repeat its name as confirm=<key>, or add --force on the command line.',
    });
  }
  // A deletion is the same for values of all codecs.
  await kv.client(ringCodec).delete(key);
  const deleted = storeEntries(kv).find((one) => one.key === key);
  if (deleted === undefined) throw noSuchKey(key);
  return deleted;
}

export function noSuchKey(key: string): ProblemError {
  return new ProblemError({
    status: 404,
    title: 'No such key',
    detail: `The store of this node has no key ${JSON.stringify(key)}.`,
    next: 'ml-server kv list and /api/v1/store have all keys.',
  });
}
