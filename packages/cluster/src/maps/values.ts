import { errorMessage } from '@ml/runtime';
import { MapValueError } from '../errors.ts';
import type { StandardSchema } from '../standard-schema.ts';

type Validate<T> = StandardSchema<T>['~standard']['validate'];
type Result<T> = Awaited<ReturnType<Validate<T>>>;

/** Where a value is about to be written. */
export interface Target<T> {
  readonly map: string;
  readonly key: string;
  readonly schema: StandardSchema<T> | undefined;
}

/** What JSON does to a value: nothing, or it turns a part into something else, or it loses a collection's contents. */
type Fate = 'kept' | 'changed' | 'emptied';

/**
 * The JSON text of the schema's output. A promise only if the schema is asynchronous, so that other writes take effect in
 * the order of their calls.
 * @throws {MapValueError}
 */
export function toJson<T>(value: T, target: Target<T>): string | Promise<string> {
  const { schema } = target;
  return then(schema?.['~standard'].validate(value) ?? { value }, (result) => {
    const output = outputOf(result, target, '');
    const json = stringify(output, target);
    const fate = fateOf(output);
    if (fate === 'emptied') {
      throw refusal(target, 'JSON turns a Map or a Set into {}; store an array or a plain object');
    }
    if (fate === 'kept' || schema === undefined) return json;
    return then(schema['~standard'].validate(JSON.parse(json)), (stored) => {
      outputOf(stored, target, 'it is stored as JSON, and would not fit when read back: ');
      return json;
    });
  });
}

/** Shortens a key or a name for an error message. */
export function quoted(text: string): string {
  const maxLength = 100;
  return JSON.stringify(text.length > maxLength ? `${text.slice(0, maxLength)}…` : text);
}

function then<T>(
  result: Result<T> | Promise<Result<T>>,
  next: (result: Result<T>) => string | Promise<string>,
): string | Promise<string> {
  return 'then' in result ? result.then(next) : next(result);
}

function outputOf<T>(result: Result<T>, target: Target<T>, context: string): T {
  if (result.issues === undefined) return result.value;
  const issues = result.issues.map(({ message, path = [] }) => {
    const at = path.map((part) => String(typeof part === 'object' ? part.key : part)).join('.');
    return at === '' ? message : `${at}: ${message}`;
  });
  throw refusal(target, context + issues.join('; '));
}

function stringify<T>(value: T, target: Target<T>): string {
  let json: string | undefined;
  try {
    json = JSON.stringify(value);
  } catch (error) {
    throw refusal(target, `it cannot be written as JSON: ${errorMessage(error)}`);
  }
  if (json === undefined) throw refusal(target, `${typeof value} is not JSON`);
  return json;
}

/** The value has no cycle: it has been stringified. */
function fateOf(value: unknown): Fate {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return 'kept';
  if (typeof value !== 'object') return Number.isFinite(value) ? 'kept' : 'changed';
  if ('toJSON' in value && typeof value.toJSON === 'function') return 'changed';
  if (value instanceof Map || value instanceof Set) return value.size > 0 ? 'emptied' : 'changed';
  const isArray = Array.isArray(value);
  // Compared by depth, because under Jest plain objects come from another realm.
  const prototype: unknown = Object.getPrototypeOf(value);
  const isPlain = isArray || prototype === null || Object.getPrototypeOf(prototype) === null;
  let fate: Fate = isPlain ? 'kept' : 'changed';
  for (const part of isArray ? value : Object.values(value)) {
    // A property that is left out still reads as undefined.
    const ofPart = part === undefined && !isArray ? 'kept' : fateOf(part);
    if (ofPart === 'emptied') return ofPart;
    if (ofPart === 'changed') fate = ofPart;
  }
  return fate;
}

function refusal<T>({ map, key }: Target<T>, reason: string): MapValueError {
  return new MapValueError(
    `the value of ${quoted(key)} does not fit the map ${quoted(map)}: ${reason}`,
  );
}
