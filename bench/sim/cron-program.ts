// The node-cron example: one replica runs a job every second.
import { joinCluster } from '@ml/cluster';
import cron from 'node-cron';

const cluster = await joinCluster({
  label: 'shop',
  join: 'dns+shop.internal:7946',
  secret: 'plaintext',
});
cron.setRunCoordinator(cluster.once());
cron.schedule('* * * * * *', () => console.log('backup'), { name: 'backup', distributed: true });
