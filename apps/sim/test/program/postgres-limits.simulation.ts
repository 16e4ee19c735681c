import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { mlSim } from '../ml-sim.ts';
import { program, programFiles } from './program.ts';

/** `as` opens a connection and keeps it. It returns the rows of the last statement, or the error's code. */
async function start({ strict = false, ...postgres } = {}) {
  const file = programFiles({
    'app.mjs': `import pg from 'pg';
      export async function as(user, ...statements) {
        try {
          const client = new pg.Client({ user }).on('error', () => {});
          await client.connect();
          let rows = [];
          for (const sql of statements) {
            ({ rows } = await client.query(sql));
            await new Promise((resolve) => setTimeout(resolve, 10));
          }
          return rows.flatMap(Object.values).join();
        } catch ({ code }) {
          return code;
        }
      }
      setInterval(() => {}, 1e6);`,
    'schema.sql': `CREATE TABLE t (n int); INSERT INTO t VALUES (1), (2);
      CREATE ROLE app LOGIN; GRANT SELECT ON t TO app; ALTER ROLE app SET work_mem = '7MB';
      ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY odd ON t USING (n = 1);
      CREATE ROLE staff; CREATE USER single CONNECTION LIMIT 1;`,
  });
  const schema = join(dirname(file), 'schema.sql');
  const sim = await simulate({
    program: file,
    replicas: 1,
    strict,
    postgres: { schema, ...postgres },
  });
  const as = (...args: string[]) => sim.replica('node-0').call('as', ...args);
  const undecided = () =>
    sim
      .record()
      .refusals.filter((each) => each.undecided)
      .map(({ text }) => text);
  return { sim, as, undecided };
}

const UPDATE = ['postgres', 'BEGIN', 'TABLE t', 'UPDATE t SET n = 5', 'COMMIT'];

test('transactions that overlap are named, and no others', async () => {
  const { sim, as, undecided } = await start();
  await Promise.all([as(...UPDATE), as('postgres', 'SELECT 1', 'SELECT 1')]);
  await Promise.all([as('postgres', 'TABLE t'), as('postgres', 'DELETE FROM t')]);
  await as(...UPDATE);
  expect(undecided()).toEqual([]);
  await Promise.all([as(...UPDATE), as(...UPDATE), as(...UPDATE)]);
  await Promise.all([as(...UPDATE), sim.advance(15).then(() => as('postgres', 'DELETE FROM t'))]);
  expect(undecided()).toEqual([
    expect.stringContaining('two transactions with "TABLE t; UPDATE t SET n = ?" overlap'),
    expect.stringContaining('"DELETE FROM t" and "TABLE t; UPDATE'),
  ]);
});

test('strict fails at an overlap, but not at a limit that was given', async () => {
  const { sim, as } = await start({ strict: true, maxConnections: 4 });
  expect([await as('app'), await as('app'), await as('postgres')]).toEqual(['', '53300', '']);
  await sim.restart('node-0');
  await expect(Promise.all([as(...UPDATE), as(...UPDATE)])).rejects.toThrow(/cannot tell.*overlap/);
});

test('a connection has the rights, settings and limits of its role', async () => {
  const { as, undecided } = await start();
  for (const reset of ['SELECT 1', 'RESET ROLE', 'DISCARD ALL', 'RESET SESSION AUTHORIZATION'])
    expect(await as('app', reset, 'TABLE t'), reset).toBe('1');
  expect(await as('app', 'DELETE FROM t')).toBe('42501');
  expect(await as('app', 'SET ROLE staff')).toBe('42501');
  expect(await as('app', 'SHOW work_mem')).toBe('7MB');
  expect(await as('postgres', 'TABLE t')).toBe('1,2');
  expect([await as('staff'), await as('single'), await as('single')]).toEqual([
    '28000',
    '',
    '53300',
  ]);
  expect(undecided()).toEqual([]);
  expect(await as('nobody', 'TABLE t')).toBe('1,2');
  const more = await Promise.all(Array.from({ length: 100 }, () => as('postgres')));
  expect(more.filter((code) => code === '53300')).toHaveLength(10);
  expect(undecided()).toEqual([
    expect.stringContaining('"nobody" does not exist'),
    expect.stringContaining('max_connections of 100'),
  ]);
});

test.each([
  ['refused', 700],
  ['delayed', 300],
])('a statement that the simulator has %s is not blamed on a race', async (_, ms) => {
  const file = program(`import { createServer } from 'node:http';
    import pg from 'pg';
    const pool = new pg.Pool();
    createServer(async (request, response) => {
      const client = await pool.connect();
      await client.query('BEGIN; SELECT pg_sleep(${ms / 1000})').catch(() => { response.statusCode = 500; });
      await client.query('COMMIT').catch(() => {});
      client.release();
      response.end();
    }).listen(80);`);
  const flags = ['--postgres', '--request=/', `--slow=${ms + 100}ms`, '--replay=1:', '--strict'];
  const { out } = await mlSim(['run', file, `--html=${file}.html`, ...flags]);
  expect(out.match(/Possible cause: .{24}/g)).toEqual(['Possible cause: A limit of the simulator']);
  expect(out).toContain('FAIL  the simulation can tell every outcome');
});
