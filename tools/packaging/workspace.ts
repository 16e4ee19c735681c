import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The root of this checkout. */
export const ROOT: string = fileURLToPath(new URL('../..', import.meta.url));

/** Version ranges by package name. */
export type Ranges = Readonly<Record<string, string>>;

/** The files behind a subpath, relative to its package. */
export interface Conditions {
  readonly '@ml/source': string;
  readonly types: string;
  readonly default: string;
}

/** The fields of a package.json that the tools read. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly packageManager?: string;
  readonly repository?: { readonly url: string };
  readonly files: readonly string[];
  readonly bin?: Readonly<Record<string, string>>;
  readonly exports?: Readonly<Record<string, Conditions>>;
  readonly dependencies?: Ranges;
  readonly devDependencies?: Ranges;
  readonly peerDependencies?: Ranges;
}

/** A published package in a checkout. */
export interface Package {
  readonly folder: string;
  readonly manifest: Manifest;
}

/** Reads the package.json in `folder`. */
export function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
}

/** The published packages of a checkout. */
export function packagesOf(checkout: string): readonly Package[] {
  return ['packages', 'apps']
    .flatMap((group) =>
      readdirSync(join(checkout, group)).map((name) => join(checkout, group, name)),
    )
    .filter((folder) => existsSync(join(folder, 'package.json')))
    .map((folder) => ({ folder, manifest: readManifest(folder) }));
}

/** Maps each specifier that programs can import (`@ml/ring/node`) to its file under `condition`. */
export function entryPointsOf(
  checkout: string,
  condition: keyof Conditions,
): ReadonlyMap<string, string> {
  return new Map(
    packagesOf(checkout).flatMap(({ folder, manifest }) =>
      Object.entries(manifest.exports ?? {}).map(([subpath, files]) => [
        manifest.name + subpath.slice(1),
        join(folder, files[condition]),
      ]),
    ),
  );
}
