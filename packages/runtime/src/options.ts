import { type Logger, loggerOf, silentLogger } from './log.ts';

/** One key for each option of `T`, so that the compiler keeps the list complete. The values do not matter. */
export type OptionNames<T> = { readonly [Name in keyof Required<T>]: unknown };

const MAX_PRINTED = 1000;
const printed = new Set<string>();

/**
 * Warns about each option of the function `where` that is not in `known`, and suggests the nearest name. Without a log, or
 * with `silentLogger`, the warning goes to the console, once.
 */
export function warnUnknownOptions<T extends object>(
  where: string,
  options: T | undefined,
  known: NoInfer<OptionNames<T>>,
  log: Logger = silentLogger,
): void {
  for (const [option, message] of unknownOptions(where, options, known)) {
    warnOfArgument(message, { option }, log);
  }
}

/** Warns of a mistake in a call. Without a log, or with `silentLogger`, each message goes to the console, once. */
export function warnOfArgument(
  message: string,
  fields: object = {},
  log: Logger = silentLogger,
): void {
  if (log !== silentLogger) log.warn(fields, message);
  else if (!printed.has(message) && printed.size < MAX_PRINTED) {
    printed.add(message);
    loggerOf().warn(fields, message);
  }
}

/** @throws {TypeError} with the nearest name, if the function `where` was given an option that is not in `known`. */
export function refuseUnknownOptions<T extends object>(
  where: string,
  options: T | undefined,
  known: NoInfer<OptionNames<T>>,
): void {
  for (const [, message] of unknownOptions(where, options, known)) throw new TypeError(message);
}

/** The options that are in `names`, and the others: for a function that passes its options on to two others. */
export function splitOptions<T extends object, Name extends keyof T>(
  options: T,
  names: Readonly<Record<Name, unknown>>,
): [Pick<T, Name>, Omit<T, Name>] {
  const part = (named: boolean): object =>
    Object.fromEntries(
      Object.entries(options).filter(([name]) => Object.hasOwn(names, name) === named),
    );
  // Object.entries loses the types of the keys.
  return [part(true) as Pick<T, Name>, part(false) as Omit<T, Name>];
}

/** Each unknown option, with its message. */
function unknownOptions(
  where: string,
  options: unknown,
  known: object,
): (readonly [string, string])[] {
  if (options === undefined || options === null) return [];
  if (typeof options !== 'object') {
    const names = Object.keys(known).join(', ');
    return [['', `${where}: the options are a ${typeof options}; pass an object with ${names}`]];
  }
  return Object.keys(options)
    .filter((name) => !Object.hasOwn(known, name))
    .map((name) => [name, `${where}: ${unknownOption({ [name]: true }, Object.keys(known))}`]);
}

/** The candidates closest to `word`, which may be a typo. At most `limit`, the closest first. */
export function nearest(word: string, candidates: readonly string[], limit = 3): readonly string[] {
  const tolerance = Math.max(1, Math.floor(word.length / 3));
  return candidates
    .map((candidate) => ({ candidate, distance: distanceOf(word, candidate) }))
    .filter(({ distance }) => distance <= tolerance)
    .sort((a, b) => a.distance - b.distance || (a.candidate < b.candidate ? -1 : 1))
    .slice(0, limit)
    .map(({ candidate }) => candidate);
}

/**
 * What is wrong with the names of some options: `unknown option "prot", did you mean "port"?`. Undefined if all of them are
 * in `known`.
 */
export function unknownOption(options: object, known: readonly string[]): string | undefined {
  const given: unknown = options;
  if (typeof given === 'string' && given !== '')
    return `the options are a string; pass an object with ${known.join(', ')}`;
  const wrong = Object.keys(options).find((name) => !known.includes(name));
  if (wrong === undefined) return undefined;
  const [closest] = nearest(wrong, known);
  const hint = closest === undefined ? `use ${known.join(', ')}` : `did you mean "${closest}"?`;
  return `unknown option ${JSON.stringify(wrong)}, ${hint}`;
}

/** How many letters must be inserted, deleted, replaced or swapped with the next one to turn `a` into `b`. */
function distanceOf(a: string, b: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const cost = a[i - 1] === b[j - 1] ? 0 : 1;
      let best = Math.min((last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1, (last[j - 1] ?? 0) + cost);
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        best = Math.min(best, (beforeLast[j - 2] ?? 0) + 1);
      }
      row.push(best);
    }
    beforeLast = last;
    last = row;
  }
  return last[b.length] ?? 0;
}
