/** What members send each other and save, for tests and tools. */

export type { CounterBackup } from './codecs/counter.ts';
export { type SplitState, splitPairs } from './codecs/full-state.ts';
export {
  decodeKeyValuePair,
  encodeKeyValuePair,
  type KeyValuePair,
} from './codecs/key-value-pair.ts';
export { isValuesFile } from './values/file-format.ts';
export { decodeBackup, decodeValuesFile, planValuesImport } from './values/import.ts';
