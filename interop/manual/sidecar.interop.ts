import { readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { codeBlocks } from '../../tools/code-blocks.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { newBuildFolder, REPOSITORY_DIR } from '../harness/paths.ts';
import { Terminals } from '../harness/terminals.ts';

beforeAll(async () => void (await serverMain()), BUILD_LIMIT_MS);

test("sidecar.md as written: values spread, and a killed service's key moves within 10 s", {
  timeout: 120_000,
}, async () => {
  const folder = newBuildFolder('sidecar');
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  symlinkSync(join(REPOSITORY_DIR, 'apps/server/bin/ml-server.js'), join(folder, 'ml-server'));
  const blocks = codeBlocks(readFileSync(join(REPOSITORY_DIR, 'docs/guides/sidecar.md'), 'utf8'));
  await using terminals = await Terminals.in(folder);
  const output = await terminals.run(
    ['PATH=$PWD:$PATH', ...blocks.map(({ code }) => code)].join('\n'),
    0,
  );

  const value = '{"key":"flags/dark-mode","value":{"percent":10}}';
  expect(output).toContain(`${value}${value}[${value}]`);
  expect(output).toContain(`event: put\ndata: ${value}`);
  expect(output).toContain(`${value}Written here, spreading: limits/rate`);
  expect(output).toMatch(/^services\/billing\/\d+ +\d+ B +in [1-3]s$.*billing has vanished/ms);
  expect(output).toContain('[{"key":"usage/acme","total":7}]');
  const [moved, from, to, seconds] =
    /moved from (web-\d) to (web-\d) in (\d+) s/.exec(output) ?? expect.fail(output);
  process.stdout.write(`${moved}\n`);
  expect(to).not.toBe(from);
  expect(Number(seconds)).toBeLessThan(10);
});
