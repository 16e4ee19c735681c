import { expect, test } from 'vitest';

import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { installFromGit, userProject } from './user-project.ts';

// This installs the last commit, without uncommitted changes.
test('npm installs the libraries and both programs from a git URL', async () => {
  const { run } = userProject();
  await run(...(await installFromGit()));
  // A later install must keep the links.
  await run('npm', 'install', 'node-cron@4.7.0', 'protobufjs@8.8.1');
  expect(await run('node', 'schemas.cjs')).toBe('.memberlist.KeyValuePair .ring.Desc\n');
  expect(await run('node', 'main.mjs')).toBe('Hello Ada\n');
  expect(await run('node_modules/.bin/ml-server', '-version')).toContain('revision');
  expect(await run('node_modules/.bin/ml-sim', 'list')).toContain('steady');
});

test('npx still finds the programs in a checkout', async () => {
  expect(await runCommand(['npx', '--offline', 'ml-sim', 'list'], REPOSITORY_DIR)).toContain(
    'steady',
  );
});
