import { joinCluster } from '@ml/cluster';
import cron from 'node-cron';

const secret = process.env.CLUSTER_SECRET;
const backUp = () => console.log('backup');

const cluster = await joinCluster({ label: 'shop', join: 'dns+shop:7946', secret });
const jobs = cluster.once();

cron.setRunCoordinator(jobs);
cron.schedule('0 3 * * *', backUp, { name: 'backup', distributed: true });
