import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { decodeFile } from '@ml/config';
import { errorMessage } from '@ml/runtime';
import { nearest } from '@ml/runtime/internal';
import { SimUsageError } from '../errors.ts';

const BUILT_INS = new URL('../../scenarios/', import.meta.url);
const ENDING = '.yaml';

/** The content of a scenario file. */
export interface ScenarioFile {
  readonly name: string;
  /** Its name in messages: the path, or the name of a built-in scenario. */
  readonly source: string;
  readonly yaml: string;
}

/** The names of the built-in scenarios, sorted. */
export function builtInNames(): readonly string[] {
  return readdirSync(BUILT_INS)
    .filter((file) => file.endsWith(ENDING))
    .map((file) => file.slice(0, -ENDING.length))
    .sort((a, b) => (a < b ? -1 : 1));
}

/** The absolute path of a file that the scenario at `source` names. */
export function pathFrom(source: string, file: string): string {
  return resolve(dirname(source), file);
}

export function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/** The built-in scenario of that name, or the file at that path. @throws {SimUsageError} when there is neither */
export function scenarioFile(nameOrPath: string): ScenarioFile {
  const names = builtInNames();
  if (names.includes(nameOrPath)) {
    const yaml = readFileSync(new URL(nameOrPath + ENDING, BUILT_INS), 'utf8');
    return { name: nameOrPath, source: nameOrPath, yaml };
  }
  try {
    const name = basename(nameOrPath).replace(/\.ya?ml$/i, '');
    return { name, source: nameOrPath, yaml: decodeFile(readFileSync(nameOrPath)) };
  } catch (error) {
    const reason = errorMessage(error);
    const meant = nearest(nameOrPath, names);
    const hint = meant.length > 0 ? `did you mean ${meant.join(' or ')}?` : 'see ml-sim list';
    throw new SimUsageError(
      `${JSON.stringify(nameOrPath)} is neither a built-in scenario (${hint}) nor a readable file: ${reason}`,
      { cause: error },
    );
  }
}
