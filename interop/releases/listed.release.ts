import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

import { REPOSITORY_DIR } from '../harness/paths.ts';
import { ALL_RELEASES } from '../harness/releases.ts';

const show = (commit: string, file: string) =>
  execFileSync('git', ['show', `${commit}:packages/runtime/${file}`], {
    cwd: REPOSITORY_DIR,
    encoding: 'utf8',
  });

// A commit cannot hold its own hash, so the one after a release has to list it.
test('ALL_RELEASES has each version that was released before this commit', () => {
  const released = show('HEAD~', 'CHANGELOG.md').match(/(?<=^## )\d\S+/gm);
  const listed = ALL_RELEASES.map((commit) => JSON.parse(show(commit, 'package.json')).version);
  expect(released.filter((version) => !listed.includes(version))).toEqual([]);
});
