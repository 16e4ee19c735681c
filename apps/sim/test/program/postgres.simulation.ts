import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { programFiles } from './program.ts';

/** Each replica has one connection. `run` returns the first row, or the error's code and message. */
async function start(files: Record<string, string> = {}, migrate?: string) {
  const program = programFiles({
    'app.mjs': `import pg from 'pg';
      const pool = new pg.Pool({ max: 1, idleTimeoutMillis: 0 }).on('error', () => {});
      let client;
      export async function run(sql) {
        try {
          client ??= (await pool.connect()).on('error', () => { client?.release(true); client = undefined; });
          return [await client.query(sql)].flat().at(-1).rows[0];
        } catch ({ code, message }) {
          return code + ' ' + message;
        }
      }
      export const cancel = () => new pg.Client().cancel(client, client._getActiveQuery());
      setInterval(() => {}, 1e6);`,
    'sql/2_table.sql': '\\restrict abc\nCREATE TABLE t (n serial);\n-- migrate:down\nDROP TABLE t;',
    'sql/10_row.sql': `INSERT INTO t DEFAULT VALUES; SELECT set_config('search_path', '', false);`,
    'sql/10_row.down.sql': 'DELETE FROM t',
    ...files,
  });
  const folder = dirname(program);
  const postgres = {
    schema: join(folder, 'sql'),
    migrate: migrate && `node ${join(folder, migrate)}`,
  };
  const sim = await simulate({ program, replicas: 2, postgres });
  const [a, b] = sim.replicas.map((replica) => (sql: string) => replica.call('run', sql));
  return { sim, a, b };
}

const COUNT = 'SELECT count(*)::int FROM t';

test('its clock and its random numbers are those of the simulation', async () => {
  const sql = `CREATE EXTENSION pgcrypto; SELECT now()::date::text, clock_timestamp(), random(), gen_random_uuid(), gen_salt('bf')`;
  const first = await (await start()).a(sql);
  expect(first).toMatchObject({ now: '2024-01-01' });
  expect(await (await start()).a(sql)).toEqual(first);
});

test('it can be slow, down and cut off, and a broken connection rolls back', async () => {
  const { sim, a, b } = await start();
  const timed = async (work: Promise<unknown>, startMs = sim.now) => [
    await work,
    Math.round((sim.now - startMs) / 1000),
  ];
  await a('BEGIN; INSERT INTO t DEFAULT VALUES');
  let fault = sim.breakFake('postgres', 'down', { replicas: 'node-0' });
  await sim.advance('1s');
  expect([await a(COUNT), await b(COUNT)]).toEqual([
    expect.stringMatching(/^ECONNREFUSED/),
    { count: 1 },
  ]);
  fault.heal();
  fault = sim.breakFake('postgres', 'slow', { delay: '3s' });
  expect(await timed(b(COUNT))).toEqual([{ count: 1 }, 3]);
  fault.heal();
  fault = sim.breakFake('postgres', 'partition');
  void sim.advance('7s').then(() => fault.heal());
  expect(await timed(b(COUNT))).toEqual([{ count: 1 }, 7]);
  expect(sim.record().refusals).toEqual([]);
});

test('a transaction that a fault holds up does not hold up the others', async () => {
  const { sim, a, b } = await start();
  await a('BEGIN; INSERT INTO t DEFAULT VALUES');
  const [count] = await Promise.all([b(COUNT), sim.pause('node-0', '5s')]);
  expect([count, await a('COMMIT'), await a(COUNT)]).toEqual([
    { count: 1 },
    expect.stringMatching(/^40001/),
    { count: 1 },
  ]);
  await a('SELECT pg_advisory_lock(1)');
  sim.kill('node-0');
  expect(await b('SELECT pg_advisory_lock(1)')).toEqual({ pg_advisory_lock: '' });
});

test('what one session cannot give is refused by name', async () => {
  const { sim, a, b } = await start();
  const refused = (what: string) =>
    expect.stringMatching(new RegExp(`^0A000 .*${what}.* is refused`));
  await a('BEGIN; SELECT 1');
  expect(await b(COUNT)).toEqual(refused('open after "BEGIN; SELECT 1"'));
  await a(`COMMIT; SELECT pg_advisory_lock(1), nextval('t_n_seq'); CREATE TEMP TABLE mine ()`);
  expect(await b('BEGIN; SELECT pg_advisory_xact_lock(1)')).toEqual(
    refused('advisory lock inside a transaction'),
  );
  await b('ROLLBACK');
  expect(await a('SELECT lastval()')).toEqual(refused('lastval'));
  expect(await a('TABLE mine')).toEqual(refused('temporary table or cursor mine'));
  expect(await a('DO $$ BEGIN LISTEN x; END $$')).toEqual(refused('LISTEN'));
  expect(await a('SELECT pg_terminate_backend(1)')).toEqual(refused('pg_terminate_backend'));
  expect(await a('SELECT pg_listening_channels()')).toEqual(refused('pg_listening_channels'));
  expect(await a('TABLE pg_prepared_statements')).toEqual(refused('pg_prepared_statements'));
  expect(await b(`SELECT pid FROM pg_locks WHERE locktype = 'advisory'`)).toEqual(
    refused('pg_locks'),
  );
  await a('BEGIN; SAVEPOINT s; LISTEN x');
  expect(await a('ROLLBACK TO s')).toEqual(refused('SAVEPOINT'));
  await a('ROLLBACK');
  await Promise.all([
    a('SELECT pg_sleep(1)'),
    sim.advance(100).then(() => sim.replica('node-0').call('cancel')),
  ]);
  expect(sim.record().refusals.at(-1)?.text).toMatch(/^cancelling a statement in pg_sleep/);
  expect(sim.record().refusals).toHaveLength(11);
  await a('CREATE FUNCTION f() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN f(); END $$');
  await expect(a('SELECT f()')).rejects.toThrow('the simulated PostgreSQL has crashed');
});

test('a schema or a migration that fails says where', async () => {
  await expect(start({ 'sql/3_bad.sql': 'SELECT 1;\n\nSELECT\n  nothing;' })).rejects.toThrow(
    '3_bad.sql:4: column "nothing" does not exist',
  );
  await expect(
    start({ 'up.js': 'console.log("no luck"); process.exitCode = 3;' }, 'up.js'),
  ).rejects.toThrow(/up.js exited with code 3\n.*no luck/);
});
