import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { HarnessError } from '../harness/errors.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';

const PAGE = 'docs/reference/upgrading.md';

/**
 * Marks what a test does or expects because of a listed break.
 * @param name the bold words at the start of the step's row
 * @throws {HarnessError} if the upgrade guide lacks that step
 */
export function afterStep<T>(name: string, value: T): T {
  if (readFileSync(join(REPOSITORY_DIR, PAGE), 'utf8').includes(`| **${name}.**`)) return value;
  throw new HarnessError(`${PAGE} has no step "${name}"; list the break there`);
}
