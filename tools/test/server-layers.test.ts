import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const source = fileURLToPath(new URL('../../apps/server/src', import.meta.url));

/** From the top down. Each entry imports only from itself and from later rows. */
const LAYERS = [
  ['main.ts', 'legacy'],
  ['cli'],
  ['server.ts'],
  ['http'],
  ['verdicts', 'doctor'],
  ['watch'],
  ['member'],
  ['config'],
  ['products'],
  ['contract'],
];

const entryOf = (path: string): string => path.split('/')[0] ?? '';
const rowOf = (path: string): number => LAYERS.findIndex((row) => row.includes(entryOf(path)));

const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((file) =>
  file.endsWith('.ts'),
);
const imports = files.flatMap((from) =>
  [
    ...readFileSync(join(source, from), 'utf8').matchAll(/(?:\bfrom|\bimport\(?)\s*'(\.[^']+)'/g),
  ].map(([, path = '']) => ({ from, to: join(dirname(from), path) })),
);

test('every file of the server belongs to a layer', () => {
  expect(files.filter((file) => rowOf(file) < 0)).toEqual([]);
});

test('the folders of the server import only downward', () => {
  const between = imports.filter(({ from, to }) => entryOf(from) !== entryOf(to));
  expect(between.length).toBeGreaterThan(50);
  expect(between.filter(({ from, to }) => rowOf(to) <= rowOf(from))).toEqual([]);
});
