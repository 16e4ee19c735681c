import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** From the bottom up. A package imports only from rows above its own in this list. */
const PACKAGE_LAYERS = [
  ['packages/runtime'],
  ['packages/wire', 'packages/config', 'packages/metrics'],
  ['packages/dns-discovery', 'packages/transport'],
  ['packages/gossip'],
  ['packages/kv'],
  ['packages/ring', 'packages/cluster'],
  ['apps/server', 'apps/sim'],
];

/** The same for the ring's folders and the files beside them. `packages/ring/src` stands for files not named here. */
const RING_LAYERS = [
  ['packages/ring/src/model', 'packages/ring/src/options.ts'],
  ['packages/ring/src/lookup'],
  ['packages/ring/src/shard', 'packages/ring/src/request'],
  ['packages/ring/src'],
  ['packages/ring/src/lifecycle'],
  [
    'packages/ring/src/partition',
    'packages/ring/src/legacy',
    'packages/ring/src/defaults.ts',
    'packages/ring/src/fixed-ring.ts',
    'packages/ring/src/join-ring.ts',
    'packages/ring/src/config.ts',
    'packages/ring/src/index.ts',
    'packages/ring/src/node.ts',
    'packages/ring/src/page.ts',
  ],
];
interface Import {
  readonly from: string;
  readonly to: string;
}

/** Every import in the sources of packages and apps, as paths from the root of the repository. */
function imports(): readonly Import[] {
  return sources().flatMap((from) => {
    const text = readFileSync(join(root, from), 'utf8');
    return [...text.matchAll(/(?:\bfrom|\bimport\(?)\s*'((?:@ml\/|\.)[^']+)'/g)].map(
      ([, spec = '']) => {
        const to = spec.startsWith('.') ? join(dirname(from), spec) : folderOf(spec);
        return { from, to };
      },
    );
  });
}

/** The source files of packages and apps, by their path from the root. */
function sources(): readonly string[] {
  return ['packages', 'apps'].flatMap((group) =>
    readdirSync(join(root, group)).flatMap((name) => {
      const folder = join(group, name, 'src');
      const files = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });
      return files.filter((file) => /\.tsx?$/.test(file)).map((file) => join(folder, file));
    }),
  );
}

function folderOf(spec: string): string {
  const name = spec.split('/')[1] ?? '';
  return name === 'server' || name === 'sim' ? `apps/${name}` : `packages/${name}`;
}

/** The row of the first folder that holds `path`, looking at the longest folder names first. */
function layerOf(layers: readonly (readonly string[])[], path: string): number {
  const depth = (layer: readonly string[]): number =>
    Math.max(...layer.map((folder) => (`${path}/`.startsWith(`${folder}/`) ? folder.length : -1)));
  const depths = layers.map(depth);
  const longest = Math.max(...depths);
  return longest < 0 ? -1 : depths.indexOf(longest);
}

describe('imports point down', () => {
  const all = imports();

  test('the sources were found', () => {
    expect(all.length).toBeGreaterThan(500);
  });

  test('no package imports a package of its own layer or above, and no app an app', () => {
    const wrong = all.filter(({ from, to }) => {
      // Subpaths of an earlier release, which forward to optional peers.
      if (from.startsWith('packages/runtime/src/legacy/')) return false;
      const own = from.split('/').slice(0, 2).join('/');
      if (to === own || to.startsWith(`${own}/`)) return false;
      return (
        layerOf(PACKAGE_LAYERS, to) >= layerOf(PACKAGE_LAYERS, from) ||
        layerOf(PACKAGE_LAYERS, to) < 0
      );
    });
    expect(wrong).toEqual([]);
  });

  test('no folder of the ring imports a folder above it', () => {
    const wrong = all.filter(({ from, to }) => {
      if (!from.startsWith('packages/ring/src/') || !to.startsWith('packages/ring/src/'))
        return false;
      return layerOf(RING_LAYERS, to) > layerOf(RING_LAYERS, from);
    });
    expect(wrong).toEqual([]);
  });
});
