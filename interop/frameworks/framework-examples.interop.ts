/** Runs three replicas of each example for a web framework, as its README starts them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';

import { commandsOf } from '../../tools/code-blocks.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { Terminals } from '../harness/terminals.ts';

const EXAMPLES = ['fastify', 'hono', 'nestjs', 'nextjs'];
const ENV = { NEXT_TELEMETRY_DISABLED: '1', NODE_ENV: 'production' };
const JOB_INTERVAL_MS = 5000;
const ALL = [0, 1, 2];

beforeAll(serverMain, BUILD_LIMIT_MS);

// They mostly wait, so they run side by side.
test.concurrent.for(EXAMPLES)('%s', { timeout: 400_000 }, async (name, { onTestFailed }) => {
  const cwd = join(REPOSITORY_DIR, 'examples', name);
  const read = (file: string) => readFileSync(join(cwd, file), 'utf8');
  const commands = commandsOf(read('README.md'));
  const first = commands.findIndex((line) => line.endsWith('npm start'));
  for (const line of commands.slice(0, first)) await runCommand(['sh', '-c', line], cwd, ENV);

  await using terminals = await Terminals.in(cwd);
  await using cleanup = new AsyncDisposableStack();
  // Without npm in between, so that the signal and the exit code are the program's own.
  const { start } = JSON.parse(read('package.json')).scripts;
  const isNext = name === 'nextjs';
  const starts = [start, start, isNext ? 'node server.js' : start];
  const env = { ...ENV, PATH: `${cwd}/node_modules/.bin:${process.env.PATH}` };
  const replicas: ManagedProcess[] = [];
  onTestFailed(() => console.log(replicas.map((replica) => replica.tail()).join('\n')));
  for (const [at, line] of commands.slice(first, first + 3).entries()) {
    const args = ['-c', line.replace('npm start', `exec ${starts[at]}`)];
    const { namespace } = terminals;
    const options = { name: line, command: 'sh', args, cwd, env, namespace };
    replicas.push(cleanup.use(await ManagedProcess.start(options)));
  }
  await Promise.all(replicas.map((replica) => replica.line(/^serves /, 120_000)));

  const said = (start: string) =>
    replicas.flatMap((replica) => replica.lines()).filter((line) => line.startsWith(start));
  const soon = (what: string, check: () => unknown) =>
    eventually(check, { what, withinMs: 60_000, detail: () => said('').join('\n') });
  const curl = (replica: number, path: string, flags = '') =>
    terminals.run(`curl --silent ${flags} http://127.0.0.1:${3000 + replica}${path}`, 0);
  const priceAt = async (replica: number, product: string) =>
    /\w+ costs [^<]+/.exec(await curl(replica, `/prices/${product}`, '--fail'))?.[0];

  // The README's requests: a login, its session at another replica, and one load for two replicas.
  const answers: string[] = [];
  for (const line of commands.slice(first + 3)) answers.push(await terminals.run(line, 0));
  expect(answers).toEqual(['welcome', 'ann', expect.stringMatching(/(apple costs 5.*){2}/s)]);
  if (!isNext) expect(said('loads apple')).toHaveLength(1);

  // The limit is five, and the README has used one.
  const statuses: string[] = [];
  for (const replica of [...ALL, ...ALL]) {
    const flags = `--request POST --output /dev/null --write-out '%{http_code}\\n'`;
    statuses.push((await curl(replica, '/login/bob', flags)).replace('201', '200'));
  }
  expect(statuses).toEqual(['200', '200', '200', '200', '429', '429']);

  if (isNext) {
    for (const replica of ALL) {
      const old = await priceAt(replica, 'apple');
      await curl(replica, '/revalidate', '--fail --request POST');
      const other = (replica + 1) % ALL.length;
      await soon('a new price', async () => expect(await priceAt(other, 'apple')).not.toBe(old));
      const prices = await Promise.all(ALL.map((each) => priceAt(each, 'apple')));
      expect(prices).not.toContain(old);
    }
    expect(await curl(0, '/prices/apple', '--head')).toMatch(/x-nextjs-cache: HIT/);
  } else {
    const prices = await Promise.all(ALL.map((replica) => priceAt(replica, 'fig')));
    expect(prices).toEqual(ALL.map(() => 'fig costs 3'));
    expect(said('loads fig')).toHaveLength(1);
  }

  // A run can start late, so the check is on the number of runs: at most one for each interval, and one overdue.
  const since = Date.now();
  const before = said('report at ').length;
  await soon('three reports', () => expect(said('report at ').length).toBeGreaterThan(before + 2));
  const due = Math.floor(Date.now() / JOB_INTERVAL_MS) - Math.floor(since / JOB_INTERVAL_MS);
  expect(said('report at ').length - before).toBeLessThanOrEqual(due + 1);

  const [stopping] = replicas as [ManagedProcess];
  const inFlight = priceAt(0, 'pear');
  await stopping.line(/^loads pear/);
  const end = stopping.stop(30_000);
  expect(await inFlight).toMatch(/^pear costs 4/);
  // `next start` reports the signal in its exit code.
  const exitCode = isNext ? 143 : 0;
  expect(await end).toEqual({ code: exitCode, signal: undefined });

  // What the stopped replica held or wrote last is still there.
  const cookie = `--cookie /tmp/${name}.cookies`;
  if (isNext) {
    expect(said('has left the cluster')).toHaveLength(1);
  } else {
    expect(await priceAt(1, 'pear')).toBe(await inFlight);
    expect(said('loads pear')).toHaveLength(1);
  }
  expect(await curl(2, '/me', cookie)).toBe('ann');
  expect(await curl(1, '/logout', `--request POST ${cookie}`)).toBe('goodbye');
  expect(await curl(2, '/me', cookie)).toBe('nobody');

  const ends = await Promise.all(replicas.slice(1).map((replica) => replica.stop(30_000)));
  expect(ends.map(({ code }) => code)).toEqual([exitCode, 0]);
  expect(said('').join('\n')).not.toMatch(/Error\b|shutdown (failed|ran out of time)/);
});
