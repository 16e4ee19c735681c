import { errorMessage } from './errors.ts';

/** The consoles of Node, Bun and Deno print an object as this method of it says. */
const INSPECT = Symbol.for('nodejs.util.inspect.custom');
const BARE_VALUE = /^[\w.:/@+[\]-]+$/;
/** What JSON leaves unescaped, although terminals or log readers act on it. */
const CONTROLS = /[\u007f-\u009f\u2028\u2029]/g;

/**
 * Makes `console` print the fields as `key=value` pairs on one line, where it would take a line for each. They stay an
 * object for loggers that read them.
 */
export function onOneLine(fields: object): object {
  return Object.defineProperty(fields, INSPECT, { value: () => logfmt(fields) });
}

/** The fields as `key=value` pairs. */
export function logfmt(fields: object): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}=${quoted(textOf(value))}`)
    .join(' ');
}

function textOf(value: unknown): string {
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
  if (BARE_VALUE.test(text)) return text;
  return JSON.stringify(text).replace(
    CONTROLS,
    (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
