// A replica with sessions: session-service.mjs [seed ...]. Prints its addresses, and serves /<read|save|logout>/<id>.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';

// On a busy machine the fast detector can take a live member for dead, and that is a partition.
const gossip = { suspicionMult: 100 };
const cluster = await joinCluster({
  join: process.argv.slice(2),
  gossip,
  host: '127.0.0.1',
  port: 0,
});
const store = sessionStore(cluster);
const [load, set, destroy] = [store.load, store.set, store.destroy].map((method) =>
  promisify(method.bind(store)),
);
await cluster.ready();
const server = createServer(async (request, response) => {
  const [, action, id] = request.url.split('/');
  const session = (await load(id)) ?? { cookie: { originalMaxAge: null }, saves: 0 };
  if (action === 'logout') await destroy(id);
  if (action === 'save') await set(id, Object.assign(session, { saves: session.saves + 1 }));
  response.end(String(session.saves));
});
await once(server.listen(0, '127.0.0.1'), 'listening');
console.log(JSON.stringify({ address: cluster.address, port: server.address().port }));
await once(process, 'SIGTERM');
server.close().closeAllConnections();
await cluster.shutdown();
