/** The checkpoints of tasks are plain values. They travel with the answers of a handover, because gossip may be slower. */
import { decodeKeyValuePair } from '../codecs/key-value-pair.ts';
import { LwwMap } from '../codecs/lww-map.ts';
import type { KvStore } from '../store/store.ts';
import { VALUES_KEY } from '../values/codec.ts';
import { valuesIn } from '../values/value-index.ts';
import type { Question } from './handover-messages.ts';

/**
 * The value of {@link Question.checkpointVersion} for a checkpoint: its timestamp in this store plus 1, or 0 if there
 * is none.
 */
export function checkpointVersion(store: KvStore, key: string): number {
  return (valuesIn(store).get(key)?.updatedUnixMs ?? -1) + 1;
}

/**
 * This member's checkpoint (a value or a tombstone) as an encoded pair, if it is newer than the one that the asking
 * member has. Otherwise undefined.
 */
export function newerCheckpoint(store: KvStore, question: Question): Uint8Array | undefined {
  const key = question.checkpointKey;
  const [entry, item] = [store.get(VALUES_KEY), valuesIn(store).get(key)];
  if (!(entry && item) || item.updatedUnixMs < question.checkpointVersion) return undefined;
  return store.encode(VALUES_KEY, entry, new LwwMap(new Map([[key, item]])));
}

/**
 * The task keys that have a tombstone under `keyPrefix`, but still have a checkpoint under `checkpointPrefix`. They are
 * returned without a prefix.
 */
export function orphanedCheckpoints(
  store: KvStore,
  keyPrefix: string,
  checkpointPrefix: string,
): readonly string[] {
  const { values, tombstones } = valuesIn(store);
  return tombstones
    .cells()
    .filter(({ name }) => name.startsWith(keyPrefix))
    .map(({ name }) => name.slice(keyPrefix.length))
    .filter((key) => values.get(checkpointPrefix + key) !== undefined);
}

/** Returns whether the store now has this checkpoint or a newer one. @throws {WireError} */
export function mergeCheckpoint(store: KvStore, bytes: Uint8Array, ip: string): boolean {
  const pair = decodeKeyValuePair(bytes);
  if (pair.key !== VALUES_KEY) return false;
  const { type } = store.receive({ pair, bytes, via: 'gossip', ip });
  return type === 'changed' || type === 'unchanged';
}
