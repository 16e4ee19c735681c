import { errorMessage } from './errors.ts';
import { printable } from './printing.ts';

/** The consoles of Node, Bun and Deno print an object as this method of it says. */
const INSPECT = Symbol.for('nodejs.util.inspect.custom');
const NEEDS_QUOTES = /^$|[\s="\\]/;

/**
 * Makes `console` print the fields as `key=value` pairs on one line, where it would take a line for each. They stay an
 * object for loggers that read them.
 */
export function onOneLine(fields: object): object {
  return Object.defineProperty(fields, INSPECT, { value: () => logfmt(fields) });
}

/** The fields as `key=value` pairs, as in Go kit. S-6 */
export function logfmt(fields: object, textOf: (value: unknown) => string = fieldText): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key.replace(/[\s="]/g, '_')}=${quoted(textOf(value))}`)
    .join(' ');
}

/** The value of a field, before it is quoted. */
export function fieldText(value: unknown): string {
  if (value instanceof Error) return traceOf(value);
  if (typeof value !== 'object') return String(value);
  try {
    return String(
      JSON.stringify(value, (_key, inner: unknown) =>
        typeof inner === 'bigint' || inner instanceof Error ? String(inner) : inner,
      ),
    );
  } catch (error) {
    return `(${errorMessage(error)})`;
  }
}

/** The stack of an error, and of its causes. */
export function traceOf(error: unknown, seen: Set<unknown> = new Set()): string {
  if (!(error instanceof Error) || seen.has(error)) return errorMessage(error);
  seen.add(error);
  const trace = error.stack ?? String(error);
  return error.cause === undefined ? trace : `${trace}\ncaused by ${traceOf(error.cause, seen)}`;
}

function quoted(text: string): string {
  const isBare = !NEEDS_QUOTES.test(text) && printable(text) === text;
  return isBare ? text : printable(JSON.stringify(text));
}
