// A replica that takes commands over HTTP. Its argument has the options of joinCluster(); a store can be the options of a pool.
import { once } from 'node:events';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';

// The tests of a full heap count on the size of this program. So pg is loaded only for PostgreSQL, and node:http is not
// imported: that would also load an HTTP client.
const { createServer } = process.getBuiltinModule('node:http');
const options = JSON.parse(process.argv[2]);
if (options.persist?.store.database) {
  const { default: pg } = await import('pg');
  options.persist.store = postgresStore(new pg.Pool(options.persist.store));
}
const cluster = await joinCluster({ label: 'shop', host: '127.0.0.1', port: 0, ...options });
const wait = { waitForReplicas: true };

const commands = {
  ready: (timeoutMs) => cluster.ready({ timeoutMs }),
  status: () => cluster.status(),
  set: (key, map = 'sessions') => cluster.map(map).set(key, 1, wait),
  delete: (key, map = 'sessions') => cluster.map(map).delete(key, wait),
  keys: async (map = 'sessions') =>
    [...(await cluster.map(map).entries()).keys()].sort((a, b) => a.localeCompare(b)),
  size: (map) => cluster.map(map).size(),
  async fill(map, count, length, filler) {
    for (let at = 0; at < count; at += 1)
      await cluster.map(map).set(`${at}`, `${at}`.padEnd(length, filler));
  },
  async logInUntilFull() {
    const sessions = cluster.map('express-session');
    const session = { cookie: { path: '/', expires: new Date() }, user: 'x'.repeat(45) };
    for (let count = 0; ; count += 1) {
      const options = { ttlMs: 30 * 86_400_000, waitForReplicas: count % 200 === 0 };
      try {
        await sessions.set(count.toString(2).padStart(32, '0'), session, options);
      } catch (error) {
        if (error.name === 'MapLimitError') return count;
        throw error;
      }
    }
  },
  async countSessions() {
    const { sessionStore } = await import('@ml/cluster/express-session');
    const store = sessionStore(cluster);
    return await promisify(store.length).call(store);
  },
  shutdown: () => cluster.shutdown(),
};

const server = createServer(async (request, response) => {
  const [name, ...args] = await json(request);
  try {
    response.end(JSON.stringify({ result: await commands[name](...args) }));
  } catch (error) {
    response.end(JSON.stringify({ error: `${error.name}: ${error.message}` }));
  }
});
await once(server.listen(0, '127.0.0.1'), 'listening');
console.log(JSON.stringify({ address: cluster.address, port: server.address().port }));
