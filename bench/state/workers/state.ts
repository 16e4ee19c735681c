/** A member with maps and a rate limit, and a Redis client beside it. Its parent says what to measure. */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';
import { postgresStore } from '@ml/cluster/postgres';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import pg from 'pg';
import { createClient } from 'redis';

export type Operation =
  | 'set'
  | 'setReplicated'
  | 'hset'
  | 'get'
  | 'hget'
  | 'increment'
  | 'incr'
  | 'shardedGet'
  | 'setAndTake'
  | 'lock'
  | 'setNx'
  | 'publish'
  | 'redisPublish'
  | 'subscribe';

/** The argument of this program. */
export interface StateOptions {
  readonly redis: string;
  readonly join: readonly string[];
  /** A path, or the URL of PostgreSQL. */
  readonly persist: string | undefined;
}

/** Each is answered with one number. */
export type StateRequest =
  /** Runs an operation on the keys of a map of `size` items. Microseconds for each. */
  | {
      readonly run: Operation;
      readonly size: number;
      readonly count: number;
      readonly inFlight?: number;
    }
  /** Waits until there are so many members. */
  | { readonly run: 'members'; readonly count: number }
  /** Starts locks, and waits until one is granted. */
  | { readonly run: 'locks' }
  /** Reads the map of `size` items. Milliseconds since before `joinCluster`. */
  | { readonly run: 'catchUp'; readonly size: number }
  /** Milliseconds of the longest event-loop turn since the last such request. */
  | { readonly run: 'longestTurn' }
  | { readonly run: 'heapBytes' | 'sentBytes' };

/** After so many sets the writer waits for the others, so that their time includes replication. */
const SETS_PER_WAIT = 1000;
const CATCH_UP_LIMIT_MS = 300_000;
const SECRET = '5f1c9a0be27d4c83a6e1907bd3f24c58';
const TEXT = 'x'.repeat(100);
const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";

// Keys have 12 characters, and values 100 as JSON.
const keyOf = (at: number): string => `item-${String(at).padStart(7, '0')}`;
const itemOf = (at: number): object => ({ user: 1e6 + at, token: String(at).padEnd(73, 'x') });

const sockets = new Set<Socket>();
for (const channel of ['net.client.socket', 'net.server.socket']) {
  subscribe(channel, (message) => sockets.add((message as { socket: Socket }).socket));
}

const { redis: address, join, persist }: StateOptions = JSON.parse(process.argv[2] ?? '');
const redis = await createClient({ url: `redis://${address}` }).connect();
const subscriber = await redis.duplicate().connect();
const turns = monitorEventLoopDelay({ resolution: 1 });
turns.enable();
const startedAt = performance.now();
const cluster = await joinCluster({
  host: '127.0.0.1',
  port: 0,
  join,
  secret: SECRET,
  persist: persist?.startsWith('postgres:')
    ? postgresStore(new pg.Pool({ connectionString: persist }))
    : persist,
});
await cluster.subscribe('news', () => {});
await subscriber.subscribe('news', () => {});
const sharded = cluster.shardedMap('codes');
const limit = rateLimitStore(cluster);
await limit.init?.({ windowMs: 3_600_000 } as Parameters<NonNullable<typeof limit.init>>[0]);

process.on('message', async (request: StateRequest) => process.send?.(await answer(request)));
process.on('disconnect', () => process.exit());
process.send?.(cluster.address);

async function answer(request: StateRequest): Promise<number> {
  switch (request.run) {
    case 'members':
      while (cluster.members.length !== request.count) await sleep(10);
      return request.count;
    case 'locks':
      return await cluster.locks().request('first', () => 0);
    case 'catchUp': {
      // A read alone waits 30 s at most, and a slow machine takes longer to load a million items.
      await cluster.ready({ timeoutMs: CATCH_UP_LIMIT_MS });
      const size = await cluster.map(`map-${request.size}`).size();
      if (size !== request.size) throw new RangeError(`the first read found ${size} items`);
      return performance.now() - startedAt;
    }
    case 'longestTurn': {
      await sleep(10);
      const longestMs = turns.max / 1e6;
      turns.reset();
      return longestMs;
    }
    case 'heapBytes':
      globalThis.gc?.();
      return process.memoryUsage().heapUsed;
    case 'sentBytes':
      return [...sockets].reduce((sum, socket) => sum + socket.bytesWritten, 0);
    default:
      return await measure(request);
  }
}

async function measure(request: Extract<StateRequest, { run: Operation }>): Promise<number> {
  const { run, size, count, inFlight = 1 } = request;
  const name = `map-${size}`;
  const map = cluster.map(name);
  let started = 0;
  const operations: Record<Operation, (at: number) => unknown> = {
    set: (at) => map.set(keyOf(at), itemOf(at)),
    setReplicated: (at) => map.set(keyOf(at), itemOf(at), { waitForReplicas: true }),
    hset: (at) => redis.hSet(name, keyOf(at), JSON.stringify(itemOf(at))),
    get: (at) => map.get(keyOf(at)),
    hget: async (at) => JSON.parse((await redis.hGet(name, keyOf(at))) ?? ''),
    increment: (at) => limit.increment(keyOf(at)),
    incr: (at) => redis.incr(keyOf(at)),
    shardedGet: (at) => sharded.get(keyOf(at)),
    setAndTake: async (at) => {
      await sharded.set(keyOf(at), TEXT);
      await sharded.take(keyOf(at));
    },
    lock: (at) => cluster.locks().request(keyOf(at), () => {}),
    setNx: async (at) => {
      await redis.set(`lock ${at}`, TEXT, { NX: true, PX: 10_000 });
      await redis.eval(RELEASE, { keys: [`lock ${at}`], arguments: [TEXT] });
    },
    publish: async () => {
      cluster.publish('news', TEXT);
      if (started % SETS_PER_WAIT === 0) await cluster.flush();
    },
    redisPublish: () => redis.publish('news', TEXT),
    subscribe: (at) => cluster.subscribe(`${size} ${at}`, () => {}),
  };
  const operation = operations[run];
  async function lane(): Promise<void> {
    while (started < count) {
      started += 1;
      // A prime stride visits every key once in `size` steps, in an order that does not flatter the caches.
      await operation((started * 7919) % size);
      if (run === 'set' && started % SETS_PER_WAIT === 0) await operations.setReplicated(0);
    }
  }
  const from = performance.now();
  await Promise.all(Array.from({ length: inFlight }, lane));
  return ((performance.now() - from) * 1000) / count;
}
