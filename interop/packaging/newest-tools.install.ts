/** The README's commands with the newest npm. Like git.install.ts, it uses the last commit. */
import { delimiter, join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';

import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { Terminals } from '../harness/terminals.ts';
import { installFromGit, userProject } from './user-project.ts';

const HANG = { timeout: 1_800_000 };

// Two installs from git, or all unit tests, are silent for so long that CI would take it for a hang.
beforeEach(() => {
  const progress = setInterval(() => console.log('still running'), 60_000);
  return () => clearInterval(progress);
});

async function newestPath() {
  const { folder, run } = userProject();
  await run('npm', 'install', 'npm@12');
  const PATH = [join(folder, 'node_modules/.bin'), process.env.PATH].join(delimiter);
  const versions = await runCommand(['sh', '-c', 'npm -v'], folder, { PATH });
  expect(versions).toMatch(/^12\./);
  return PATH;
}

test(
  "the README's install works, and the install guide's setting keeps it working",
  HANG,
  async () => {
    const { run } = userProject({ PATH: await newestPath() });
    await run(...(await installFromGit()));
    expect(await run('node', 'main.mjs')).toBe('Hello Ada\n');
    await run('npm', 'config', 'set', '--location=project', 'allow-git=all');
    await run('npm', 'ci');
    expect(await run('npx', '--offline', 'ml-sim', 'run', 'steady')).toContain('trace sha256');
  },
);

test('npm test and npm start work in a clone', HANG, async () => {
  const [PATH, clone] = [await newestPath(), scratchFolder()];
  await runCommand(['git', 'clone', REPOSITORY_DIR, '.'], clone);
  const env = { PATH, CI: undefined, NODE_PATH: undefined };
  const output = await runCommand(['npm', 'test'], clone, env);
  expect(output).toMatch(/\n\d{4,} passed, 0 failed.*\n$/);
  expect(output.split('\n').length, output).toBeLessThan(50);
  await using terminals = await Terminals.in(clone);
  const start = await terminals.start(
    `PATH='${PATH}' npm_config_ignore_scripts=false npm start`,
    0,
  );
  await start.line(/^http:\/\/127\.0\.0\.1:4040\/ui\/$/, 400_000);
  expect(await terminals.run('curl --fail http://127.0.0.1:4040/ui/')).toContain('<html');
});
