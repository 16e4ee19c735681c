/** One Express replica with sessions and a rate limit. Its arguments: `redis` and that address, or `cluster` and the seeds. */
import { once } from 'node:events';
import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import { RedisStore as RedisSessions } from 'connect-redis';
import express from 'express';
import { rateLimit, type Store } from 'express-rate-limit';
import session from 'express-session';
import { RedisStore as RedisLimits } from 'rate-limit-redis';
import { createClient } from 'redis';

declare module 'express-session' {
  interface SessionData {
    count: number;
  }
}

const SECRET = '5f1c9a0be27d4c83a6e1907bd3f24c58';
const HOUR_MS = 3_600_000;
const [kind, ...addresses] = process.argv.slice(2);

async function stores(): Promise<readonly [session.Store, Store, member: string]> {
  if (kind === 'redis') {
    const client = await createClient({ url: `redis://${addresses[0]}` })
      // Redis ends first.
      .on('error', () => process.exit())
      .connect();
    const limits = new RedisLimits({
      sendCommand: (...words: string[]) => client.sendCommand(words),
    });
    return [new RedisSessions({ client }), limits, ''];
  }
  const cluster = await joinCluster({
    host: '127.0.0.1',
    port: 0,
    join: addresses,
    secret: SECRET,
  });
  return [sessionStore(cluster), rateLimitStore(cluster), cluster.address];
}

const [store, limits, member] = await stores();
const keyGenerator = ({ query }: express.Request): string => String(query['user']);
const server = express()
  .use(rateLimit({ windowMs: HOUR_MS, limit: 1e9, store: limits, keyGenerator }))
  .use(
    session({
      secret: SECRET,
      resave: false,
      saveUninitialized: false,
      store,
      cookie: { maxAge: HOUR_MS },
    }),
  )
  .get('/read', ({ session: { count } }, response) => {
    response.status(count ? 200 : 401).json(count);
  })
  .get('/write', ({ session: data }, response) => {
    data.count = (data.count ?? 0) + 1;
    response.json(data.count);
  })
  .listen(0, '127.0.0.1');
await once(server, 'listening');
process.on('disconnect', () => process.exit());
process.send?.({ port: Object(server.address()).port, member });
