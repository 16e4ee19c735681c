/** Runs the programs of the previous release's manual on today's packages. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { simulate } from '@ml/sim/test';
import { transformSync } from 'esbuild';
import { afterAll, expect, test } from 'vitest';

import { codeBlocks, isTriedAsPublished } from '../../tools/code-blocks.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { builtRelease, PREVIOUS_RELEASE } from '../harness/releases.ts';
import { linkDependencies } from './upgraded-project.ts';

/** A program that handles a signal gets it after this time, and has to end well. */
const SERVICE_MS = 20_000;

/** The programs that need a listed step: the error that they get, and the edit. */
const BREAKS: Record<string, { error: string; edit: [from: string, to: string] }> = {};

/** Imports a package from npm that no workspace has. tools/try-packages.ts installs that, and runs today's copy. */
const NEEDS_NPM = 'docs/guides/assemble.md:170';

const release = await builtRelease(PREVIOUS_RELEASE);
const project = mkdtempSync(join(tmpdir(), 'manual-'));
const inRelease = (folder: string) =>
  readdirSync(join(release, folder)).map((name) => `${folder}/${name}`);
linkDependencies(
  project,
  [...inRelease('packages'), 'interop'].map((path) => join(release, path)),
);
cpSync(join(release, 'interop/manual/programs'), project, {
  recursive: true,
  filter: (path) => !path.endsWith('.json'),
});
afterAll(() => rmSync(project, { recursive: true }));

const readmes = [...inRelease('packages'), ...inRelease('apps')].map((path) => `${path}/README.md`);
const programs = ['README.md', ...readmes, ...inRelease('docs/guides')].flatMap((page) =>
  codeBlocks(readFileSync(join(release, page), 'utf8'))
    .filter(({ language }) => language === 'js' || language === 'ts')
    .filter((block) => page === 'README.md' || isTriedAsPublished(page, block))
    .map(({ code, line }) => ({ name: `${page}:${line}`, code })),
);

async function run(name: string, code: string) {
  const file = `${name.replace(/\W/g, '-')}.mjs`;
  writeFileSync(join(project, file), transformSync(code, { loader: 'ts', target: 'node26' }).code);
  const child = spawn(join(REPOSITORY_DIR, 'tools/isolated.sh'), [execPath, file], {
    cwd: project,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const signal = /SIGTERM|SIGINT/.exec(code)?.[0];
  const stop = setTimeout(() => signal && child.kill(signal), SERVICE_MS);
  const [status] = await once(child, 'close');
  clearTimeout(stop);
  return { status, output };
}

test('the manual has programs, and each listed break is one of them', () => {
  expect(programs.length).toBeGreaterThan(25);
  expect(programs.map(({ name }) => name)).toEqual(expect.arrayContaining(Object.keys(BREAKS)));
});

test("the program that needs npm is unchanged in today's manual", () => {
  const today = readFileSync(join(REPOSITORY_DIR, NEEDS_NPM.replace(/:.*/, '')), 'utf8');
  expect(today).toContain(programs.find(({ name }) => name === NEEDS_NPM).code);
});

test.concurrent.for(programs.filter(({ name }) => name !== NEEDS_NPM))(
  '$name runs',
  async ({ name, code }, { expect }) => {
    const { error, edit } = BREAKS[name] ?? {};
    if (error !== undefined)
      expect(await run(name, code)).toEqual({ status: 1, output: expect.stringContaining(error) });
    const { status, output } = await run(name, edit ? code.replaceAll(...edit) : code);
    expect(status, output).toBe(0);
  },
);

test.for(['every.mjs', 'node-cron.mjs', 'service.mjs', 'router.mts', 'socket-io.mjs'])(
  'the service %s, of which the guides show excerpts, goes through a deploy',
  async (name) => {
    const env = { CLUSTER_SECRET: '6f1d0c7be2a94c58'.repeat(4), SESSION_SECRET: 'cookies' };
    const sim = await simulate({ program: join(project, name), env });
    await sim.deploy();
    await sim.until(() => sim.replicas.every(({ members }) => members?.length === 3));
    expect(sim.record().lives.filter(({ end = '' }) => /uncaught|exit 1$/.test(end))).toEqual([]);
  },
);
