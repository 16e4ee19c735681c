import { utf8Length } from '@ml/wire/internal';
import { backupOf, type CounterBackup } from '../codecs/counter.ts';
import { parseValuesFile } from './file-format.ts';
import { checkValueKey, jsonOfValue, sizeOfValue, takeRoom } from './limits.ts';

/**
 * The keys and values in the text of a values file. `path` names it in errors.
 * @param label of the cluster that the file must belong to. Default: any.
 * @throws {ValuesFileError}
 */
export function decodeValuesFile(
  text: string,
  path: string,
  label?: string,
): ReadonlyMap<string, unknown> {
  return new Map(parseValuesFile(text, { path, label }).values.entries());
}

/**
 * As {@link decodeValuesFile}, with the counters: the total of each, and what each process has added and subtracted.
 * `isTorn` tells whether the text ends within a save, which is left out.
 * @throws {ValuesFileError}
 */
export function decodeBackup(
  text: string,
  path: string,
): {
  readonly values: ReadonlyMap<string, unknown>;
  readonly counters: ReadonlyMap<string, CounterBackup>;
  readonly isTorn: boolean;
} {
  const { values, counters, isTorn } = parseValuesFile(text, { path });
  const live = [...counters].filter(([, { size }]) => size > 0);
  return {
    values: new Map(values.entries()),
    counters: new Map(live.map(([key, counter]) => [key, backupOf(counter)])),
    isTorn,
  };
}

/**
 * Checks that all of `values` can be set beside the `stored` ones, and orders them so that those that make room come first.
 * @throws {InvalidKeyError | InvalidValueError | ValuesFullError}
 */
export function planValuesImport(
  values: ReadonlyMap<string, unknown>,
  stored: ReadonlyMap<string, unknown>,
): ReadonlyMap<string, unknown> {
  const sizes = new Map(
    Array.from(stored, ([key, value]) => [
      key,
      sizeOfValue(key, utf8Length(JSON.stringify(value))),
    ]),
  );
  const writes = Array.from(values, ([key, value]) => {
    checkValueKey(key);
    const growth = sizeOfValue(key, utf8Length(jsonOfValue(key, value))) - (sizes.get(key) ?? 0);
    return { key, value, growth };
  }).sort((a, b) => Number(a.growth > 0) - Number(b.growth > 0));
  let used = sizes.values().reduce((sum, size) => sum + size, 0);
  for (const { key, growth } of writes) used = takeRoom(key, growth, used);
  return new Map(writes.map(({ key, value }) => [key, value]));
}
