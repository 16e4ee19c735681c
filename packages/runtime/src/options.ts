import { type Logger, loggerOf, silentLogger } from './log.ts';
import { unknownOption } from './nearest.ts';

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
  for (const option of unknownNames(options, known)) {
    const message = describe(where, option, known);
    if (log !== silentLogger) log.warn({ option }, message);
    else if (!printed.has(message) && printed.size < MAX_PRINTED) {
      printed.add(message);
      loggerOf().warn({ option }, message);
    }
  }
}

/** @throws {TypeError} with the nearest name, if the function `where` was given an option that is not in `known`. */
export function refuseUnknownOptions<T extends object>(
  where: string,
  options: T | undefined,
  known: NoInfer<OptionNames<T>>,
): void {
  const [option] = unknownNames(options, known);
  if (option !== undefined) throw new TypeError(describe(where, option, known));
}

function unknownNames(options: object | undefined, known: object): string[] {
  return Object.keys(options ?? {}).filter((name) => !Object.hasOwn(known, name));
}

function describe(where: string, option: string, known: object): string {
  return `${where}: ${unknownOption({ [option]: true }, Object.keys(known))}`;
}
