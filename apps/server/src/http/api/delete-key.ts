import { LwwMap } from '@ml/kv';
import { type KvEntryView, portOf } from '@ml/kv/internal';
import { ringCodec } from '@ml/ring';
import { ProblemError } from '../../contract/problem.ts';
import type { StoreEntry } from '../../contract/schema/store.ts';
import { VALUES_KEY } from '../../contract/values-key.ts';
import { storeEntries } from '../../verdicts/views/store-view.ts';
import type { ClusterWatch } from '../../watch/cluster-watch.ts';

/** A key that was written in this time is in use. */
const IN_USE_MS = 600_000;

/** Why deleting the key needs a second confirmation, in words that follow its name; `undefined` if it does not. S-45 */
export function whyInUse(
  key: string,
  { value, changedUnixMs }: KvEntryView,
  nowUnixMs: number,
): string | undefined {
  const values = key === VALUES_KEY && value instanceof LwwMap ? value.entries().length : 0;
  if (values > 0) return `holds all JSON values (${values})`;
  return nowUnixMs - changedUnixMs < IN_USE_MS ? 'was written in the last ten minutes' : undefined;
}

/** Deletes a key on all members. One that is in use must be named twice, as `confirm`. @throws {ProblemError} */
export async function deleteKey(
  { kv }: ClusterWatch,
  key: string,
  confirm: string | undefined,
): Promise<StoreEntry> {
  const entry = portOf(kv).entry(key);
  if (entry?.deleted !== false) throw noSuchKey(key);
  const use = whyInUse(key, entry, kv.runtime.clock.unixMs());
  if (use !== undefined && confirm !== key) {
    throw new ProblemError({
      status: 409,
      title: 'The key is in use',
      detail: `${key} ${use}. All nodes would lose its value, and it could not be written again for a while.`,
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
