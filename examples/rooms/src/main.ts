// One replica.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { ownerRouter } from '@ml/cluster/http';
import { postgresStore } from '@ml/cluster/postgres';
import pg from 'pg';
import { folderStorage } from './folder-storage.ts';
import { Homes } from './homes.ts';
import { postgresStorage } from './postgres-storage.ts';
import { Room } from './room.ts';
import { addRoutes, roomOf } from './routes.ts';

const { HOST = '127.0.0.1', PORT = '3000', JOIN = '127.0.0.1:7946', CLUSTER_PORT } = process.env;
const { CLUSTER_SECRET, DATABASE_URL, DATA_DIR } = process.env;

const port = Number(PORT);
if (!(Number.isInteger(port) && port >= 1 && port <= 65_535)) {
  throw new RangeError(`PORT is ${JSON.stringify(PORT)}; use a number from 1 to 65535`);
}
if (!DATABASE_URL && !HOST.startsWith('127.')) {
  throw new TypeError('a HOST beyond loopback needs DATABASE_URL: machines do not share a folder');
}
if (DATABASE_URL && DATA_DIR) throw new TypeError('set DATABASE_URL or DATA_DIR, but not both');

const limits = { connectionTimeoutMillis: 10_000, query_timeout: 10_000 };
const pool = DATABASE_URL ? new pg.Pool({ connectionString: DATABASE_URL, ...limits }) : undefined;
const store = pool && postgresStore(pool);
const storage = await (pool ? postgresStorage(pool) : folderStorage(DATA_DIR || 'data'));

const cluster = await joinCluster({
  label: 'rooms',
  name: `replica-${port}`,
  host: HOST,
  join: JOIN.split(','),
  secret: CLUSTER_SECRET,
  ...(CLUSTER_PORT && { port: Number(CLUSTER_PORT) }),
});
const router = ownerRouter(cluster, { key: roomOf });
const homes = new Homes({
  cluster,
  router,
  locks: cluster.locks({ store }),
  open: (name, lock) => Room.open({ name, lock, storage, home: cluster.self.id }),
  idleMs: 30_000,
});

const stop = new AbortController();
// Longer than a load balancer keeps idle connections, or it would reuse one just as Node closes it.
const server = createServer({ keepAliveTimeout: 120_000 });
addRoutes(server, { cluster, router, homes, stopping: stop.signal });
// `disconnect`: the process that forked this one has died.
for (const event of ['SIGTERM', 'SIGINT', 'disconnect']) process.on(event, () => stop.abort());

try {
  await cluster.ready({ signal: stop.signal });
  await once(server.listen(port, HOST), 'listening');
  // From here on, this replica owns keys.
  cluster.setMeta({ ...cluster.self.meta, http: port });
  console.log(`serves http://${HOST}:${port}`);
  process.send?.('ready');
  if (!stop.signal.aborted) await once(stop.signal, 'abort');
} catch (error) {
  if (!stop.signal.aborted) throw error;
}

// The keys move now, before the last saves. The locks make the next homes wait for those.
const { http: _withdrawn, ...meta } = cluster.self.meta;
cluster.setMeta(meta);
// A member gets no event for its own change, so the rooms have to be told.
const saved = homes.close();
await cluster.shutdown({ server, drain: () => saved });
process.exit();
