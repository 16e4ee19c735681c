import { joinCluster } from '@ml/cluster';
import cron from 'node-cron';
import { backUp } from './back-up.ts';

const { PORT = '7946', JOIN = '', SCHEDULE = '0 3 * * *', CLUSTER_SECRET } = process.env;

const cluster = await joinCluster({
  label: 'once-a-night',
  host: '127.0.0.1',
  port: Number(PORT),
  join: JOIN.split(' ').filter(Boolean),
  secret: CLUSTER_SECRET,
  log: console,
});
console.log(`listens at ${cluster.address}`);

const jobs = cluster.once();
cron.setRunCoordinator(jobs);
cron.schedule(SCHEDULE, backUp, { name: 'backup', distributed: true });

for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    // A backup that is running gets time to finish.
    await cluster.shutdown();
    process.exit();
  });
}
