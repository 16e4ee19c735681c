/** Follows the tutorial of the single packages, which come from this workspace. */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';

import { codeBlocks, linesOf } from '../../tools/code-blocks.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { newBuildFolder, REPOSITORY_DIR } from '../harness/paths.ts';
import { Terminals } from '../harness/terminals.ts';

const tutorial = readFileSync(join(REPOSITORY_DIR, 'docs/guides/workers.md'), 'utf8');
const blocks = (language: string) => codeBlocks(tutorial).filter((b) => b.language === language);
const [, starts, [scrape], [observe], [changeSite], [show], [simulate], ...unrun] =
  blocks('sh').map(linesOf);

let project = '';

beforeAll(async () => {
  await serverMain();
  project = newBuildFolder('workers');
  mkdirSync(join(project, 'node_modules/.bin'), { recursive: true });
  for (const app of ['server', 'sim']) {
    const bin = join(REPOSITORY_DIR, `apps/${app}/bin/ml-${app}.js`);
    symlinkSync(bin, join(project, `node_modules/.bin/ml-${app}`));
  }
  writeFileSync(join(project, 'package.json'), '{}');
  const [crawler] = blocks('js');
  writeFileSync(join(project, 'crawler.mjs'), crawler.code);
}, BUILD_LIMIT_MS);
afterAll(() => rmSync(project, { recursive: true, force: true }));

test('no command is left out', () => {
  expect(unrun).toEqual([]);
});

test("three workers split the sites, follow their changes, and take over a killed one's", async () => {
  await using terminals = await Terminals.in(project);
  const workers = await Promise.all(starts.map((command) => terminals.start(command, 0)));
  const soon = (what: string, check: () => unknown) =>
    eventually(check, { what, withinMs: 60_000 });
  const crawlAll = (live: typeof workers, depth: number) => {
    const since = live.map((worker) => worker.lines().length);
    return soon(`every site, and the forum at depth ${depth}`, () => {
      const lines = live.flatMap((worker, at) => worker.lines().slice(since[at]));
      expect(new Set(lines.filter((line) => line.endsWith(', depth 1'))).size).toBe(6);
      expect(lines).toContain(`crawling forum, depth ${depth}`);
    });
  };
  const shows = (text: string, command = show) =>
    soon(text, async () => expect(await terminals.run(`${command} || true`, 0)).toContain(text));

  await terminals.start(observe, 0);
  await shows('6 tasks on 3 workers\n');
  await soon('two tasks', async () =>
    expect(await terminals.run(scrape, 0)).toMatch(/state="running".* 2$/m),
  );
  // What Save does. workers-console.interop.ts presses it in a browser.
  await terminals.run(
    `curl -f -X PUT --json '{ "depth": 3 }' 127.0.0.1:4040/api/v1/kv/sites%2Fforum`,
    0,
  );
  await crawlAll(workers, 3);
  await terminals.run(changeSite, 0);
  await crawlAll(workers, 5);

  const [victim, ...survivors] = workers;
  victim.signal('SIGKILL');
  await crawlAll(survivors, 5);
  await shows('7 tasks on 2 workers, 1 worker dead');
  await shows('100.0% have 2 of 3 replicas healthy', 'npx ml-server ring show');
}, 300_000);

test('the deploy passes in the simulator', async () => {
  await using terminals = await Terminals.in(project);
  const output = await terminals.run(simulate, 0);
  expect(output).toContain('ok    without a fault, each key has one task');
  expect(output.match(/^WARN.*/gm)).toEqual([
    expect.stringContaining('--no-traffic'),
    expect.stringContaining('--check'),
  ]);
  expect(readFileSync(join(project, 'crawler.sim.html'), 'utf8')).toContain('crawling');
}, 300_000);
