/** Runs the programs of which the guides show excerpts. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { simulate } from '@ml/sim/test';
import { io } from 'socket.io-client';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';

import { ManagedProcess } from '../harness/managed-process.ts';
import { FROM_SOURCE, INTEROP_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';
import { Postgres } from '../harness/postgres.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';

const env = { CLUSTER_SECRET: createHash('sha256').update('manual').digest('hex') };
const program = (name: string) => join(INTEROP_DIR, 'manual/programs', name);

const ROOMS = Array.from({ length: 20 }, (_, at) => `room-${at}`);
const SOON = { timeout: 60_000 };

function start(name: string, more: Record<string, string>) {
  const args = [...FROM_SOURCE, program(name)];
  return ManagedProcess.start({ name, command: execPath, args, env: more });
}

/** The output of a real process that has to succeed. */
async function outputOf(name: string, more: Record<string, string> = {}) {
  await using child = await start(name, more);
  expect(await child.endWithin(55_000), child.tail()).toMatchObject({ code: 0 });
  return child.lines();
}

test.for(['every.mjs', 'node-cron.mjs', 'croner.mjs', 'nest.mts'])(
  '%s backs up once',
  async (name) => {
    const sim = await simulate({ program: program(name), env, startAt: '2024-01-01T02:59:45Z' });
    await sim.advance('30s');
    expect(sim.logs().filter(({ text }) => text === 'backup')).toHaveLength(1);
  },
);

test('bree backs up once', async () => {
  expect(await outputOf('bree.mjs')).toEqual(['backup']);
});

test('PostgreSQL lets one of two replicas upload', async () => {
  await using postgres = await Postgres.create();
  const { host = '', user = '' } = postgres.pool().options;
  const output = await outputOf('postgres.mjs', { PGHOST: host, PGUSER: user });
  expect(output).toEqual([expect.stringMatching(/^upload false \d+$/)]);
});

test('two tasks of one tenant deliver each row of its outbox once', async () => {
  await using postgres = await Postgres.create();
  const pool = postgres.pool();
  await pool.query(`
    CREATE TABLE outbox AS SELECT 'acme' AS tenant, generate_series(1, 50) AS seq, 'tea' AS body;
    CREATE TABLE checkpoints AS SELECT 'acme' AS tenant, 0 AS seq;
    CREATE TABLE deliveries (LIKE outbox)`);
  await outputOf('outbox.mjs', { PGHOST: pool.options.host, PGUSER: pool.options.user });
  const rowsOf = async (table) => (await pool.query(`TABLE ${table} ORDER BY seq`)).rows;
  expect(await rowsOf('deliveries')).toEqual(await rowsOf('outbox'));
});

test('a role with only the documented grants uses all three stores', async () => {
  await using postgres = await Postgres.create();
  const admin = postgres.pool();
  const ddl = readFileSync(join(INTEROP_DIR, '../docs/reference/postgres.sql'), 'utf8');
  await admin.query(`CREATE ROLE shop LOGIN; ${ddl}`);
  const database = { PGHOST: admin.options.host ?? '', PGUSER: 'shop', PGDATABASE: 'postgres' };
  expect(await outputOf('postgres-store.mjs', database)).toEqual(['report', 'token 1']);
});

test('a map outlives its process in SQLite', async () => {
  const folder = scratchFolder();
  const run = () => runCommand([process.execPath, program('starts.mjs')], folder);
  expect([await run(), await run()]).toEqual(['1\n', '2\n']);
});

test('the service shares a map and a session, and shuts down', async () => {
  const secrets = { ...env, SESSION_SECRET: 'cookies' };
  const sim = await simulate({ program: program('service.mjs'), env: secrets });
  expect(await (await sim.fetch('/ready')).json()).toMatchObject({ ready: true });
  await sim.replica('node-0').call('logIn', 'abc');
  const first = await sim.fetch('/', { replica: 'node-0' });
  await sim.stop('node-0');
  expect(sim.record().lives[0]?.end).toBe('exit 0');

  const headers = { cookie: first.headers.get('set-cookie')?.split(';')[0] ?? '' };
  expect(await (await sim.fetch('/', { headers })).json()).toBe(2);
  expect(await sim.replica('node-2').call('userOf', 'abc')).toBe('ann');
});

test('the router brings a room to one replica', async () => {
  const sim = await simulate({ program: program('router.mts'), env });
  await sim.until(() => sim.replicas.every(({ members }) => members?.length === 3));
  // Until gossip has spread their ports.
  await sim.advance('2s');
  const answers = new Set<string>();
  for (const { name } of sim.replicas) {
    const response = await sim.fetch('/rooms/lobby', { replica: name });
    answers.add(await response.text());
  }
  expect(sim.replicas.filter(({ memberId = '' }) => answers.has(memberId))).toHaveLength(1);
  expect(answers.size).toBe(1);
});

test('workers that share a port bring each room to one of them, on their own ports', async () => {
  const PORT = `${await freePort()}`;
  const seeds = [await freePort(), await freePort(), await freePort()];
  const JOIN = seeds.map((port) => `127.0.0.1:${port}`).join();
  await using primary = await start('router-workers.mjs', { JOIN, PORT });
  const linesWith = (text: string) => primary.lines().filter((line) => line.includes(text));
  await expect.poll(() => linesWith('serves'), SOON).toHaveLength(3);
  async function enter(room: string) {
    const socket = new WebSocket(`ws://127.0.0.1:${PORT}/${room}`);
    const [worker] = await once(socket, 'message').finally(() => socket.terminate());
    return String(worker);
  }
  async function look() {
    const rooms = await Promise.all(ROOMS.map((room) => Promise.all(seeds.map(() => enter(room)))));
    const split = rooms.filter((workers) => new Set(workers).size > 1).length;
    return { split, hasSeveralOwners: new Set(rooms.flat()).size > 1 };
  }
  await expect.poll(look, SOON).toEqual({ split: 0, hasSeveralOwners: true });
  await primary.stop();
  expect(linesWith('a worker has ended with 0')).toHaveLength(3);
  expect(linesWith('the same HTTP address')).toEqual([]);
}, 180_000);

test('Socket.IO clients of a room meet behind the router, and follow its key', async () => {
  const [seed, ports] = [await freePort(), [await freePort(), await freePort()]];
  const replica = async (at: number) => {
    const CLUSTER_PORT = `${at === 0 ? seed : 0}`;
    const more = { JOIN: `127.0.0.1:${seed}`, PORT: `${ports[at]}`, CLUSTER_PORT };
    const child = await start('router-socket-io.mjs', more);
    onTestFinished(() => child.kill());
    await child.line(/^serves/);
    return child;
  };
  const connect = (port: number, room: string, transports: string[]) => {
    const client = io(`http://127.0.0.1:${port}`, { query: { room }, transports, forceNew: true });
    onTestFinished(() => void client.close());
    return client;
  };
  const homesOf = (clients) =>
    Promise.all(clients.map((client) => client.timeout(5000).emitWithAck('where')));

  await replica(0);
  const early = ROOMS.flatMap((room) => [
    connect(ports[0], room, ['polling', 'websocket']),
    connect(ports[0], room, ['polling']),
  ]);
  await expect.poll(async () => new Set(await homesOf(early)).size, SOON).toBe(1);
  const second = await replica(1);
  const late = ROOMS.map((room) => connect(ports[1], room, ['websocket']));
  async function look() {
    const [old, fresh] = await Promise.all([homesOf(early), homesOf(late)]);
    const split = old.filter((home, at) => home !== fresh[at >> 1]).length;
    return { split, homes: new Set(old).size };
  }
  await expect.poll(look, SOON).toEqual({ split: 0, homes: 2 });
  expect((await second.stop()).code).toBe(0);
  expect(second.lines().join()).not.toContain('draining');
  await expect.poll(async () => new Set(await homesOf(early)).size, SOON).toBe(1);
}, 240_000);

test("the router's program compiles in strict TypeScript", async () => {
  const flags = '--ignoreConfig --strict --noEmit --skipLibCheck --module nodenext --types node';
  const tsc = ['npx', 'tsc', ...flags.split(' '), program('router.mts')];
  await expect(runCommand(tsc, INTEROP_DIR)).resolves.toBe('');
});

test('Socket.IO brings what a client says to a client of another replica', async () => {
  const sim = await simulate({ program: program('socket-io.mjs'), env });
  await sim.until(() => sim.replicas.every(({ members }) => members?.length === 3));
  // Clients of Engine.IO's polling transport.
  async function connect(replica: string) {
    const path = '/socket.io/?EIO=4&transport=polling';
    const { sid } = JSON.parse((await (await sim.fetch(path, { replica })).text()).slice(1));
    const read = async () => (await sim.fetch(`${path}&sid=${sid}`, { replica })).text();
    const write = (body: string) =>
      sim.fetch(`${path}&sid=${sid}`, { replica, method: 'POST', body });
    await write('40');
    await read();
    return { read, write };
  }
  const [ann, bob] = [await connect('node-0'), await connect('node-1')];
  await ann.write('42["say","hello"]');
  expect(await bob.read()).toBe('42["said","hello"]');
});
