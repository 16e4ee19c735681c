import { joinCluster } from '@ml/cluster';
import { shareRevalidations } from '@ml/cluster/next';

export async function start() {
  const { JOIN = '127.0.0.1:7946', CLUSTER_SECRET } = process.env;
  const cluster = await joinCluster({
    label: 'nextjs',
    host: '127.0.0.1',
    join: JOIN,
    secret: CLUSTER_SECRET,
  });
  // Next.js bundles the routes apart from this file, so they find the maps through a global.
  globalThis.shop = {
    cluster,
    sessions: cluster.map('sessions'),
    hits: cluster.shardedMap('hits', { evict: true }),
  };
  cluster.once().every('report', 5000, () => console.log(`report at ${new Date().toISOString()}`));
  shutDownBeforeExit(cluster);
  await shareRevalidations(cluster);
  console.log(`serves as ${cluster.self.name}`);
}

/** On a signal, Next.js finishes its requests and `after()` callbacks, and calls `process.exit`. It has no hook in between. */
function shutDownBeforeExit(cluster) {
  const exit = process.exit.bind(process);
  for (const signal of ['SIGTERM', 'SIGINT']) {
    process.prependOnceListener(signal, () => {
      process.exit = async (code) => {
        await cluster.shutdown();
        console.log('has left the cluster');
        exit(code);
      };
    });
  }
}
