import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { shareCache } from '@ml/cluster/next';
import next from 'next';

const { PORT = '3000', JOIN = '127.0.0.1:7946', CLUSTER_SECRET } = process.env;
const buildId = readFileSync(new URL('.next/BUILD_ID', import.meta.url), 'utf8');

// Before joining: this blocks the event loop, and the other replicas would suspect a silent member.
const app = next({ dir: import.meta.dirname, hostname: '127.0.0.1', port: Number(PORT) });
await app.prepare();

const cluster = await joinCluster({
  label: 'nextjs',
  host: '127.0.0.1',
  join: JOIN,
  secret: CLUSTER_SECRET,
});
shareCache(cluster, { buildId });
// Next.js bundles the routes apart from this file, so they find the maps through a global.
globalThis.shop = {
  sessions: cluster.map('sessions'),
  hits: cluster.shardedMap('hits', { evict: true }),
};
cluster.once().every('report', 5000, () => console.log(`report at ${new Date().toISOString()}`));

const handle = app.getRequestHandler();
const server = createServer((request, response) => {
  // A route cannot see the socket. Behind a proxy, keep the header that the proxy sets instead.
  request.headers['x-real-ip'] = request.socket.remoteAddress;
  void handle(request, response);
});

/** Revalidations and `after()` run when their response has ended, and still need the cluster. */
async function finishBackgroundWork() {
  if (server.listening) await once(server, 'close');
  await app.close();
}
for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    await cluster.shutdown({ server, drain: finishBackgroundWork });
    process.exit();
  });
}

await cluster.ready();
server.listen(Number(PORT), '127.0.0.1', () => console.log(`serves http://127.0.0.1:${PORT}`));
