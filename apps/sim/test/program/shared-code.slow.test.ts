import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { rewriteModule } from '../../src/world/program/modules/esm-syntax.ts';
import { Sources } from '../../src/world/program/modules/node-sources.ts';

const sources = new Sources([], { isBundled: false });
const isShared = (file) =>
  sources.isShared(fileURLToPath(new URL(`../../../../packages/${file}`, import.meta.url)));

// One import of an unshared file is enough to halve the speed of simulated programs.
test.each([
  'transport/src/tcp/open-transport.ts',
  'gossip/src/core/core.ts',
  'kv/src/store/store.ts',
  // Its error messages mention Date.now().
  'kv/src/codecs/lww-map.ts',
  'ring/src/lookup/view.ts',
  'cluster/src/connections/connection.ts',
])('all processes share one instance of %s', (file) => {
  expect(isShared(file)).toBe(true);
});

test('each process has its own instance of the code that reads clocks', () => {
  expect(isShared('runtime/src/node-runtime.ts')).toBe(false);
});

test.each([
  ['export const now = () => Date.now();', true],
  ['export const text = String(Math.random());', true],
  ['export function later(f) { globalThis.setTimeout(f, 1); }', true],
  ["/** As Date.now(). */ export const hint = 'use Date.now()';", false],
])('whether %s reads the platform', (code, expected) => {
  expect(rewriteModule(code).shape.callsAmbient).toBe(expected);
});
