import type { CounterTotal, EphemeralValue } from '../../src/contract/schema/values.ts';
import { endOf } from '../../src/contract/value-end.ts';

/** The three kinds have keys of their own, so one key can be listed three times. */
export type ValueKind = 'plain' | 'ephemeral' | 'counter';

export interface ListedValue {
  readonly kind: ValueKind;
  readonly key: string;
  /** The value, or the total of a counter. */
  readonly json: string;
  /** Its kind in words, with the end of an ephemeral value. */
  readonly about: string;
}

/** The values of all kinds, by key. */
export function valueList(
  plain: ReadonlyMap<string, string>,
  ephemeral: readonly EphemeralValue[],
  counters: readonly CounterTotal[],
): readonly ListedValue[] {
  const all: ListedValue[] = [
    ...Array.from(plain, ([key, json]) => ({ kind: 'plain' as const, key, json, about: 'plain' })),
    ...ephemeral.map((one) => ({
      kind: 'ephemeral' as const,
      key: one.key,
      json: JSON.stringify(one.value),
      about: `ends ${endOf(one)}`,
    })),
    ...counters.map(({ key, total }) => ({
      kind: 'counter' as const,
      key,
      json: `${total}`,
      about: 'counter',
    })),
  ];
  return all.sort((a, b) => (a.key < b.key ? -1 : Number(a.key > b.key)));
}

/** The values whose key or JSON has a text, in any case. */
export function searchValues(all: readonly ListedValue[], search: string): readonly ListedValue[] {
  const wanted = search.trim().toLowerCase();
  if (wanted === '') return all;
  // The editor shows white space that the stored JSON lacks.
  const forms = [wanted, wanted.replace(/\s*([:,[\]{}])\s*/g, '$1')];
  const has = (text: string): boolean => forms.some((form) => text.toLowerCase().includes(form));
  return all.filter(({ key, json }) => has(key) || has(json));
}
