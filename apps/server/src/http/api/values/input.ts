import { errorMessage } from '@ml/runtime';
import type { FastifyRequest } from 'fastify';
import { ProblemError } from '../../../contract/problem.ts';

const MAX_KEY_BYTES = 256;
const MAX_VALUE_BYTES = 64 * 1024;
/** Far below the depth at which a member's JSON.stringify() overflows the stack. */
const MAX_DEPTH = 32;

/** The strings, numbers and brackets of valid JSON. */
const TOKENS = /"(?:[^"\\]|\\.)*"|-?\d[\d.e+-]*|[[\]{}]/gi;

const PRECONDITIONS = ['if-match', 'if-none-match', 'if-unmodified-since'];

/** The key that a request names. @throws {ProblemError} if a part of the request would be ignored */
export function keyOf({ url, method, headers }: FastifyRequest, rest: string): string {
  // The router drops a trailing slash, so `flags/$UNSET` would overwrite or delete `flags`.
  if (url.split('?')[0]?.endsWith('/')) {
    throw new ProblemError({
      status: 400,
      title: 'The key cannot be used',
      detail: 'The path ends with a slash.',
      next: 'If the slash belongs to the key, write it as %2F. To list keys, use /api/v1/kv?prefix=.',
    });
  }
  const precondition = PRECONDITIONS.find((name) => headers[name] !== undefined);
  if (precondition === undefined || !['PUT', 'DELETE'].includes(method)) return rest;
  throw new ProblemError({
    status: 400,
    title: 'Conditional writes are not supported',
    detail: `The request has the header ${precondition}, but the last write always wins.`,
    next: 'Omit the header to write unconditionally.',
  });
}

/** @throws {ProblemError} unless a value may be written under this key */
export function checkKey(key: string): void {
  const bytes = Buffer.byteLength(key);
  // URL parsers drop the segments . and .., so no client could read such a key.
  if (bytes > 0 && bytes <= MAX_KEY_BYTES && !/\p{Cc}|^\.\.?$/u.test(key)) return;
  throw new ProblemError({
    status: 400,
    title: 'The key cannot be used',
    detail: `The key ${JSON.stringify(key.slice(0, 60))} has ${bytes} bytes.`,
    next: `Use 1 to ${MAX_KEY_BYTES} bytes without control characters, as in /api/v1/kv/flags/dark-mode.`,
  });
}

/** The JSON value in a request's body. @throws {ProblemError} if there is none, or it would not be read back the same */
export function parseValue(body: unknown): unknown {
  const bytes = body instanceof Uint8Array ? body : new Uint8Array(0);
  if (bytes.length > MAX_VALUE_BYTES) {
    throw new ProblemError({
      status: 413,
      title: 'The value is too large',
      detail: `It has ${bytes.length} bytes, and the limit is ${MAX_VALUE_BYTES}.`,
      next: 'Split it over several keys.',
    });
  }
  let text: string;
  let value: unknown;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    value = JSON.parse(text);
  } catch (error) {
    throw badValue(
      `It is not JSON in UTF-8: ${errorMessage(error)}.`,
      'Send one JSON value. A string needs its double quotes.',
    );
  }
  checkTokens(text);
  return value;
}

function checkTokens(json: string): void {
  let depth = 0;
  for (const [token] of json.matchAll(TOKENS)) {
    if (token === '[' || token === '{') depth += 1;
    else if (token === ']' || token === '}') depth -= 1;
    else if (!token.startsWith('"') && !fitsDouble(token)) {
      throw badValue(
        `The number ${token.slice(0, 40)} does not fit a 64-bit float.`,
        'Send it as a string.',
      );
    }
    if (depth > MAX_DEPTH)
      throw badValue(`It is nested deeper than ${MAX_DEPTH} levels.`, 'Flatten it.');
  }
}

/** A fraction may be rounded, but a 64-bit id must not be. */
function fitsDouble(literal: string): boolean {
  const number = Number(literal);
  if (/[.e]/i.test(literal)) return Number.isFinite(number);
  return Number.isSafeInteger(number) || String(number) === literal;
}

function badValue(detail: string, next: string): ProblemError {
  return new ProblemError({ status: 400, title: 'The value cannot be used', detail, next });
}
