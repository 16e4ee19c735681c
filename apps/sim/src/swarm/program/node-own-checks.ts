import { pathToFileURL } from 'node:url';
import { errorMessage } from '@ml/runtime';
import { SimUsageError } from '../../errors.ts';
import { programPath } from '../../world/program/modules/node-program.ts';
import type { FinalCheck } from './checks.ts';

/** Loads the module of `--check`. @throws {SimUsageError} */
export async function ownChecks(file: string | undefined): Promise<readonly FinalCheck[]> {
  if (file === undefined) return [];
  const module = await import(pathToFileURL(programPath(file)).href).catch((cause: unknown) => {
    throw new SimUsageError(`--check: cannot load ${file}: ${errorMessage(cause)}`, { cause });
  });
  if (typeof module.default === 'function') return [{ text: file, run: module.default }];
  throw new SimUsageError(`--check: ${file} must export a function as its default`);
}
