import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const source = fileURLToPath(new URL('../../apps/sim/src', import.meta.url));

/** From the bottom up. A folder imports only from earlier rows. `.` stands for the helpers beside the folders. */
const LAYERS = [
  ['.'],
  ['world'],
  ['checks', 'faults'],
  ['scenario'],
  ['report'],
  ['studies', 'swarm'],
  ['cli', 'test'],
  ['legacy'],
  ['index.ts', 'main.ts'],
];

function partOf(path: string): string {
  const [first = '', ...rest] = path.split('/');
  return rest.length > 0 || LAYERS.flat().includes(first) ? first : '.';
}

const layerOf = (path: string): number => LAYERS.findIndex((row) => row.includes(partOf(path)));

const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((file) =>
  file.endsWith('.ts'),
);
const imports = files.flatMap((from) =>
  [
    ...readFileSync(join(source, from), 'utf8').matchAll(/(?:\bfrom|\bimport\(?)\s*'(\.[^']+)'/g),
  ].map(([, path = '']) => ({ from, to: join(dirname(from), path) })),
);

test('every folder of the simulator has a layer', () => {
  expect(files.filter((file) => layerOf(file) < 0)).toEqual([]);
});

test('a folder of the simulator imports only from lower layers', () => {
  const crossing = imports.filter(({ from, to }) => partOf(from) !== partOf(to));
  expect(crossing.length).toBeGreaterThan(100);
  expect(crossing.filter(({ from, to }) => layerOf(to) >= layerOf(from))).toEqual([]);
});
