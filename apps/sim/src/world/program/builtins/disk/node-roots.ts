import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { dependencyOf } from '../../modules/node-packages.ts';
import type { Program } from '../../modules/node-program.ts';

/** The real files and folders that a program's disk shows: its project with its monorepo and linked packages, and `files`. */
export function visibleRoots(program: Program | undefined, files: readonly string[]): string[] {
  const project =
    program === undefined ? [] : [...linkedFrom(program.root), ...workspaceOf(program.root)];
  const installed = project.map((folder) => join(folder, 'node_modules'));
  const roots = [...project, ...installed, ...files].filter((path) => existsSync(path));
  return [...new Set([...roots, ...roots.map((path) => realpathSync(path))])];
}

/** A package, and the folders outside `node_modules` to which its dependencies are linked. */
function linkedFrom(root: string): ReadonlySet<string> {
  const folders = new Set([root]);
  for (const folder of folders) {
    for (const name of Object.keys(Object(manifestIn(folder)['dependencies']))) {
      const link = join(folder, 'node_modules', name);
      const target = existsSync(link) ? realpathSync(link) : undefined;
      if (target !== undefined && dependencyOf(target) === undefined) folders.add(target);
    }
  }
  return folders;
}

/** The root of the monorepo around a folder, if there is one. */
function workspaceOf(folder: string): readonly string[] {
  if (existsSync(join(folder, 'pnpm-workspace.yaml')) || 'workspaces' in manifestIn(folder))
    return [folder];
  return dirname(folder) === folder ? [] : workspaceOf(dirname(folder));
}

function manifestIn(folder: string): Readonly<Record<string, unknown>> {
  const file = join(folder, 'package.json');
  return existsSync(file) ? Object(JSON.parse(readFileSync(file, 'utf8').trim())) : {};
}
