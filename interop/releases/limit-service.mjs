// A replica with a rate limit: limit-service.mjs <limit> [seed ...]. Prints its addresses, and answers with the count of the path.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { rateLimitStore } from '@ml/cluster/rate-limit';

const [limit, ...join] = process.argv.slice(2);
// On a busy machine the fast detector can take a live member for dead, and that is a partition.
const gossip = { suspicionMult: 40 };
const cluster = await joinCluster({ join, gossip, host: '127.0.0.1', port: 0 });
// A release without the option warns of it.
const store = rateLimitStore(cluster, { escrow: true });
await store.init({ windowMs: 3_600_000, limit: Number(limit) });
await cluster.ready();
const server = createServer(async (request, response) => {
  response.end(String((await store.increment(request.url)).totalHits));
});
await once(server.listen(0, '127.0.0.1'), 'listening');
console.log(JSON.stringify({ address: cluster.address, port: server.address().port }));
await once(process, 'SIGTERM');
server.close().closeAllConnections();
await cluster.shutdown();
