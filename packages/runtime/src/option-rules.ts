import { redactSecrets } from './redact.ts';

/** Whether a value is valid, and what to use otherwise: `[Number.isInteger, 'an integer']`. */
export type OptionRule = readonly [isValid: (value: unknown) => boolean, wanted: string];

/** A rule for each option of `T`, so that the compiler keeps the list complete. */
export type OptionRules<T> = { readonly [Name in keyof Required<T>]: OptionRule };

/** Rules that many options share. */
export const optionRules: {
  readonly function: OptionRule;
  readonly string: OptionRule;
  readonly boolean: OptionRule;
  readonly nonNegative: OptionRule;
  readonly runtime: OptionRule;
  readonly signal: OptionRule;
  integer(min: number, max: number): OptionRule;
  atLeast(min: number, wanted?: string): OptionRule;
  /** An object of some interface, recognised by one of its methods. */
  withMethod(method: string, wanted: string): OptionRule;
} = {
  function: [(value) => typeof value === 'function', 'a function'],
  string: [(value) => typeof value === 'string', 'a string'],
  boolean: [(value) => typeof value === 'boolean', 'true or false'],
  nonNegative: [(value) => typeof value === 'number' && value >= 0, 'a non-negative number'],
  runtime: [(value) => 'clock' in Object(value), 'nodeRuntime() of @ml/runtime/node'],
  signal: [(value) => typeof Object(value).addEventListener === 'function', 'an AbortSignal'],
  integer: (min, max) => [
    (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
    `an integer from ${min} to ${max}`,
  ],
  atLeast: (min, wanted = `a number, ${min} or more`) => [
    (value) => typeof value === 'number' && value >= min,
    wanted,
  ],
  withMethod: (method, wanted) => [(value) => typeof Object(value)[method] === 'function', wanted],
};

/** `voters is the string 3; use an integer`. Not for secrets: it shows the value. */
export function valueFault(name: string, value: unknown, [, wanted]: OptionRule): string {
  return `${name} is ${shown(value)}; use ${wanted}`;
}

/** Names the type of a wrong argument, but not its value, which may be confidential. */
export function kindOf(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (value instanceof Promise) return 'a promise';
  if (Array.isArray(value)) return 'an array';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

function shown(value: unknown): string {
  if (typeof value === 'number') return String(value);
  if (['object', 'function', 'undefined'].includes(typeof value)) return kindOf(value);
  return `the ${typeof value} ${redactSecrets(String(value))}`;
}
