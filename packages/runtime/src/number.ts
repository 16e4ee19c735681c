import { warnOfArgument } from './options.ts';
import { redactSecrets } from './redact.ts';

/**
 * A number that a JavaScript caller may have passed as text, as from an environment variable. Arithmetic would concatenate
 * that. Text that is no number, such as "5s", gets a warning and counts as `fallback`: released programs run with it.
 */
export function numberOf(value: number, what: string, fallback: number = Number.NaN): number {
  const given: unknown = value;
  if (typeof given !== 'string') return value;
  const number = Number(given);
  if (!Number.isNaN(number)) return number;
  warnOfArgument(`${what} is text that is no number, and is ignored; pass a number`, {
    given: redactSecrets(given),
  });
  return fallback;
}
