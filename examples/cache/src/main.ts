import { once } from 'node:events';
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { keyvStore } from '@ml/cluster/keyv';
import Keyv from 'keyv';
import { loadPrice } from './load-price.ts';

const { PORT = '3000', JOIN = '127.0.0.1:7946', CLUSTER_SECRET } = process.env;

const cluster = await joinCluster({
  label: 'cache',
  host: '127.0.0.1',
  join: JOIN,
  secret: CLUSTER_SECRET,
  log: console,
});
const store = keyvStore(cluster);
const prices = new Keyv({ store, namespace: 'prices', ttl: 60_000 });

const server = createServer(async (request, response) => {
  const product = request.url?.slice(1) ?? '';
  try {
    const price = await store.fill(prices, product, () => loadPrice(product));
    response.end(`${product} costs ${price}\n`);
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
});
for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    await cluster.shutdown({ server });
    process.exit();
  });
}

server.listen(Number(PORT), '127.0.0.1');
await once(server, 'listening');
const address = server.address();
const port = typeof address === 'object' ? address?.port : PORT;
console.log(`serves http://127.0.0.1:${port} as member ${cluster.address}`);
