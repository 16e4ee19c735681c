import type { AnyMergeable } from '@ml/kv';
import { LawBroken, mergeLaws } from '@ml/kv/laws';
import type { Check } from './check.ts';

/** Values to check, with their tombstones. */
export interface Values {
  /** The values that nodes have for the same key now. */
  readonly current: () => readonly AnyMergeable[];
  readonly show: (value: AnyMergeable) => string;
  readonly nowUnixMs: () => number;
}

/** The values of a run keep the merge laws: merging is idempotent and commutative, and a change is enough to merge. */
export function mergeLawsHold({ current, show, nowUnixMs }: Values): Check {
  const check = (): string | undefined => {
    const values = distinct(current(), show);
    const laws = mergeLaws<AnyMergeable>({ show, nowUnixMs: nowUnixMs(), removable: false });
    for (const [index, a] of values.entries()) {
      const b = values[(index + 1) % values.length];
      if (b === undefined) continue;
      try {
        for (const law of laws) law.check(a, b);
      } catch (error) {
        if (error instanceof LawBroken) return error.message;
        throw error;
      }
    }
    return undefined;
  };
  return { name: 'merging does not depend on the order', during: check, atEnd: check };
}

function distinct(
  values: readonly AnyMergeable[],
  show: (value: AnyMergeable) => string,
): readonly AnyMergeable[] {
  return [...new Map(values.map((value) => [show(value), value])).values()];
}
