import { joinCluster } from '@ml/cluster';

const secret = process.env.CLUSTER_SECRET;
const cluster = await joinCluster({ label: 'shop', join: 'dns+shop:7946', secret });
const jobs = cluster.once();

jobs.every('backup', 3_600_000, () => console.log('backup'));
