import { joinCluster } from '@ml/cluster';
import cron from 'node-cron';

const cluster = await joinCluster({
  secret: 'plaintext',
  join: 'dns+app.internal:7946',
  log: false,
});
cron.setRunCoordinator(cluster.once());
cron.schedule('*/10 * * * * *', ({ date }) => console.log(`backup of ${date.getTime()}`), {
  name: 'backup',
  distributed: true,
});
