// The variables PGHOST, PGUSER and PGPASSWORD name the database.
import { joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import pg from 'pg';

const pool = new pg.Pool();
const store = postgresStore(pool);
const cluster = await joinCluster({ label: 'shop', host: '127.0.0.1', persist: store });

await cluster.map('flags').set('beta', true, { waitForReplicas: true });
await cluster.once({ store }).run('report', new Date(), () => console.log('report'));
await cluster.locks({ store }).request('order:7', ({ token }) => console.log(`token ${token}`));

await cluster.shutdown();
await pool.end();
