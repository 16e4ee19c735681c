import { expect, test } from 'vitest';
import { syncedRootManifest } from '../packaging/root-manifest.ts';
import { ROOT, readManifest } from '../packaging/workspace.ts';

test('the root lists what an install from git needs', () => {
  expect(readManifest(ROOT), 'run "pnpm sync-root"').toEqual(syncedRootManifest(ROOT));
});

test('the root has no range that npm cannot read', () => {
  const { dependencies, devDependencies } = readManifest(ROOT);
  expect(JSON.stringify([dependencies, devDependencies])).not.toMatch(/workspace:|catalog:/);
});
