import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { Sources } from '../../src/world/program/modules/node-sources.ts';

const sources = new Sources([], { isBundled: false });
const isShared = (file) =>
  sources.isShared(fileURLToPath(new URL(`../../../../packages/${file}`, import.meta.url)));

// One import of an unshared file is enough to halve the speed of simulated programs.
test.each([
  'transport/src/tcp/open-transport.ts',
  'gossip/src/core/core.ts',
  'kv/src/store/store.ts',
  'ring/src/lookup/view.ts',
  'cluster/src/connections/connection.ts',
])('all processes share one instance of %s', (file) => {
  expect(isShared(file)).toBe(true);
});

test('each process has its own instance of the code that reads clocks', () => {
  expect(isShared('runtime/src/node-runtime.ts')).toBe(false);
});
