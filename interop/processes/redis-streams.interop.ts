/** Runs examples/redis-streams under load. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandsOf } from '../../tools/code-blocks.ts';
import { Cleanup } from '../harness/cleanup.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { RedisStreams } from '../harness/redis-streams.ts';
import { runCommand } from '../harness/run-command.ts';
import { Terminals } from '../harness/terminals.ts';

const EXAMPLE = join(REPOSITORY_DIR, 'examples/redis-streams');
const WAIT_MS = 60_000;

test('deploys and scaling process each entry once, and a kill loses none', async () => {
  await using cleanup = new Cleanup();
  await runCommand(['npm', 'run', 'bundle'], EXAMPLE);
  const redis = await RedisStreams.start('127.0.0.1', cleanup);

  const workers = [];
  let count = 0;
  const JOIN = Array.from({ length: 6 }, (_, at) => `127.0.0.1:${7946 + at}`).join();
  async function add() {
    const name = `worker-${count++}`;
    const env = {
      NAME: name,
      JOIN,
      REDIS_URL: redis.url,
      CLUSTER_SECRET: 'only-for-this-test-'.repeat(2),
    };
    const program = { command: process.execPath, args: [join(EXAMPLE, 'dist/consumer.mjs')] };
    workers.push(cleanup.use(await ManagedProcess.start({ name, env, ...program })));
    await workers.at(-1).line(/^processed/, WAIT_MS);
  }
  const remove = async () => expect((await workers.shift().stop(WAIT_MS)).code).toBe(0);

  const [surge, inPlace] = [
    [add, remove],
    [remove, add],
  ].map((pair) => [pair, pair, pair].flat());
  const deployed = await redis.underLoad(async () => {
    for (const step of [add, add, add, ...surge, add, add, remove, remove, ...inPlace])
      await step();
  });
  expect(deployed.processed).toEqual(deployed.added);

  const killed = await redis.underLoad(() => workers.shift().kill());
  expect(killed.processed.map((ids) => [...new Set(ids)])).toEqual(killed.added);
}, 300_000);

test('its README works as written', async () => {
  await using terminals = await Terminals.in(EXAMPLE);
  const commands = commandsOf(readFileSync(join(EXAMPLE, 'README.md'), 'utf8'));
  for (const command of commands.slice(0, -1))
    await (await terminals.start(command)).line(/Ready to accept|has started/, WAIT_MS);
  const id = (await terminals.run(commands.at(-1))).trim();
  await expect.poll(() => terminals.output(), { timeout: WAIT_MS }).toContain(`processed ${id}`);
}, 300_000);
