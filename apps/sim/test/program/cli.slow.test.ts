import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { mlSim } from '../ml-sim.ts';
import { program, programFiles, SERVICE } from './program.ts';

const beside = (file: string, name: string): string => join(dirname(file), name);
const run = (file: string, ...flags: string[]) =>
  mlSim(['run', file, `--html=${beside(file, 'report.html')}`, ...flags]);

test('a program goes through the default schedule, and gets its reports', async () => {
  const file = program(`${SERVICE} console.log(process.env.GREETING);`);
  const json = beside(file, 'report.json');
  const { code, out } = await run(file, '--env=GREETING=a=<b>', `--json=${json}`);
  expect(code).toBe(0);
  expect(out).toMatch(/rolling deploy.*crash loop.*partition.*blue\/green/s);
  expect(out).toContain("Nothing checked the program's own results");
  const report = JSON.parse(readFileSync(json, 'utf8'));
  expect(report).toMatchObject({ version: 1, passed: true });
  expect(report.logs[0].text).toBe('a=<b>');
  expect(readFileSync(beside(file, 'report.html'), 'utf8')).toContain('crash loop of node-');
});

test.each([
  ['process.on("SIGTERM", () => {});', 'FAIL  every replica exits within its grace period'],
  ['process.on("SIGTERM", () => process.exit(1));', 'and ended with exit 1'],
  ['await fetch("https://flags.invalid/").catch(() => {});', 'fetch() of https://flags.invalid'],
  [
    '(await import("node:net")).connect(5432).on("error", () => {});',
    'localhost:5432 reaches no simulated server',
  ],
  ['throw new Error("no \\u001b[2Jconfig");', 'node-0 crashed: Error: no  [2Jconfig'],
])('what is wrong with any program fails the run: %s', async (source, message) => {
  const { code, out } = await run(program(source));
  expect(code).toBe(1);
  expect(out).toContain(message);
});

test('a search shrinks what --check finds, and prints a command that gives the same trace', async () => {
  const file = programFiles({
    'app.mjs': 'setInterval(() => {}, 1e6);',
    'check.mjs':
      'export default (sim) => sim.record().lives.every(({ end }) => end !== "machine lost");',
  });
  const found = await run(file, `--check=${beside(file, 'check.mjs')}`, '--seeds=50');
  expect(found.code).toBe(1);
  expect(found.out.match(/^ {2}at .*/gm)).toEqual([expect.stringContaining('replace the machine')]);
  const [, flags = ''] = /^replay ml-sim run \S+ (.*)$/m.exec(found.out) ?? [];
  expect((await run(file, ...flags.split(' '))).out).toBe(found.out);
});

test.each([
  [['--env=PORT'], '--env takes NAME=VALUE'],
  [['--request=orders'], 'is not a path'],
  [['--requests=package.json'], 'write a list'],
  [['--request=/', '--no-traffic'], 'cannot be combined'],
  [['--set=a=b'], '--set is for a scenario'],
  [['--replay=x'], 'such as 17:2,5'],
  [['--replay=1:2', '--seeds=3'], 'leave out --seed and --seeds'],
])('%j is refused', async (flags, message) => {
  expect(await run(program(''), ...flags)).toMatchObject({
    code: 2,
    err: expect.stringContaining(message),
  });
});

test("a scenario refuses a program's flags", async () => {
  const { code, err } = await mlSim(['run', 'steady', '--seeds=3']);
  expect([code, err]).toEqual([2, expect.stringContaining('--seeds is for a program')]);
});

test('an allowed refusal heads both reports, and a named request needs a server', async () => {
  const file = program('await fetch("https://flags.invalid/").catch(() => {});');
  const { code, out } = await run(file, '--allow-refusals');
  expect([code, out.split('\n')[1]]).toEqual([
    0,
    expect.stringMatching(/^WARN {2}Refused .*flags.invalid/),
  ]);
  expect(readFileSync(beside(file, 'report.html'), 'utf8')).toMatch(
    /<h1 class="warn">.*flags.invalid.*the program has no HTTP server.*Assertions/s,
  );
  expect(await run(file, '--allow-refusals', '--request=/')).toMatchObject({ code: 1 });
});

test('commands for our own benchmark pages work, but are not listed', async () => {
  expect((await mlSim(['--help'])).out).not.toMatch(/^ {2}(theory|lifeguard|tuning|docs)/m);
  expect(await mlSim(['theory', '--help'])).toMatchObject({ code: 0 });
});

test('steps and the first failure are printed as they happen', async () => {
  const { err } = await run(program('process.on("SIGTERM", () => process.exit(1));'));
  expect(err).toMatch(
    /^Simulating .*rolling deploy\n.*First failure: .*exit 1\n.*scale to 5\n.*\[#+\.+\]/s,
  );
});
