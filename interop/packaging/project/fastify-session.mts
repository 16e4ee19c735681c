import cookie from '@fastify/cookie';
import session from '@fastify/session';
import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import Fastify, { type Session } from 'fastify';
import { rateLimiter } from 'hono-rate-limiter';

declare module 'fastify' {
  interface Session {
    user: string;
  }
}

const cluster = await joinCluster({ host: '127.0.0.1', port: 0, log: false });
rateLimiter({ keyGenerator: () => 'all', store: rateLimitStore(cluster) });

const store = sessionStore(cluster, { userOf: ({ user }: Session) => user });
// @ts-expect-error A missing package of types must not turn the store into `any`.
store.unknownMethod?.();

const app = Fastify()
  .register(cookie)
  .register(session, { secret: 'x'.repeat(32), cookie: { secure: false }, store })
  .get('/login', async (request) => request.session.set('user', 'ann') ?? '')
  .get('/me', async (request) => request.session.get('user') ?? 'nobody');

const login = await app.inject('/login');
const cookies = Object.fromEntries(login.cookies.map(({ name, value }) => [name, value]));
console.log((await app.inject({ url: '/me', cookies })).body);
await store.destroyUser('ann');
console.log((await app.inject({ url: '/me', cookies })).body);
await cluster.close();
