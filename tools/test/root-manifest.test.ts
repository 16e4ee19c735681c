import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { syncedRootManifest } from '../packaging/root-manifest.ts';
import { packagesOf, ROOT, readManifest } from '../packaging/workspace.ts';

test('the root lists what an install from git needs', () => {
  expect(readManifest(ROOT), 'run "pnpm sync-root"').toEqual(syncedRootManifest(ROOT));
});

test('the root has no range that npm cannot read', () => {
  expect(JSON.stringify(readManifest(ROOT).dependencies)).not.toMatch(/workspace:|catalog:/);
});

test('the root lists no tool, which an install from git would resolve without the lockfile', () => {
  expect(readManifest(ROOT).devDependencies, 'move them to tools/package.json').toBeUndefined();
});

test('every package has the version of the root, and its changelog begins with it', () => {
  const { version } = readManifest(ROOT);
  for (const { folder, manifest } of packagesOf(ROOT)) {
    const [, newest] = /^## (.*)/m.exec(readFileSync(join(folder, 'CHANGELOG.md'), 'utf8')) ?? [];
    expect([manifest.version, newest], manifest.name).toEqual([version, version]);
  }
});

test('image tags and tarball names give the version', () => {
  const files = ['deploy', 'docs/guides', 'docs/cluster']
    .flatMap((folder) => readdirSync(join(ROOT, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  const names = [join(ROOT, 'README.md'), ...files].flatMap((file) =>
    Array.from(
      readFileSync(file, 'utf8').matchAll(/\bml-[a-z-]+[-:](\d+\.\d+\.\d+)/g),
      ([name, version]) => ({ where: `${name} in ${file}`, version }),
    ),
  );
  expect(names).not.toEqual([]);
  for (const { where, version } of names) {
    expect.soft(version, where).toBe(readManifest(ROOT).version);
  }
});
