import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { cwd } from 'node:process';
import type { Program } from '../../modules/node-program.ts';

/** The real files and folders that a program's disk shows: its project, the working directory, and the option `files`. */
export function visibleRoots(program: Program | undefined, files: readonly string[]): string[] {
  const project = program === undefined ? [] : [program.root, join(program.root, 'node_modules')];
  const roots = [cwd(), ...project, ...files].filter((path) => existsSync(path));
  return [...roots, ...roots.map((path) => realpathSync(path))];
}
