import { joinCluster } from '@ml/cluster';
import { Cron } from 'croner';

const secret = process.env.CLUSTER_SECRET;
const jobs = (await joinCluster({ join: 'dns+shop:7946', secret })).once();
const backUp = () => console.log('backup');

new Cron('0 3 * * *', { catch: console.error }, async (self) => {
  const [due] = self.previousRuns(1, new Date(Date.now() + 50));
  await jobs.run('backup', due, backUp);
});
