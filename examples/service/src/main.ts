// First, so that the signal handlers are in place while the other modules load.
import './stopping.ts';
import { once } from 'node:events';
import { type JoinClusterOptions, joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import { socketIoAdapter } from '@ml/cluster/socket.io';
import cron from 'node-cron';
import { register } from 'prom-client';
import { Server } from 'socket.io';
import { createApp } from './app.ts';
import { stopping } from './stopping.ts';

const {
  JOIN = '',
  CLUSTER_HOST,
  CLUSTER_PORT,
  CLUSTER_ZONE,
  PORT = '3000',
  SCHEDULE = '0 3 * * *',
} = process.env;
const { CLUSTER_SECRET, SESSION_SECRET } = process.env;
if (!CLUSTER_SECRET || !SESSION_SECRET) {
  throw new TypeError('set CLUSTER_SECRET and SESSION_SECRET, each from: openssl rand -hex 32');
}

/** Sessions outlive all replicas in PostgreSQL, or on one machine in a SQLite file. */
async function store(): Promise<JoinClusterOptions['persist']> {
  const { DATABASE_URL, DATA_FILE } = process.env;
  if (!DATABASE_URL) return DATA_FILE;
  const { default: pg } = await import('pg').catch((cause: unknown) => {
    throw new TypeError('DATABASE_URL needs the package pg', { cause });
  });
  return postgresStore(new pg.Pool({ connectionString: DATABASE_URL }));
}

const cluster = await joinCluster({
  label: 'shop',
  join: JOIN.split(',').filter(Boolean),
  secret: CLUSTER_SECRET,
  zone: CLUSTER_ZONE,
  persist: await store(),
  metrics: register,
  signal: stopping,
  ...(CLUSTER_HOST && { host: CLUSTER_HOST }),
  ...(CLUSTER_PORT && { port: Number(CLUSTER_PORT) }),
}).catch((error: unknown) => {
  if (stopping.aborted) process.exit();
  throw error;
});

// The job must be idempotent: if its process dies, another one starts it again through `rerun`.
const report = (due: Date): void => console.log(`report for ${due.toISOString()}`);
cron.setRunCoordinator(cluster.once({ rerun: (_job, due) => report(due) }));
cron.schedule(SCHEDULE, ({ date }) => report(date), { name: 'report', distributed: true });

const app = createApp(cluster, SESSION_SECRET);
// With WebSockets alone, the load balancer needs no sticky sessions.
const io = new Server({
  adapter: socketIoAdapter(cluster),
  transports: ['websocket'],
  serveClient: false,
});
io.on('connection', (socket) => {
  socket.on('say', (text: unknown) => io.emit('said', String(text)));
});

try {
  await cluster.ready({ timeoutMs: 0, signal: stopping });
  // Not createServer(): an import of node:http also loads fetch, a seventh of the start's CPU time.
  const server = app.listen(Number(PORT));
  io.attach(server);
  await once(server, 'listening');
  console.log(`serving on port ${PORT} as member ${cluster.address}`);
  process.send?.('ready');
  if (!stopping.aborted) await once(stopping, 'abort');
} catch (error) {
  if (!stopping.aborted) throw error;
}
await cluster.shutdown({ server: io.httpServer ? io : [] });
process.exit();
