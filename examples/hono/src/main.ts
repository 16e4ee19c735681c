import type { Server } from 'node:http';
import { serve } from '@hono/node-server';
import { getConnInfo } from '@hono/node-server/conninfo';
import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import { Hono } from 'hono';
import { rateLimiter } from 'hono-rate-limiter';
import { type Session, sessionMiddleware } from 'hono-sessions';
import { loadPrice } from './load-price.ts';
import { forHono } from './session-store.ts';

const { PORT = '3000', JOIN = '127.0.0.1:7946', CLUSTER_SECRET } = process.env;
const { SESSION_SECRET = 'for this example only: set SESSION_SECRET' } = process.env;

const cluster = await joinCluster({
  label: 'hono',
  host: '127.0.0.1',
  join: JOIN,
  secret: CLUSTER_SECRET,
});
const prices = cluster.shardedMap<number>('prices', { evict: true, backups: 0 });
cluster.once().every('report', 5000, () => console.log(`report at ${new Date().toISOString()}`));

const limit = rateLimiter({
  windowMs: 60_000,
  limit: 5,
  keyGenerator: (c) => getConnInfo(c).remote.address ?? '',
  store: rateLimitStore(cluster),
});
// It stores a session for each request without a cookie, so only the routes that need one get it.
const session = sessionMiddleware({
  store: forHono(sessionStore(cluster, { ttlMs: 3_600_000 })),
  encryptionKey: SESSION_SECRET,
  expireAfterSeconds: 3600,
  cookieOptions: { httpOnly: true, sameSite: 'Lax', path: '/' },
});

const app = new Hono<{
  Variables: { session: Session<{ user: string }>; session_key_rotation: boolean };
}>();
app.post('/login/:user', limit, session, (c) => {
  c.set('session_key_rotation', true);
  c.get('session').set('user', c.req.param('user'));
  return c.text('welcome\n');
});
app.get('/me', session, (c) => c.text(`${c.get('session').get('user') ?? 'nobody'}\n`));
app.post('/logout', session, (c) => {
  c.get('session').deleteSession();
  return c.text('goodbye\n');
});
app.get('/prices/:product', async (c) => {
  const product = c.req.param('product');
  const price = await prices.fill(product, () => loadPrice(product), { ttlMs: 60_000 });
  return c.text(`${product} costs ${price}\n`);
});

let server: Server | undefined;
for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    await cluster.shutdown({ server: server ?? [] });
    process.exit();
  });
}

await cluster.ready();
// The type of `serve` includes HTTP/2 servers, which `shutdown` cannot drain.
server = serve({ fetch: app.fetch, port: Number(PORT), hostname: '127.0.0.1' }, ({ port }) =>
  console.log(`serves http://127.0.0.1:${port}`),
) as Server;
