import { setImmediate } from 'node:timers/promises';
import type { Cluster } from '@ml/cluster';
import { keyvStore } from '@ml/cluster/keyv';
import { rateLimitStore } from '@ml/cluster/rate-limit';

type Step = (size: number) => Promise<unknown>;

interface Feature {
  readonly usualSize: number;
  /** Each member calls it at its start. The first one then runs the steps in their order. */
  readonly open: (cluster: Cluster) => Readonly<Record<string, Step>>;
}

const CONCURRENCY = 100;
const session = { user: 'ann', roles: ['read', 'write'], note: 'x'.repeat(100) };

/** As requests arrive: some in each turn of the event loop. */
const each =
  (call: (key: string) => unknown): Step =>
  async (size) => {
    for (let from = 0; from < size; from += CONCURRENCY) {
      const count = Math.min(CONCURRENCY, size - from);
      await Promise.all(Array.from({ length: count }, (_, at) => call(`customer:${from + at}`)));
      await setImmediate();
    }
  };

export const FEATURES: Readonly<Record<string, Feature>> = {
  requests: {
    usualSize: 10_000,
    open: (cluster) => {
      cluster.handle('echo', (data) => data);
      return { ask: each((key) => cluster.ask(key, 'echo', session)) };
    },
  },
  channels: {
    usualSize: 10_000,
    open: (cluster) => ({
      subscribe: each((key) => cluster.subscribe(key, () => {})),
      publish: each((key) => cluster.publish(key, session)),
    }),
  },
  map: {
    usualSize: 20_000,
    open: (cluster) => {
      const map = cluster.map('sessions');
      return {
        set: each((key) => map.set(key, session, { ttlMs: 3_600_000 })),
        get: each((key) => map.get(key)),
        entries: () => map.entries(),
        'first watch': () => map.watch()[Symbol.asyncIterator]().next(),
      };
    },
  },
  'sharded map': {
    usualSize: 10_000,
    open: (cluster) => {
      const [map, other] = [cluster.shardedMap('codes'), cluster.shardedMap('other')];
      return {
        set: each((key) => map.set(key, session, { ttlMs: 3_600_000 })),
        increment: each((key) => other.increment(key)),
        clear: () => other.clear(),
      };
    },
  },
  'rate limit': {
    usualSize: 10_000,
    open: (cluster) => {
      const store = rateLimitStore(cluster);
      store.init?.({ windowMs: 3_600_000, limit: 100 } as never);
      return { increment: each((key) => store.increment(key)) };
    },
  },
  cache: {
    usualSize: 10_000,
    open: (cluster) => {
      const store = keyvStore(cluster);
      return { set: each((key) => store.set(key, JSON.stringify(session), 3_600_000)) };
    },
  },
  locks: {
    usualSize: 5000,
    open: (cluster) => {
      const locks = cluster.locks();
      return {
        request: each((key) => locks.request(key, () => {})),
        acquire: each(async (key) => {
          const lock = await locks.acquire(key);
          lock.signal.addEventListener('abort', () => void lock.release());
        }),
      };
    },
  },
  jobs: {
    usualSize: 1000,
    open: (cluster) => {
      const jobs = cluster.once();
      return {
        run: each((key) => jobs.run(key, new Date(), () => {})),
        history: () => jobs.history(),
      };
    },
  },
};
