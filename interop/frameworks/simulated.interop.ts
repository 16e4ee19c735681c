import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join, relative } from 'node:path';
import { chdir, cwd, execPath } from 'node:process';
import { firstDifference, simulate } from '@ml/sim/test';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { eventually } from '../harness/eventually.ts';
import { type Entry, PROGRAMS } from '../harness/framework-programs.ts';
import { FRAMEWORKS_DIR, installFrameworks } from '../harness/frameworks.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';
import { Postgres } from '../harness/postgres.ts';
import { runCommand } from '../harness/run-command.ts';

const HEADERS = ['content-type', 'content-encoding', 'content-disposition', 'location'];

beforeAll(installFrameworks);

test('the manual lists exactly these programs', () => {
  const page = readFileSync(join(REPOSITORY_DIR, 'docs/reference/sim-programs.md'), 'utf8');
  const listed = [...page.matchAll(/simulated\/programs\/([\w-]+)\)/g)].map(([, name]) => name);
  expect(listed).toEqual(Object.keys(PROGRAMS));
});

test.each(Object.entries(PROGRAMS))(
  '%s answers as on Node, and the same twice',
  async (name, entry) => {
    const folder = await built(copyOf(name), entry);
    const files = readdirSync(folder, { recursive: true });
    const first = await simulated(folder, entry);
    const second = await simulated(folder, entry);
    expect(readdirSync(folder, { recursive: true })).toEqual(files);
    expect(first.answers.map(({ status }) => status)).toEqual(
      entry.statuses ?? entry.calls.map(() => 200),
    );
    // Some programs let transactions overlap. The comparison with a real server decides those.
    expect(first.sim.record().refusals?.filter(({ undecided }) => !undecided)).toEqual([]);
    expect(firstDifference(first.sim, second.sim)).toBeUndefined();
    expect(first.answers).toEqual(await real(folder, entry));
  },
  600_000,
);

/** Real processes write files, so each test has a copy, below the project's `node_modules`. */
function copyOf(name: string): string {
  mkdirSync(join(FRAMEWORKS_DIR, 'scratch'), { recursive: true });
  const parent = mkdtempSync(join(FRAMEWORKS_DIR, 'scratch/run-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  for (const each of [name, 'upstream.mjs', 'shop.mjs']) {
    cpSync(join(FRAMEWORKS_DIR, 'programs', each), join(parent, each), { recursive: true });
  }
  return join(parent, name);
}

/** Returns the folder of the result: Next.js repeats the path of a project inside its standalone output. */
async function built(folder: string, { build }: Entry): Promise<string> {
  if (build === undefined) return folder;
  await runCommand(['env', 'NEXT_TELEMETRY_DISABLED=1', ...installed(build)], folder);
  return join(folder, '.next/standalone', relative(FRAMEWORKS_DIR, folder));
}

function installed([file = '', ...args]: readonly string[]): string[] {
  return [execPath, join(FRAMEWORKS_DIR, 'node_modules', file), ...args];
}

async function simulated(folder: string, entry: Entry) {
  const { main = 'app.mjs', replicas = 1, postgres } = entry;
  // By its name, as a user would write it.
  const migrate = postgres?.migrate?.join(' ').replace(/\/\S+/, '');
  const before = cwd();
  chdir(folder);
  try {
    const sim = await simulate({
      program: main,
      replicas,
      tracePayloads: true,
      env: ({ index }) => envOf(entry, index, 3000, ['10.0.0.1:6000', '10.0.0.2:6000']),
      postgres: postgres !== undefined && { schema: postgres.schema, migrate },
    });
    const answers = await answersOf(entry, (path, init) =>
      sim.fetch(path, { replica: 'node-0', ...init }),
    );
    await sim.advance('10s');
    return { sim, answers };
  } finally {
    chdir(before);
  }
}

async function real(folder: string, entry: Entry) {
  const { main = 'app.mjs', replicas = 1 } = entry;
  if (main.endsWith('.ts')) await runCommand(installed(['typescript/bin/tsc']), folder);
  const database = entry.postgres && (await databaseFor(folder, entry.postgres));
  const ports = [await freePort(), await freePort()];
  const peers = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  for (const [index, port] of ports.slice(0, replicas).entries()) {
    const child = await ManagedProcess.start({
      name: `${folder} ${index}`,
      command: execPath,
      args: [main.replace(/^src(.*)\.ts$/, 'dist$1.js')],
      cwd: folder,
      env: { ...database, ...envOf(entry, index, port, peers) },
    });
    onTestFinished(async () => void (await child.kill()));
    const listens = async (): Promise<void> => {
      const socket = connect(port, '127.0.0.1');
      await once(socket, 'connect');
      socket.destroy();
    };
    await eventually(listens, { what: `port ${port} of ${main}`, withinMs: 90_000 });
  }
  return await answersOf(entry, (path, init) =>
    fetch(`http://127.0.0.1:${ports[0]}${path}`, { redirect: 'manual', ...init }),
  );
}

/** The real program gets a real PostgreSQL, behind a TCP port. */
async function databaseFor(folder: string, { schema, migrate }: Entry['postgres']) {
  const postgres = await Postgres.create();
  onTestFinished(() => postgres[Symbol.asyncDispose]());
  const pool = postgres.pool();
  const port = createServer((near) => {
    const far = connect(join(pool.options.host, '.s.PGSQL.5432'));
    for (const socket of [near, far]) socket.on('error', () => {});
    near.pipe(far).pipe(near);
  });
  await once(port.listen(0, '127.0.0.1').unref(), 'listening');
  const url = `postgres://postgres@127.0.0.1:${port.address().port}/postgres`;
  if (schema !== undefined) await pool.query(readFileSync(join(folder, schema), 'utf8'));
  if (migrate !== undefined)
    await runCommand(['env', `DATABASE_URL=${url}`, ...installed(migrate)], folder);
  return { DATABASE_URL: url };
}

function envOf({ env }: Entry, index: number, port: number, peers: readonly string[]) {
  const PEERS = peers.map((peer, at) => `${peer}/n${at}`).join();
  return { NODE_ENV: 'production', PORT: `${port}`, NODE_ID: `n${index}`, PEERS, ...env };
}

/** Makes the calls in turn, and sends cookies back as a browser does. */
async function answersOf(
  { calls }: Entry,
  send: (path: string, init: RequestInit) => Promise<Response>,
) {
  const answers = [];
  let cookie = '';
  for (const call of calls) {
    const { path, init } =
      typeof call === 'string' ? { path: call, init: (): RequestInit => ({}) } : call;
    const given = init();
    const response = await send(path, { ...given, headers: { cookie, ...given.headers } });
    const cookies = response.headers.getSetCookie();
    cookie = cookies.map((each) => each.split(';')[0]).join('; ') || cookie;
    answers.push({
      status: response.status,
      headers: HEADERS.map((name) => response.headers.get(name)),
      cookies: cookies.map((each) => each.split('=')[0]),
      body: await response.text(),
    });
  }
  return answers;
}
