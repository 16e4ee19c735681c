/** Runs examples/redis-streams under load. Redis is the judge: it has the streams, and a list of what was processed. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandsOf } from '../../tools/code-blocks.ts';
import { Cleanup } from '../harness/cleanup.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';
import { runCommand } from '../harness/run-command.ts';
import { Terminals } from '../harness/terminals.ts';

const EXAMPLE = join(REPOSITORY_DIR, 'examples/redis-streams');
const { createClient } = createRequire(join(EXAMPLE, 'package.json'))('@redis/client');
const STREAMS = Array.from({ length: 12 }, (_, at) => `orders:${at}`);
const WAIT_MS = 60_000;

test('deploys and scaling process each entry once, and a kill loses none', async () => {
  await using cleanup = new Cleanup();
  await runCommand(['npm', 'run', 'bundle'], EXAMPLE);
  const port = await freePort();
  const args = ['--bind', '127.0.0.1', '--port', `${port}`, '--save', ''];
  const server = await ManagedProcess.start({ name: 'redis', command: 'redis-server', args });
  await cleanup.use(server).line(/Ready to accept/);
  const REDIS_URL = `redis://127.0.0.1:${port}`;
  const redis = await createClient({ url: REDIS_URL }).connect();
  using _client = { [Symbol.dispose]: () => redis.destroy() };

  const workers = [];
  let count = 0;
  const JOIN = Array.from({ length: 6 }, (_, at) => `127.0.0.1:${7946 + at}`).join();
  async function add() {
    const name = `worker-${count++}`;
    const env = { NAME: name, JOIN, REDIS_URL, CLUSTER_SECRET: 'only-for-this-test-'.repeat(2) };
    const program = { command: process.execPath, args: [join(EXAMPLE, 'dist/consumer.mjs')] };
    workers.push(cleanup.use(await ManagedProcess.start({ name, env, ...program })));
    await workers.at(-1).line(/^processed/, WAIT_MS);
  }
  const remove = async () => expect((await workers.shift().stop(WAIT_MS)).code).toBe(0);
  const produce = () => Promise.all(STREAMS.map((stream) => redis.xAdd(stream, '*', { a: 'b' })));
  const processed = () =>
    Promise.all(STREAMS.map((one) => redis.lRange(`processed:${one}`, 0, -1)));
  /** Returns the ids of each stream, once the workers have caught up. */
  async function underLoad(change) {
    const producer = setInterval(produce, 100);
    await change().finally(() => clearInterval(producer));
    const newest = await produce();
    const last = async () => (await processed()).map((ids) => ids.at(-1));
    await expect.poll(last, { timeout: WAIT_MS, interval: 500 }).toEqual(newest);
    const streams = await Promise.all(STREAMS.map((stream) => redis.xRange(stream, '-', '+')));
    return streams.map((entries) => entries.map(({ id }) => id));
  }

  const [surge, inPlace] = [
    [add, remove],
    [remove, add],
  ].map((pair) => [pair, pair, pair].flat());
  const deployed = await underLoad(async () => {
    for (const step of [add, add, add, ...surge, add, add, remove, remove, ...inPlace])
      await step();
  });
  expect(await processed()).toEqual(deployed);

  const killed = await underLoad(() => workers.shift().kill());
  expect((await processed()).map((ids) => [...new Set(ids)])).toEqual(killed);
}, 300_000);

test('its README works as written', async () => {
  await using terminals = await Terminals.in(EXAMPLE);
  const commands = commandsOf(readFileSync(join(EXAMPLE, 'README.md'), 'utf8'));
  for (const command of commands.slice(0, -1))
    await (await terminals.start(command)).line(/Ready to accept|has started/, WAIT_MS);
  const id = (await terminals.run(commands.at(-1))).trim();
  await expect.poll(() => terminals.output(), { timeout: WAIT_MS }).toContain(`processed ${id}`);
}, 300_000);
