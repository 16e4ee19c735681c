// The files in stored-maps/ were written with version 1 of the schema. Never write them again: add files for a new version.
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import { expect, test } from 'vitest';
import { entryPointsOf } from '../../tools/packaging/workspace.ts';
import { OPERATED, readyReplica, replace } from '../databases/persistence/operated.ts';
import { INTEROP_DIR } from '../harness/paths.ts';
import { Postgres } from '../harness/postgres.ts';
import { builtRelease, programOnRelease } from '../harness/releases.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { nodeBinary } from '../harness/sqlite.ts';

const SECRET = 'the secret of the stored test files 0123456789';
const stored = (name: string) => join(INTEROP_DIR, 'releases/stored-maps', name);

async function expectSessions(options: object) {
  const program = join(INTEROP_DIR, 'databases/persistence/replica.mjs');
  const argument = JSON.stringify({ ...options, port: 0, secret: SECRET, read: true });
  const output = await runCommand([await nodeBinary(24), program, argument], INTEROP_DIR);
  expect(Object.fromEntries(JSON.parse(output).entries)).toEqual({
    plain: { user: 'ann' },
    'with a TTL': 1,
    '😀\n': 'é',
  });
}

test('a SQLite file of schema 1 opens whole', async () => {
  const persist = join(scratchFolder(), 'cluster.db');
  copyFileSync(stored('1.db'), persist);
  await expectSessions({ persist });
});

test('a PostgreSQL dump of schema 1 opens whole', async () => {
  await using postgres = await Postgres.create();
  const pool = postgres.pool();
  await pool.query(readFileSync(stored('1.sql'), 'utf8'));
  await expectSessions({ postgres: { host: pool.options.host, user: 'postgres' } });
});

test('persistence that is turned on beside a member of 5e3f288d stores what that holds', async () => {
  await using postgres = await Postgres.create();
  const files = entryPointsOf(await builtRelease('5e3f288d'), 'default');
  const released = await import(pathToFileURL(files.get('@ml/cluster') ?? '').href);
  const options = { host: '127.0.0.1', port: 0, secret: SECRET, log: false } as const;
  const persist = postgresStore(postgres.pool());
  const old = await released.joinCluster(options);
  await old.map('m').set('before', 1);
  const next = await joinCluster({ ...options, persist, join: old.address });
  await next.ready();
  await old.map('m').set('beside', 2, { waitForReplicas: true });
  await old.shutdown();
  await next.shutdown();
  await using cold = await joinCluster({ ...options, persist });
  expect(Object.fromEntries(await cold.map('m').entries())).toEqual({ before: 1, beside: 2 });
});

test('maps that take two thirds of the heap under 5e3f288d survive a rolling upgrade', async () => {
  const flags = ['--max-old-space-size=128'];
  const program = await programOnRelease('5e3f288d', OPERATED);
  const old = await readyReplica({}, [], { program, flags });
  await old.call('fill', 'pages', 8000, 10_000, 'Grüße aus Köln. ');
  const next = await replace(old, {}, { flags });
  await next.call('set', 'ann');
  expect(await next.call('size', 'pages')).toBe(8000);
});
