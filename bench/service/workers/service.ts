/** One Express replica with sessions and a rate limit. Its argument is {@link ReplicaOptions}, as JSON. */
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

export type Side = 'default' | 'escrow' | 'Redis' | 'Redis with `disableTouch`';

export interface ReplicaOptions {
  readonly side: Side;
  readonly redis: string;
  readonly port: number;
  readonly advertise: string;
  readonly join: readonly string[];
}

/** Each is answered with the size of the heap. `keys`: hit so many counters once. */
export type ReplicaRequest = { readonly blockMs?: number; readonly keys?: number };

const SECRET = '5f1c9a0be27d4c83a6e1907bd3f24c58';
const HOUR_MS = 3_600_000;
const HITS_AT_ONCE = 500;
const { side, redis, ...network }: ReplicaOptions = JSON.parse(process.argv[2] ?? '');

async function stores(): Promise<readonly [session.Store, Store]> {
  if (side === 'default' || side === 'escrow') {
    const cluster = await joinCluster({ host: '127.0.0.1', secret: SECRET, ...network });
    return [sessionStore(cluster), rateLimitStore(cluster, { escrow: side === 'escrow' })];
  }
  const client = await createClient({ url: `redis://${redis}` })
    // Redis ends first.
    .on('error', () => process.exit())
    .connect();
  const sendCommand = (...words: string[]): Promise<string> => client.sendCommand(words);
  return [
    new RedisSessions({ client, disableTouch: side !== 'Redis' }),
    new RedisLimits({ sendCommand }),
  ];
}

async function serve({ blockMs = 0, keys = 0 }: ReplicaRequest): Promise<void> {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
  for (let first = 0; first < keys; first += HITS_AT_ONCE) {
    const hit = (_: unknown, at: number): unknown => limits.increment(`client ${first + at}`);
    await Promise.all(Array.from({ length: HITS_AT_ONCE }, hit));
    // Hits from escrow wait for nothing, and would keep the event loop from turning.
    await new Promise(setImmediate);
  }
  if (blockMs === 0) globalThis.gc?.();
  process.send?.(process.memoryUsage().heapUsed);
}

const [store, limits] = await stores();
const keyGenerator = ({ query }: express.Request): string => String(query['key']);
const cookie = { maxAge: HOUR_MS };
const server = express()
  .use(rateLimit({ windowMs: 60_000, limit: 100, store: limits, keyGenerator }))
  .use(session({ secret: SECRET, resave: false, saveUninitialized: false, store, cookie }))
  .get('/read', ({ session: { count } }, response) => {
    response.status(count ? 200 : 401).json(count);
  })
  .get('/write', ({ session: data }, response) => {
    data.count = (data.count ?? 0) + 1;
    response.json(data.count);
  })
  .listen(0, '127.0.0.1');
server.keepAliveTimeout = HOUR_MS;
await once(server, 'listening');
process.on('disconnect', () => process.exit());
process.on('message', (request: ReplicaRequest) => void serve(request));
process.send?.(Object(server.address()).port);
