import { assert, type Random } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';

const NUMBERS = [0, 1, -1, 0.5, 2 ** 32, Number.MAX_SAFE_INTEGER, 1e300, Infinity, Number.NaN];
const OTHERS = [null, true, '', 'a', '__proto__', [], [[]], {}, Uint8Array.of(1), new Date(0)];

export function pick<T>(random: Random, choices: readonly T[]): T {
  assert(choices.length > 0, 'there is a choice');
  return choices[random.int(choices.length)] as T;
}

/** A copy in which one part is changed. That can be a part of the JSON in a string. */
export function mutated(value: unknown, random: Random): unknown {
  if (random.int(10) === 0) return pick(random, [...NUMBERS, ...OTHERS]);
  if (typeof value === 'number')
    return pick(random, [value - 1, value + 1, `${value}`, ...NUMBERS]);
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'string' && /^[[{]/.test(value)) {
    return JSON.stringify(mutated(JSON.parse(value), random));
  }
  if (Array.isArray(value) && value.length > 0) {
    const at = random.int(value.length);
    const item: unknown = value[at];
    const items = random.int(4) > 0 ? [mutated(item, random)] : pick(random, [[], [item, item]]);
    return [...value.slice(0, at), ...items, ...value.slice(at + 1)];
  }
  if (isRecord(value) && Object.keys(value).length > 0) {
    const key = pick(random, Object.keys(value));
    return { ...value, [key]: mutated(value[key], random) };
  }
  return pick(random, OTHERS);
}
