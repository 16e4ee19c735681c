/** Runs examples/redis-streams under load. */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { commandsOf } from '../../tools/code-blocks.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';
import { RedisStreams } from '../harness/redis-streams.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { Terminals } from '../harness/terminals.ts';

const EXAMPLE = join(REPOSITORY_DIR, 'examples/redis-streams');
const WAIT_MS = 60_000;

/** A relay to Redis that delays each request. `silence()` makes its open connections drop them. `moveTo()` redirects new ones. */
async function slowLink(first, delayMs, cleanup) {
  let url = first;
  const open = new Set();
  const relay = createServer((client) => {
    const server = connect(Number(new URL(url).port), '127.0.0.1');
    open.add(client);
    client.on(
      'data',
      (bytes) => open.has(client) && setTimeout(() => server.write(bytes), delayMs),
    );
    client.on('error', () => {}).on('close', () => server.destroy());
    server.on('error', () => {}).pipe(client);
  }).listen(0, '127.0.0.1');
  await once(relay, 'listening');
  cleanup.defer(() => void relay.close());
  return {
    url: `redis://127.0.0.1:${relay.address().port}`,
    silence: () => open.clear(),
    moveTo: (next) => {
      url = next;
    },
  };
}

test.each([0, 300])(
  'with %i ms of work, each entry is recorded once through deploys and faults',
  async (workMs) => {
    await using cleanup = new AsyncDisposableStack();
    await runCommand(['npm', 'run', 'bundle'], EXAMPLE);
    const redis = await RedisStreams.start('127.0.0.1', cleanup);
    const link = await slowLink(redis.url, workMs, cleanup);
    const expectEachOnce = async (change) => {
      const { processed, added } = await redis.underLoad(change, Math.max(100, workMs));
      expect(processed).toEqual(added);
    };

    const workers = [];
    const started = [];
    const JOIN = Array.from({ length: 6 }, (_, at) => `127.0.0.1:${7946 + at}`).join();
    async function add() {
      const name = `worker-${started.length}`;
      const env = {
        NAME: name,
        JOIN,
        REDIS_URL: link.url,
        CLUSTER_SECRET: 'only-for-this-test-'.repeat(2),
      };
      const program = { command: process.execPath, args: [join(EXAMPLE, 'dist/consumer.mjs')] };
      workers.push(cleanup.use(await ManagedProcess.start({ name, env, ...program })));
      started.push(workers.at(-1));
      await workers.at(-1).line(/^processed/, WAIT_MS);
    }
    const remove = async () => expect((await workers.shift().stop(WAIT_MS)).code).toBe(0);

    const [surge, inPlace] = [
      [add, remove],
      [remove, add],
    ].map((pair) => [pair, pair, pair].flat());
    await expectEachOnce(async () => {
      for (const step of [add, add, add, ...surge, add, add, remove, remove, ...inPlace])
        await step();
    });
    expect(started.flatMap((one) => one.lines()).join('\n')).not.toContain('Redis refused');

    await expectEachOnce(async () => {
      workers[0].pause();
      await sleep(25_000);
      workers[0].resume();
      await workers[0].line(/while this process was paused/, WAIT_MS);
    });
    await expectEachOnce(async () => {
      await workers.shift().kill();
      link.silence();
    });
    await expectEachOnce(async () => {
      await Promise.all([remove(), remove()]);
      await add();
    });
  },
  300_000,
);

/** A primary with one replica. In cluster mode, they are the only shard. */
async function replicated(isCluster, cleanup) {
  const start = async () => {
    const bus = `${await freePort()}`;
    const mode = isCluster ? ['--cluster-enabled', 'yes', '--cluster-port', bus] : [];
    const flags = ['--dir', scratchFolder(), '--repl-diskless-sync-delay', '0', ...mode];
    const redis = await RedisStreams.start('127.0.0.1', cleanup, ...flags);
    return Object.assign(redis, { bus, port: new URL(redis.url).port });
  };
  const [old, next] = [await start(), await start()];
  const says = (redis, command, text) =>
    expect.poll(() => redis.send(...command), { timeout: WAIT_MS }).toContain(text);
  if (isCluster) {
    const id = await old.send('CLUSTER', 'MYID');
    await old.send('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    await next.send('CLUSTER', 'MEET', '127.0.0.1', old.port, old.bus);
    for (const one of [old, next]) await says(one, ['CLUSTER', 'INFO'], 'cluster_state:ok');
    await next.send('CLUSTER', 'REPLICATE', id);
  } else await next.send('REPLICAOF', '127.0.0.1', old.port);
  await says(next, ['INFO'], 'master_link_status:up');
  const failOver = async () => {
    await (isCluster ? next.send('CLUSTER', 'FAILOVER') : old.send('FAILOVER'));
    await says(next, ['INFO'], 'role:master');
  };
  return { old, next, failOver };
}

test.each([
  ['ordinary Redis', false, 'offset:orders:7'],
  ['cluster mode', true, 'offset:{processed:orders:7}'],
])(
  'in %s, it continues from the offset of an earlier release, and follows a planned failover',
  async (_mode, isCluster, offsetKey) => {
    await using cleanup = new AsyncDisposableStack();
    await runCommand(['npm', 'run', 'bundle'], EXAMPLE);
    const { old, next, failOver } = await replicated(isCluster, cleanup);
    const done = await old.send('XADD', 'orders:7', '*', 'item', 'tea');
    await old.send('RPUSH', 'processed:orders:7', done);
    await old.send('SET', 'offset:orders:7', done);
    const link = await slowLink(old.url, 0, cleanup);
    const env = { NAME: 'worker', REDIS_URL: link.url };
    const program = { command: process.execPath, args: [join(EXAMPLE, 'dist/consumer.mjs')] };
    const worker = cleanup.use(await ManagedProcess.start({ name: 'worker', env, ...program }));
    await old.underLoad(() => worker.line(/^processed/, WAIT_MS));

    await failOver();
    link.moveTo(next.url);
    const { processed, added } = await next.underLoad(async () => {});
    expect(processed).toEqual(added);
    expect(await next.send('GET', offsetKey)).toBe(added[7].at(-1));
    expect((await worker.stop(WAIT_MS)).code).toBe(0);
  },
  300_000,
);

test('its README works as written', async () => {
  await using terminals = await Terminals.in(EXAMPLE);
  const commands = commandsOf(readFileSync(join(EXAMPLE, 'README.md'), 'utf8'));
  for (const command of commands.slice(0, -1))
    await (await terminals.start(command)).line(/Ready to accept|has started/, WAIT_MS);
  const id = (await terminals.run(commands.at(-1))).trim();
  await expect.poll(() => terminals.output(), { timeout: WAIT_MS }).toContain(`processed ${id}`);
}, 300_000);
