// One replica runs a job every five seconds.
import { joinCluster } from '@ml/cluster';
import cron from 'node-cron';

const cluster = await joinCluster({
  secret: 'plaintext',
  label: 'shop',
  join: 'dns+shop.internal:7946',
});
const once = cluster.once();
cron.setRunCoordinator(once);
cron.schedule('*/5 * * * * *', ({ date }) => console.log(`ran ${date.getTime()}`), {
  name: 'report',
  distributed: true,
});

process.once('SIGTERM', async () => {
  await once.drain();
  await cluster.leave();
  process.exit();
});
