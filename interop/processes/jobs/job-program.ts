// A process with five jobs that are due each second, as a member of a cluster. Its arguments: its name, its IP, and the
// addresses of members to join. Prints its address, and then a line for each run that begins or ends. With the IP of a
// Redis in the environment variable REDIS, five more jobs take a lock there. With a URL in POSTGRES, that database is
// the store.
import { setTimeout as sleep } from 'node:timers/promises';
import { type JobContext, joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import cron, { type RunCoordinator, type TaskContext } from 'node-cron';
import pg from 'pg';
import { redisLock } from './redis-lock.ts';
import { JOBS, type RunLine, STORE_LEASE_MS } from './run-line.ts';

const WORK_MS = 300;
const secret = '8d1f5b7c20e94a63b7d05c1e9f3a6248';

const [name = '', host = '', ...join] = process.argv.slice(2);
const cluster = await joinCluster({ name, host, join, label: 'jobs', secret });
console.log(JSON.stringify({ address: cluster.address }));

async function work(job: string, due: Date, context?: JobContext): Promise<void> {
  const print = (type: RunLine['type']): void => {
    const line: RunLine = { type, job, due: due.getTime(), at: Date.now(), token: context?.token };
    console.log(JSON.stringify(line));
  };
  print('start');
  await sleep(WORK_MS);
  print('end');
}

function schedule(name: string, runCoordinator: RunCoordinator): void {
  const run = ({ date }: TaskContext): Promise<void> => work(name, date);
  const options = { name, runCoordinator, distributed: true, suppressMissedWarning: true };
  cron.schedule('* * * * * *', run, options);
}

const { REDIS, POSTGRES } = process.env;
const store = POSTGRES && postgresStore(new pg.Pool({ connectionString: POSTGRES }));
const once = cluster.once({ rerun: work, ...(store && { store, leaseMs: STORE_LEASE_MS }) });
for (const job of JOBS) {
  // Only a job of `once.run` gets its token on the first attempt.
  const run = ({ date }: TaskContext): Promise<boolean> =>
    once.run(job, date, (context) => work(job, date, context));
  if (store) cron.schedule('* * * * * *', run, { suppressMissedWarning: true });
  else schedule(job, once);
}
if (REDIS !== undefined) {
  const lock = redisLock(REDIS);
  for (const job of JOBS) schedule(`redis-${job}`, lock);
}

process.once('SIGTERM', async () => {
  await cluster.shutdown();
  process.exit();
});
