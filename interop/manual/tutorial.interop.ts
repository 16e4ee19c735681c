/** Follows the tutorial. Its packages come from this workspace: interop/packaging covers their installation. */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';

import { codeBlocks, linesOf } from '../../tools/code-blocks.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { newBuildFolder, REPOSITORY_DIR } from '../harness/paths.ts';
import { Terminals } from '../harness/terminals.ts';

const tutorial = readFileSync(join(REPOSITORY_DIR, 'docs/cluster/tutorial.md'), 'utf8');
const blocks = (language: string) => codeBlocks(tutorial).filter((b) => b.language === language);
const [, starts = [], booking = [], asking = [], run = [], runTest = [], unitTests = [], ...unrun] =
  blocks('sh').map(linesOf);
const [booked, remembered] = blocks('text').map(({ code }) => code.trim());

let project = '';

beforeAll(async () => {
  await serverMain();
  project = newBuildFolder('tutorial');
  mkdirSync(join(project, 'node_modules/.bin'), { recursive: true });
  const sim = join(REPOSITORY_DIR, 'apps/sim/bin/ml-sim.js');
  symlinkSync(sim, join(project, 'node_modules/.bin/ml-sim'));
  writeFileSync(join(project, 'package.json'), '{}');
  for (const { code } of blocks('js')) {
    writeFileSync(join(project, /^\/\/ (\S+)/.exec(code)?.[1] ?? ''), code);
  }
}, BUILD_LIMIT_MS);
afterAll(() => rmSync(project, { recursive: true, force: true }));

test('no command is left out', () => {
  expect(unrun).toEqual([]);
});

test('three replicas share a booking and a report, also through a restart', async () => {
  await using terminals = await Terminals.in(project);
  const start = async (command: string) => {
    const terminal = await terminals.start(command, 0);
    await terminal.line(/^listening on/, 120_000);
    return terminal;
  };
  const [first, ...others] = await Promise.all(starts.map(start));
  expect(await terminals.run(booking.join('\n'))).toBe(booked);

  pressControlC(first?.pid ?? 0);
  expect(await first?.endWithin(60_000)).toMatchObject({ code: 0 });
  const reports = () =>
    others.flatMap((each) => each.lines()).filter((l) => l.endsWith('booked: 1'));
  const before = reports().length;
  await eventually(() => expect(reports().length).toBeGreaterThan(before), {
    what: 'a report of another replica',
    withinMs: 60_000,
  });

  await start(starts[0] ?? '');
  expect(await terminals.run(asking.join('\n'))).toBe(remembered);
}, 300_000);

test('the deploy passes in the simulator, and fails without the lock', async () => {
  await using terminals = await Terminals.in(project);
  await terminals.run([...run, ...runTest].join('\n'), 0);
  expect(readFileSync(join(project, 'app.sim.html'), 'utf8')).toContain('seats booked');

  const [, lock = '', noLock = ''] = /replace `(.+)` with\s`(.+)`/.exec(tutorial) ?? [];
  const path = join(project, 'seats.mjs');
  const source = readFileSync(path, 'utf8');
  writeFileSync(path, source.replace(lock, noLock));
  onTestFinished(() => writeFileSync(path, source));
  await expect(terminals.run(runTest.join('\n'), 0)).rejects.toThrow('exit code 1');
  expect(terminals.output()).toContain('as many sales as seats');
}, 600_000);

test('the unit tests with isolated members pass', async () => {
  await using terminals = await Terminals.in(project);
  expect(await terminals.run(unitTests.join('\n'))).toMatch(/pass 2\b/);
}, 120_000);

/** Sends SIGINT to the program that runs in a terminal: the last descendant of its process. */
function pressControlC(pid: number): void {
  const child = Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
  if (Number.isNaN(child)) process.kill(pid, 'SIGINT');
  else pressControlC(child);
}
