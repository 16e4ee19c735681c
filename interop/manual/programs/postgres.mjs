import { joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import pg from 'pg';

const due = new Date();
const upload = async ({ signal, token }) => console.log(`upload ${signal.aborted} ${token}`);

// The replicas do not know each other, so only the database keeps the run from starting twice.
async function replica() {
  const cluster = await joinCluster({ label: 'shop', host: '127.0.0.1', port: 0, log: false });
  const jobs = cluster.once({ store: postgresStore(new pg.Pool()) });
  await jobs.run('backup', due, async ({ signal, token }) => {
    await upload({ signal, token });
  });
  await cluster.shutdown();
}

await replica();
await replica();
process.exit();
