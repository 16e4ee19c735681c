import { isRecord } from '@ml/runtime/internal';

/** Whether a value from another process has the expected type. */
export type Check = (value: unknown) => boolean;

/** The longest string in a checked message, in UTF-16 code units. */
export const MAX_TEXT_LENGTH = 1024;

export const flag: Check = (value) => typeof value === 'boolean';
export const integer: Check = Number.isSafeInteger;
export const finite: Check = Number.isFinite;
export const text: Check = (value) => typeof value === 'string' && value.length <= MAX_TEXT_LENGTH;

export function oneOf(values: readonly unknown[]): Check {
  return (value) => values.includes(value);
}

export function list(item: Check): Check {
  return (value) => Array.isArray(value) && value.every(item);
}

export function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

/** Unknown fields are allowed, for later releases. */
export function shape(fields: Readonly<Record<string, Check>>): Check {
  const checks = Object.entries(fields);
  return (value) => isRecord(value) && checks.every(([name, check]) => check(value[name]));
}

/** Further elements are allowed, for later releases. */
export function tuple(...elements: readonly Check[]): Check {
  return (value) => Array.isArray(value) && elements.every((check, at) => check(value[at]));
}
