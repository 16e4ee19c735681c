import cookie from '@fastify/cookie';
import rateLimit from '@fastify/rate-limit';
import session from '@fastify/session';
import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import { fastifyRateLimitStore } from '@ml/cluster/fastify-rate-limit';
import Fastify from 'fastify';
import { loadPrice } from './load-price.ts';

declare module 'fastify' {
  interface Session {
    user?: string;
  }
}

const { PORT = '3000', JOIN = '127.0.0.1:7946', CLUSTER_SECRET } = process.env;
const { SESSION_SECRET = 'for this example only: set SESSION_SECRET' } = process.env;

const cluster = await joinCluster({
  label: 'fastify',
  host: '127.0.0.1',
  join: JOIN,
  secret: CLUSTER_SECRET,
});
const prices = cluster.shardedMap<number>('prices', { evict: true, backups: 0 });
cluster.once().every('report', 5000, () => console.log(`report at ${new Date().toISOString()}`));

const app = Fastify();
await app.register(rateLimit, { global: false, store: fastifyRateLimitStore(cluster) });
await app.register(cookie);
await app.register(session, {
  secret: SESSION_SECRET,
  store: sessionStore(cluster),
  saveUninitialized: false,
  cookie: { secure: 'auto', sameSite: 'lax', maxAge: 3_600_000 },
});

app.post<{ Params: { user: string } }>(
  '/login/:user',
  { config: { rateLimit: { max: 5, timeWindow: 60_000 } } },
  async (request) => {
    await request.session.regenerate();
    request.session.user = request.params.user;
    return 'welcome\n';
  },
);
app.get('/me', async (request) => `${request.session.user ?? 'nobody'}\n`);
app.post('/logout', async (request) => {
  await request.session.destroy();
  return 'goodbye\n';
});
app.get<{ Params: { product: string } }>('/prices/:product', async ({ params: { product } }) => {
  const price = await prices.fill(product, () => loadPrice(product), { ttlMs: 60_000 });
  return `${product} costs ${price}\n`;
});

for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    // In this order: once it is closing, Fastify answers new requests with 503.
    await cluster.shutdown({ server: app.server });
    await app.close();
    process.exit();
  });
}

await cluster.ready();
console.log(`serves ${await app.listen({ port: Number(PORT), host: '127.0.0.1' })}`);
