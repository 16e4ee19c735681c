/** One Express replica with sessions, a login limit and one-time codes. Its argument is {@link ShopOptions}, as JSON. */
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
    user: string;
  }
}

export interface ShopOptions {
  /** Without it, the state is in the cluster. */
  readonly redis: string | undefined;
  readonly port: number;
  readonly join: readonly string[];
  readonly limit: number;
}

/** The answer to `/stats`. */
export interface ShopStats {
  readonly lostMembers: number;
  readonly peakRssBytes: number;
}

interface Stores {
  readonly sessions: session.Store;
  readonly limits: Store;
  readonly codes: {
    set(code: string, value: string): Promise<unknown>;
    take(code: string): Promise<unknown>;
  };
}

const SECRET = '9d04b7e1c65a4f2883b1f07ac3e9d512';
const BACKLOG = 4096;
const { redis, limit, ...network }: ShopOptions = JSON.parse(process.argv[2] ?? '');
let lostMembers = 0;

async function inCluster(): Promise<Stores> {
  const cluster = await joinCluster({ host: '127.0.0.1', secret: SECRET, log: false, ...network });
  const [sessions, limits] = [sessionStore(cluster), rateLimitStore(cluster)];
  const codes = cluster.shardedMap<string>('codes');
  const countLosses = async (): Promise<void> => {
    for await (const { type } of cluster.events()) if (type === 'leave') lostMembers += 1;
  };
  void countLosses();
  await cluster.ready();
  return { sessions, limits, codes };
}

async function inRedis(address: string): Promise<Stores> {
  const client = await createClient({ url: `redis://${address}` })
    .on('error', () => process.exit())
    .connect();
  return {
    sessions: new RedisSessions({ client }),
    limits: new RedisLimits({ sendCommand: (...words: string[]) => client.sendCommand(words) }),
    codes: { set: (code, value) => client.set(code, value), take: (code) => client.getDel(code) },
  };
}

function burnCpu(ms: number): void {
  const usedMs = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
  for (const endMs = usedMs() + ms; usedMs() < endMs;) JSON.stringify(process.versions);
}

const { sessions, limits, codes } = await (redis === undefined ? inCluster() : inRedis(redis));
const keyGenerator = ({ path }: express.Request): string => path;
const server = express()
  .get('/stats', (_request, response) => {
    const peakRssBytes = process.resourceUsage().maxRSS * 1024;
    response.json({ lostMembers, peakRssBytes } satisfies ShopStats);
  })
  .get('/page/:work/:ms', ({ params: { work, ms } }, response) => {
    if (work === 'cpu') burnCpu(Number(ms));
    else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(ms));
    response.end();
  })
  .use('/guess', rateLimit({ windowMs: 600_000, limit, store: limits, keyGenerator }))
  .get('/guess/:user', (_request, response) => void response.end('allowed'))
  .get('/issue/:code', async ({ params }, response) => {
    response.json(await codes.set(params.code, 'valid'));
  })
  .get('/redeem/:code', async ({ params }, response) => {
    response.end(await codes.take(params.code));
  })
  .use(session({ secret: SECRET, resave: false, saveUninitialized: false, store: sessions }))
  .get('/login/:user', (request, response, next) => {
    request.session.user = request.params.user;
    request.session.save((error) => (error ? next(error) : response.end()));
  })
  .get('/logout', (request, response, next) => {
    request.session.destroy((error) => (error ? next(error) : response.end()));
  })
  .get('/user', (request, response) => void response.end(request.session.user))
  .listen(0, '127.0.0.1', BACKLOG);
server.keepAliveTimeout = 3_600_000;
await once(server, 'listening');
process.on('disconnect', () => process.exit());
process.send?.(Object(server.address()).port);
