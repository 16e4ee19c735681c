import { once } from 'node:events';
import { joinCluster } from '@ml/cluster';
import Bree from 'bree';

// Fixed, so that the two replicas cannot be on either side of a minute's end.
const now = new Date();
const thisMinute = () => now;

async function replica(join) {
  const cluster = await joinCluster({ host: '127.0.0.1', port: 0, join, log: false });
  const jobs = cluster.once({ voters: 2 });

  class ClusterBree extends Bree {
    async run(name) {
      const run = async () => {
        await super.run(name);
        // Hold the run until the worker thread has ended.
        while (this.workers.has(name)) await once(this, 'worker deleted');
      };
      await jobs.run(name, thisMinute(), run).catch(console.error);
    }
  }

  // Bree runs the source of this function in a worker thread.
  const path = () => {
    console.log('backup');
  };
  const bree = new ClusterBree({ root: false, logger: false, jobs: [{ name: 'backup', path }] });
  return { cluster, bree };
}

const first = await replica([]);
const replicas = [first, await replica(first.cluster.address)];
await Promise.all(replicas.map(({ bree }) => bree.run('backup')));
for (const { cluster } of replicas) await cluster.shutdown();
