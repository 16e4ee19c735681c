import { unknownOption } from './options.ts';
import { isRecord } from './record.ts';
import { redactSecrets } from './redact.ts';

/** Whether a value is valid, and what to use otherwise: `[Number.isInteger, 'an integer']`. */
export type OptionRule = readonly [isValid: (value: unknown) => boolean, wanted: string];

/** A rule for each option of `T`, so that the compiler keeps the list complete. */
export type OptionRules<T> = { readonly [Name in keyof Required<T>]: OptionRule };

/**
 * The first thing that is wrong with some options, for the caller's error message: `voters is the string 3; use an integer`.
 * Undefined if nothing is. An option that is `undefined` counts as absent. Not for secrets: the message shows the value.
 */
export function validateOptions<T>(options: T, rules: NoInfer<OptionRules<T>>): string | undefined {
  if (!isRecord(options)) return 'options must be an object';
  const unknown = unknownOption(options, Object.keys(rules));
  if (unknown !== undefined) return unknown;
  for (const [name, [isValid, wanted]] of Object.entries<OptionRule>(rules)) {
    const value = options[name];
    if (value !== undefined && !isValid(value)) return `${name} is ${shown(value)}; use ${wanted}`;
  }
  return undefined;
}

/** Rules that many options share. */
export const optionRules: {
  readonly function: OptionRule;
  readonly string: OptionRule;
  readonly nonNegative: OptionRule;
  integer(min: number, max: number): OptionRule;
} = {
  function: [(value) => typeof value === 'function', 'a function'],
  string: [(value) => typeof value === 'string', 'a string'],
  nonNegative: [(value) => typeof value === 'number' && value >= 0, 'a non-negative number'],
  integer: (min, max) => [
    (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
    `an integer from ${min} to ${max}`,
  ],
};

function shown(value: unknown): string {
  if (typeof value === 'number' || value === null) return String(value);
  if (typeof value === 'object' || typeof value === 'function') return 'invalid';
  return `the ${typeof value} ${redactSecrets(String(value))}`;
}
