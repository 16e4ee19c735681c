// A replica for the rolling upgrade of jobs: cron-service.mjs [seed ...]. Prints its address, then a line for each run.
import { joinCluster } from '@ml/cluster';
import cron from 'node-cron';

const cluster = await joinCluster({ join: process.argv.slice(2), host: '127.0.0.1', port: 0 });
console.log(JSON.stringify(cluster.address));
const print = (job, due) => console.log(`run ${job} ${Number(due)} ${Date.now()}`);
const once = cluster.once({ rerun: print, atMostOnce: ['strict'] });
cron.setLogger({ info() {}, warn() {}, error() {}, debug() {} });
cron.setRunCoordinator(once);
for (const name of ['plain', 'strict']) {
  cron.schedule('* * * * * *', ({ date }) => print(name, date), { name, distributed: true });
}

process.once('SIGTERM', async () => {
  await once.drain();
  await cluster.leave();
  process.exit();
});
