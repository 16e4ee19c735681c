// A replica that calls the cache handler as Next.js does: next-cache.mjs [seed]. Prints its address.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { CacheHandler, shareCache } from '@ml/cluster/next';

// On a busy machine the fast detector can take a live member for dead, and that is a partition.
const gossip = { suspicionMult: 40 };
const join = process.argv.slice(2);
const cluster = await joinCluster({ join, gossip, host: '127.0.0.1', port: 0 });
shareCache(cluster, { buildId: 'one' });
await cluster.ready();

const server = createServer(async ({ method, url }, response) => {
  const handler = new CacheHandler();
  const page = { html: `page ${url}`, headers: { 'x-next-cache-tags': url } };
  if (method === 'PUT') await handler.set(url, page, {});
  if (method === 'DELETE') await handler.revalidateTag(url);
  response.end((await handler.get(url, {}))?.value.html ?? 'miss');
});
await once(server.listen(0, '127.0.0.1'), 'listening');
console.log(JSON.stringify({ address: cluster.address, port: server.address().port }));
