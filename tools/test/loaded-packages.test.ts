import { readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const packages = fileURLToPath(new URL('../../packages', import.meta.url));
const PROTOBUF = 'protobufjs/minimal.js';

interface Manifest {
  readonly exports: Readonly<Record<string, { readonly '@ml/source': string }>>;
}

/** Our files, and the packages from outside this repository, that are loaded with a module of ours. Imports of types load nothing. */
function loadedWith(...entries: string[]): {
  outside: ReadonlySet<string>;
  files: readonly string[];
} {
  const files = new Set(entries.map(sourceOf));
  const outside = new Set<string>();
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    for (const [, spec = ''] of text.matchAll(
      /^(?:import|export) (?!type )[^;]*?from '(.+)';$/gm,
    )) {
      if (spec.startsWith('.')) files.add(join(dirname(file), spec));
      else if (spec.startsWith('@ml/')) files.add(sourceOf(spec));
      else if (!spec.startsWith('node:')) outside.add(spec);
    }
  }
  return { outside, files: [...files].map((file) => file.replaceAll(sep, '/')) };
}

/** The source file of `@ml/kv` or `@ml/kv/wire`, or one of the apps. */
function sourceOf(spec: string): string {
  if (spec.startsWith('apps/')) return join(packages, '..', spec);
  const [, name = '', ...path] = spec.split('/');
  const folder = join(packages, name);
  const manifest: Manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return join(folder, manifest.exports[['.', ...path].join('/')]?.['@ml/source'] ?? '');
}

test('a program that joins a cluster loads no server, no logger and no metrics library', () => {
  expect(loadedWith('@ml/cluster').outside).toEqual(new Set(['lru-cache', PROTOBUF]));
});

test('ringOf loads no networking and no library but protobufjs', () => {
  const { outside, files } = loadedWith('@ml/ring');
  expect(files.filter((file) => /packages\/(gossip|transport|dns-discovery)\//.test(file))).toEqual(
    [],
  );
  expect(outside).toEqual(new Set([PROTOBUF]));
});

test.each([
  ['a verb of ml-server', 'apps/server/src', 'main.ts', 'cli/verbs/run-verb.ts'],
  ['ml-sim list', 'apps/sim/src', 'main.ts', 'cli/cli.ts', 'cli/list.ts'],
])('%s loads no member, server or simulator', (_command, folder, ...entries) => {
  const { outside, files } = loadedWith(...entries.map((file) => `${folder}/${file}`));
  const loaded = new Set(files.flatMap((file) => /packages\/([^/]+)\/src/.exec(file)?.[1] ?? []));
  expect(loaded).toEqual(new Set(['config', 'runtime']));
  // The build of @ml/config contains what it needs of these.
  expect(outside).toEqual(new Set(['yaml', 'zod']));
  const own = files.filter((file) => file.includes(folder));
  expect(own.filter((file) => /^import (?!type).*'zod'/m.test(readFileSync(file, 'utf8')))).toEqual(
    [],
  );
  expect(own.length).toBeLessThan(50);
});

test.each(['config', 'dns-discovery', 'gossip', 'kv', 'metrics', 'ring', 'transport', 'wire'])(
  '@ml/%s installs only packages of ours, and protobufjs',
  (name) => {
    const { dependencies } = JSON.parse(readFileSync(join(packages, name, 'package.json'), 'utf8'));
    expect(Object.keys(dependencies).filter((one) => !one.startsWith('@ml/'))).toEqual(
      name === 'wire' ? ['protobufjs'] : [],
    );
  },
);

test('a server loads nothing of @ml/cluster', () => {
  const { files } = loadedWith('apps/server/src/main.ts', 'apps/server/src/cli/run.ts');
  expect(files.filter((file) => file.includes('packages/gossip/'))).not.toEqual([]);
  expect(files.filter((file) => file.includes('packages/cluster/'))).toEqual([]);
});
