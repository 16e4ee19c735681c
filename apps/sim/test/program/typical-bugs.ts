import { dirname, join } from 'node:path';
import { mlSim } from '../ml-sim.ts';
import { programFiles } from './program.ts';

/** A bug in the routes of a service on PostgreSQL, and its repair. */
interface Bug {
  readonly requests: readonly string[];
  readonly broken: string;
  readonly repaired: string;
  /** The options of the broken one's pool. Default: with timeouts. */
  readonly pool?: string;
  /** What the report has to show. */
  readonly evidence: readonly RegExp[];
}

const TIMEOUTS = '{ query_timeout: 2000, connectionTimeoutMillis: 2000 }';
const SCHEMA = `
  CREATE TABLE carts (name text PRIMARY KEY);
  CREATE TABLE tickets (number integer PRIMARY KEY);
  CREATE SEQUENCE numbers;
  CREATE TABLE locks (name text PRIMARY KEY, since timestamptz DEFAULT now());`;

const locking = (expiry: string): string => `async 'POST /checkout'() {
  const take = "INSERT INTO locks VALUES ('till') ON CONFLICT (name) DO ${expiry}";
  for (let tries = 0; (await pool.query(take)).rowCount === 0; tries++) {
    if (tries === 50) return [503, 'the till is locked'];
    await sleep(1 + Math.random() * 20);
  }
  try {
    await pool.query("SELECT nextval('numbers')");
  } finally {
    await pool.query('DELETE FROM locks');
  }
}`;
const READ = `async 'GET /carts'() { await pool.query('SELECT count(*) FROM carts'); }`;

export const BUGS: Readonly<Record<string, Bug>> = {
  "state in one replica's memory": {
    requests: ['POST /cart', 'GET /cart'],
    broken: `'POST /cart'() { this.cart = true; }, 'GET /cart'() { if (!this.cart) return [404, 'no cart']; }`,
    repaired: `async 'POST /cart'() { await pool.query("INSERT INTO carts VALUES ('ada') ON CONFLICT DO NOTHING"); },
      async 'GET /cart'() { if ((await pool.query('TABLE carts')).rowCount === 0) return [404, 'no cart']; }`,
    evidence: [
      /response +no cart/,
      /succeeds +the same on one replica/,
      /Possible cause: State in the memory/,
    ],
  },
  'a read-modify-write race': {
    requests: ['POST /tickets'],
    broken: `async 'POST /tickets'() {
      const { rows } = await pool.query('SELECT coalesce(max(number), 0) AS last FROM tickets');
      await pool.query('INSERT INTO tickets VALUES ($1)', [rows[0].last + 1]);
    }`,
    repaired: `async 'POST /tickets'() { await pool.query("INSERT INTO tickets VALUES (nextval('numbers'))"); }`,
    evidence: [
      /log +duplicate key value/,
      /calls +postgres: SELECT coalesce\(max/,
      /succeeds +the same with one request at a time/,
      /Possible cause: A race/,
    ],
  },
  'a call without a timeout': {
    requests: ['GET /carts'],
    pool: '{}',
    broken: READ,
    repaired: READ,
    evidence: [
      /\(no answer\)/,
      /in force +PostgreSQL is unreachable/,
      /Possible cause: A call has no timeout/,
    ],
  },
  'a lock without an expiry': {
    requests: ['POST /checkout'],
    broken: locking('NOTHING'),
    repaired: locking(`UPDATE SET since = now() WHERE locks.since < now() - interval '10 s'`),
    evidence: [
      /response +the till is locked/,
      /succeeds +with no fault/,
      /a lock without an expiry/,
    ],
  },
};

/** Searches the broken or the repaired service with the command line alone. */
export function searchOf(bug: Bug, version: 'broken' | 'repaired', ...flags: string[]) {
  const file = programFiles({
    'app.mjs': `import { createServer } from 'node:http';
      import { setTimeout as sleep } from 'node:timers/promises';
      import pg from 'pg';
      const pool = new pg.Pool(${(version === 'broken' && bug.pool) || TIMEOUTS});
      pool.on('error', () => {});
      const routes = { ${bug[version]} };
      let draining = false;
      const server = createServer(async ({ method, url }, response) => {
        let [status, body] = [404, ''];
        try {
          if (method + ' ' + url in routes) [status, body] = (await routes[method + ' ' + url]()) ?? [200, ''];
        } catch (error) {
          console.error(error.message);
          status = 500;
        }
        response.writeHead(status, draining ? { connection: 'close' } : {}).end(body);
      }).listen(3000);
      process.once('SIGTERM', () => {
        draining = true;
        setTimeout(() => server.close(() => process.exit()), 1500);
      });`,
    'schema.sql': SCHEMA,
  });
  const [schema, html] = ['schema.sql', 'report.html'].map((name) => join(dirname(file), name));
  const requests = bug.requests.map((request) => `--request=${request}`);
  return mlSim(['run', file, `--schema=${schema}`, `--html=${html}`, ...requests, ...flags]);
}
