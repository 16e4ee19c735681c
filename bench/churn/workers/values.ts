import { createHash } from 'node:crypto';
import type { MemberlistKv } from '@ml/kv';

/** About what a value's key, timestamp and JSON syntax take. */
const ITEM_BYTES = 40;

/** Writes `count` plain values of hexadecimal digits, each of which takes `bytes` in the store. */
export async function writeValues(kv: MemberlistKv, count: number, bytes: number): Promise<void> {
  const values = kv.values();
  for (let at = 0; at < count; at++) {
    const hash = createHash('shake128', { outputLength: (bytes - ITEM_BYTES) / 2 });
    await values.set(`item/${at}`, hash.update(`${at}`).digest('hex'));
  }
}
