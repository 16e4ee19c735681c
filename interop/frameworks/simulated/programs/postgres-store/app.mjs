import { joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import express from 'express';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const store = postgresStore(pool);
const cluster = await joinCluster({ label: 'shop', host: '127.0.0.1', port: 0, persist: store });
await cluster.ready();
const rowsIn = async (table) => (await pool.query(`SELECT FROM ${table}`)).rowCount;

const app = express();
app.get('/job', async (_request, response) => {
  const jobs = cluster.once({ store });
  const due = new Date();
  let runs = 0;
  for (const _ of [1, 2]) await jobs.run('report', due, () => runs++);
  response.json({ runs, rows: await rowsIn('ml_runs') });
});
app.get('/lock', async (_request, response) => {
  const locks = cluster.locks({ store });
  const steps = [];
  const work = async () => {
    steps.push('in');
    await pool.query('SELECT pg_sleep(0.05)');
    steps.push('out');
  };
  await Promise.all([1, 2, 3].map(() => locks.request('till', work)));
  response.json(steps);
});
app.get('/map', async (_request, response) => {
  const carts = cluster.map('carts');
  await carts.set('ada', ['fish']);
  while ((await rowsIn('ml_maps')) === 0) await pool.query('SELECT pg_sleep(0.05)');
  response.json({ cart: await carts.get('ada'), rows: await rowsIn('ml_maps') });
});
app.listen(process.env.PORT);
