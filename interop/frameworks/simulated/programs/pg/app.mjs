// Each route uses two connections, which the simulator has to keep apart in its one session.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import express from 'express';
import pg from 'pg';

const app = express();

/** `steps` gets two functions that run SQL, and note its first row or its error. */
function route(path, steps) {
  app.get(path, async (_request, response) => {
    const connectionString = process.env.DATABASE_URL;
    const seen = [];
    const [a, b] = [{}, { options: '-c search_path=other', application_name: 'b' }].map((config) => {
      const client = new pg.Client({ connectionString, ...config });
      const run = (query) =>
        client.query(query).then(
          (result) => seen.push([result].flat().at(-1).rows[0] ?? 'ok'),
          (error) => seen.push(error.code),
        );
      return Object.assign(run, { client });
    });
    await Promise.all([a.client.connect(), b.client.connect()]);
    await steps(a, b, seen);
    await Promise.all([a.client.end(), b.client.end()]);
    response.json(seen);
  });
}

route('/prepared', async (a, b) => {
  const named = (word) => ({ name: 'q', text: `SELECT $1::text || '${word}' AS x`, values: ['1'] });
  for (const _ of [1, 2]) await a(named('a')).then(() => b(named('b')));
  await a(`PREPARE p AS SELECT 'a;' AS x`);
  await b('EXECUTE p');
  await b(`prepare "p" (int) AS SELECT $1 AS x; execute P(7)`);
  await b('DISCARD ALL');
  await b(named('b'));
  await a(named('a'));
  await a('EXECUTE p');
  await a('DEALLOCATE p');
  await a('EXECUTE p');
});

route('/settings', async (a, b) => {
  const show = `SELECT current_user::text, '2030-01-01Z'::timestamptz::text AS at,
    current_setting('application_name') AS name, current_setting('search_path') = 'other' AS is_other,
    coalesce(current_setting('app.tenant', true), '') AS tenant, coalesce(current_setting('app.user', true), '') AS who`;
  await a(`CREATE ROLE clerk; SET TIME ZONE 'Asia/Tokyo'; SET app.tenant = 'north'`);
  await a({ text: 'SELECT set_config($1, $2, false)', values: ['app.user', "o'hara"] });
  await a('SET ROLE clerk');
  await b(`SET TIME ZONE 'UTC'; BEGIN; SET app.tenant = 'south'; ROLLBACK`);
  for (const _ of [1, 2]) await a(show).then(() => b(show));
  await b(`SET search_path = public; RESET search_path`);
  await a('RESET ROLE; RESET app.tenant');
  await b(show).then(() => a(show));
  await a(`CREATE FUNCTION enter() RETURNS int LANGUAGE plpgsql AS $$ BEGIN SET app.tenant = 'east'; RETURN 1; END $$`);
  await a('SELECT enter()');
  await b(show).then(() => a(show));
});

route('/locks', async (a, b, seen) => {
  await a('SELECT pg_advisory_lock(1), pg_advisory_lock(1), pg_advisory_lock_shared(2)');
  await b(`SELECT pg_try_advisory_lock(1) AS a, pg_try_advisory_xact_lock(1) AS b, pg_try_advisory_lock(0, 1) AS c,
    pg_try_advisory_lock_shared(2) AS d, pg_try_advisory_lock(2) AS e, pg_advisory_unlock(1) AS f`);
  const waiting = b.client.query({ name: 'lock', text: 'SELECT pg_advisory_lock($1)', values: [1] });
  waiting.then(() => seen.push('got it'));
  await a('SELECT pg_advisory_unlock(1), pg_sleep(1)');
  seen.push('still waiting');
  await Promise.all([a.client.query('SELECT pg_advisory_unlock(1)'), waiting]);
  await a(`SET lock_timeout = '50ms'`);
  await a('SELECT pg_advisory_lock(1)');
  await a('RESET lock_timeout');
  await Promise.all([a('SELECT pg_advisory_lock(1)'), sleep(50).then(() => b.client.end())]);
});

route('/listen', async (a, b, seen) => {
  for (const [name, { client }] of Object.entries({ a, b })) {
    client.on('notification', ({ channel, payload }) => heard[name].push(`${channel} ${payload}`));
  }
  const heard = { a: [], b: [] };
  await a('LISTEN news; LISTEN "End"');
  await b('LISTEN NEWS');
  await b('BEGIN; LISTEN "End"; ROLLBACK');
  await b(`BEGIN; NOTIFY news, 'never'; ROLLBACK`);
  await Promise.all([once(a.client, 'notification'), b(`NOTIFY news, 'one'`)]);
  await b('UNLISTEN *');
  await b(`SELECT pg_notify('news', 'two'), pg_notify('End', '')`);
  while (heard.a.length < 3) await sleep(10);
  seen.push(heard);
});

route('/transactions', async (a, b) => {
  await a('CREATE TABLE public.t (n int UNIQUE)');
  await a('BEGIN; INSERT INTO t VALUES (1); SAVEPOINT s');
  await a('INSERT INTO t VALUES (1)');
  await a('SELECT 1');
  await a('ROLLBACK TO s');
  await a('COMMIT');
  await b('BEGIN; INSERT INTO public.t VALUES (2)');
  await b.client.end();
  await a('CREATE TEMP TABLE scratch AS SELECT count(*) FROM t');
  await a('TABLE scratch');
});

route('/timeouts', async (a, b, seen) => {
  await a(`SET statement_timeout = '100ms'`);
  await Promise.all([b('SELECT pg_sleep(1)'), a('SELECT pg_sleep(5)')]);
  const pids = [a, b].map(({ client }) => client.query('SELECT pg_backend_pid() AS pid'));
  seen.push((await Promise.all(pids)).map(({ rows }, at) => rows[0].pid === [a, b][at].client.processID));
});

app.listen(process.env.PORT);
