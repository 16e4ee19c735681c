import type { MemberlistKv } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import type { StoreEntry, StoreValue } from '../../contract/schema/store.ts';
import { decodedJson } from '../../contract/value-json.ts';

/** The answer of `/store`. */
export function storeEntries(kv: MemberlistKv): readonly StoreEntry[] {
  return portOf(kv)
    .status()
    .store.map(({ key, codecId, version, sizeBytes, changedUnixMs, deleted }) => ({
      key,
      codec: codecId,
      version,
      bytes: sizeBytes,
      changed: changedUnixMs,
      deleted,
    }));
}

/** The answer of `/store/<key>`; undefined if there is no such key. */
export function storeValue(kv: MemberlistKv, key: string): StoreValue | undefined {
  const entry = storeEntries(kv).find((one) => one.key === key);
  const view = portOf(kv).entry(key);
  if (entry === undefined || view === undefined) return undefined;
  const download = `/memberlist?downloadKey=${encodeURIComponent(key)}`;
  return { ...entry, value: decodedJson(view.value), download };
}
