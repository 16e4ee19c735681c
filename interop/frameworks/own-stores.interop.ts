// Each adapter against the store that its library ships: the same seeded calls, in virtual time, must get the same answers.
// The adapter's calls go to random members of a cluster of three. `SEEDS=20` tries more seeds.
import { promisify } from 'node:util';
import fastifyCookie from '@fastify/cookie';
import fastifyLimit from '@fastify/rate-limit';
import fastifySession from '@fastify/session';
import { sessionStore } from '@ml/cluster/express-session';
import { fastifyRateLimitStore } from '@ml/cluster/fastify-rate-limit';
import { keyvStore } from '@ml/cluster/keyv';
import { throttlerStorage } from '@ml/cluster/nestjs-throttler';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import { rateLimiter } from '@ml/cluster/rate-limiter-flexible';
import { seededRandom } from '@ml/runtime';
import { ThrottlerStorageService } from '@nestjs/throttler';
import { MemoryStore } from 'express-rate-limit';
import session from 'express-session';
import Fastify from 'fastify';
import Keyv5 from 'keyv';
import Keyv6 from 'keyv-6';
import { RateLimiterMemory } from 'rate-limiter-flexible';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { World, warningsOf } from '../../packages/cluster/test/support/world.ts';

const SEEDS = Array.from({ length: Number(process.env.SEEDS ?? 1) }, (_, at) => at + 1);
const CALLS = 150;
/** Time passes in whole seconds and lifetimes end in between, so that no call falls on an expiry. */
const LIFETIMES_MS = [2500, 6500, 20_500];

afterEach(() => vi.useRealTimers());

async function start(seed: number) {
  const world = new World(seed);
  const processes = await world.start(['a', 'b', 'c']);
  const random = seededRandom(seed);
  const pick = (items) => items[random.int(items.length)];
  vi.useFakeTimers({ toFake: ['Date'], now: world.runtime.clock.unixMs() });
  const pass = async (ms: number) => {
    await world.runtime.runFor(ms);
    vi.setSystemTime(world.runtime.clock.unixMs());
  };
  /** The libraries also wait for the real event loop, which `settle` would take for a stall. */
  async function run(work) {
    let isDone = false;
    const done = Promise.resolve(work).finally(() => {
      isDone = true;
    });
    for (let turn = 1; !isDone; turn += 1) {
      await pass(turn % 100 === 0 ? 1 : 0);
      await new Promise(setImmediate);
    }
    return await done;
  }
  /** `next()` draws a call, which is then made on the library's own store and on one of ours. */
  async function compare(own, ours, next) {
    await pass(3000);
    for (let step = 0; step < CALLS; step += 1) {
      const [name, call] = next();
      const expected = await run(call(own));
      expect(await run(call(pick(ours))), `step ${step}: ${name}`).toEqual(expected);
      await pass(pick([0, 0, 0, 1000, 3000]));
    }
  }
  return { processes, clusters: processes.map(({ cluster }) => cluster), pick, compare };
}

const COOKIE_CHANGES = [
  { sameSite: 'strict' },
  { sameSite: 'lax' },
  { httpOnly: false },
  { domain: 'shop.test' },
  { partitioned: true },
  ...LIFETIMES_MS.map((maxAge) => ({ maxAge })),
];

/** In a plain `Map`, the plugin's store would see changes that were never saved, and pass an expired cookie's attributes on. */
class ExpiringCopies extends Map {
  set(id, data) {
    return super.set(id, JSON.parse(JSON.stringify(data)));
  }

  get(id) {
    const data = super.get(id);
    return Date.parse(data?.cookie.expires) <= Date.now() ? undefined : data;
  }
}

describe.each(SEEDS)('seed %i', (seed) => {
  test.each([
    {},
    { cookie: { maxAge: 6500 } },
    { rolling: false },
    { rolling: false, saveUninitialized: false, cookie: { maxAge: 20_500 } },
  ])('@fastify/session with %j', async (options) => {
    const { clusters, pick, compare } = await start(seed);
    /** A session holds its first id as its generation, so both sides count theirs. */
    const issued = new Map();
    const appOn = (store, browser) => {
      const idGenerator = () =>
        `id-${issued.set(browser, (issued.get(browser) ?? 0) + 1).get(browser)}`;
      let act = (_session) => {};
      const cookie = { secure: false, ...options.cookie };
      const app = Fastify()
        .register(fastifyCookie)
        .register(fastifySession, {
          secret: 'x'.repeat(32),
          ...options,
          cookie,
          store,
          idGenerator,
        })
        .get('/', async (request) => {
          const { cookie: before, ...data } = request.session;
          const seen = { data: JSON.stringify(data), ...before.toJSON(), originalExpires: 0 };
          await act(request.session);
          return seen;
        });
      return async (action) => {
        act = action;
        const response = await app.inject({ url: '/', cookies: browser });
        const [{ value, ...attributes } = {}] = response.cookies;
        if (value) browser.sessionId = value;
        return [response.json(), value ? attributes : undefined];
      };
    };
    const browser = {};
    const own = appOn(new fastifySession.MemoryStore(new ExpiringCopies()), {});
    const ours = clusters.map((cluster) => appOn(sessionStore(cluster), browser));
    await compare(own, ours, () => {
      const user = pick(['ann', 'bob']);
      const expires = new Date(Date.now() + pick(LIFETIMES_MS));
      const change = pick([...COOKIE_CHANGES, { expires, maxAge: null }, { expires }]);
      const [name, action] = pick([
        ['read', () => {}],
        ['read', () => {}],
        ['set', (data) => data.set('user', user)],
        [JSON.stringify(change), (data) => data.options(change)],
        [`save ${JSON.stringify(change)}`, (data) => data.options(change) ?? data.save()],
        ['touch', (data) => data.touch()],
        ['reload', (data) => data.reload()],
        pick([
          ['regenerate', (data) => data.regenerate(['user'])],
          ['destroy', (data) => data.destroy()],
        ]),
      ]);
      return [name, (request) => request(action)];
    });
  });

  test('express-session', async () => {
    const { clusters, pick, compare } = await start(seed);
    const ask = (store, method, ...args) => promisify(store[method]).call(store, ...args);
    const ours = clusters.map((cluster) => sessionStore(cluster));
    await compare(new session.MemoryStore(), ours, () => {
      const [id, user, change] = [pick(['a', 'b']), pick(['ann', 'bob']), pick(COOKIE_CHANGES)];
      const fresh = { cookie: new session.Cookie({ maxAge: pick([null, ...LIFETIMES_MS]) }), user };
      /** As the middleware does: it loads, lets the handler act, renews the cookie, and saves or touches. */
      const request = (method, act) => async (store) => {
        const data = await ask(store, 'load', id);
        if (!data) return await ask(store, 'set', id, fresh).then(() => 'new');
        const seen = JSON.stringify(data);
        act(data);
        await ask(store, method, id, data.touch());
        return JSON.parse(seen);
      };
      const setCookie = ({ cookie }) => Object.assign(cookie, change);
      return pick([
        ['read', request('touch', () => {})],
        ['set', request('set', (data) => Object.assign(data, { user }))],
        [`touch ${JSON.stringify(change)}`, request('touch', setCookie)],
        [`set ${JSON.stringify(change)}`, request('set', setCookie)],
        ['length', (store) => ask(store, 'length')],
        ['all', async (store) => new Set(Object.keys(await ask(store, 'all')))],
        pick([
          ['destroy', (store) => ask(store, 'destroy', id)],
          ['clear', (store) => ask(store, 'clear')],
        ]),
      ]);
    });
  });

  // The plugin's own store forgets a backoff after one window, unlike its Redis store. `peer-versions` covers that option.
  test.each([{}, { continueExceeding: true }, { ban: 1 }, { enableDraftSpec: true, max: 0 }])(
    '@fastify/rate-limit, registered twice, with %j',
    async (options) => {
      const { clusters, pick, compare } = await start(seed);
      const appOn = async (newStore) => {
        const app = Fastify();
        for (const nameSpace of ['api', 'login']) {
          const routes = async (scope) => {
            const limit = { max: 2, timeWindow: 6500, keyGenerator: ({ query }) => query.user };
            await scope.register(fastifyLimit, { ...limit, ...options, nameSpace, ...newStore() });
            const check = scope.createRateLimit({ max: 3 });
            const rateLimit = { max: 1, timeWindow: 20_500 };
            scope.get('/global', async () => '');
            scope.get('/own', { config: { rateLimit } }, async () => '');
            for (const [path, call] of Object.entries({
              hit: {},
              read: { increment: false },
              refund: { refund: true },
            }))
              scope.get(`/${path}`, { config: { rateLimit: false } }, (each) => check(each, call));
          };
          await app.register((scope, _, done) => void routes(scope).then(() => done()), {
            prefix: nameSpace,
          });
        }
        return await app.ready();
      };
      const ours = [];
      for (const cluster of clusters)
        ours.push(await appOn(() => ({ store: fastifyRateLimitStore(cluster) })));
      await compare(await appOn(() => ({})), ours, () => {
        const route = pick(['global', 'global', 'own', 'hit', 'hit', 'read', 'refund']);
        const url = `/${pick(['api', 'login'])}/${route}?user=${pick(['ann', 'ann', 'bob'])}`;
        const get = async (app) => {
          const { statusCode, headers, body } = await app.inject(url);
          return { statusCode, body, headers: { ...headers, date: '' } };
        };
        return [url, get];
      });
    },
  );

  test('express-rate-limit', async () => {
    const { clusters, pick, compare } = await start(seed);
    const [own, ...ours] = [new MemoryStore(), ...clusters.map((each) => rateLimitStore(each))];
    for (const store of [own, ...ours]) store.init({ windowMs: 6500 });
    // Stops its timer, which runs in real time.
    own.shutdown();
    await compare(own, ours, () => {
      const key = pick(['ann', 'ann', 'bob']);
      const other = pick(['get', 'decrement', pick(['resetKey', 'resetAll'])]);
      const method = pick(['increment', other]);
      const call = async (store) => {
        // Its own store holds an ended window until a timer sweeps it, and starts a window at a decrement.
        const isOpen = (await store.get(key))?.resetTime > Date.now();
        if (!isOpen && (method === 'get' || method === 'decrement')) return 'no window';
        const info = await store[method](key);
        return info && [info.totalHits, Math.ceil((info.resetTime - Date.now()) / 1000)];
      };
      return [`${method} ${key}`, call];
    });
  });

  test.each([{}, { blockDuration: 20.5 }, { duration: 0 }])(
    'rate-limiter-flexible with %j',
    async (given) => {
      const { clusters, pick, compare } = await start(seed);
      vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'], now: Date.now() });
      const options = { points: 3, duration: 6.5, ...given };
      const ours = clusters.map((cluster) => rateLimiter(cluster, options));
      await compare(new RateLimiterMemory(options), ours, () => {
        const [key, points, seconds] = [
          pick(['ann', 'bob']),
          pick([1, 2, 4]),
          pick([0, 2.5, 20.5]),
        ];
        const [method, ...args] = pick([
          ['consume'],
          ['consume', points],
          ['consume', points, { customDuration: seconds }],
          ['get'],
          [pick(['penalty', 'reward']), points],
          pick([['block', seconds], ['set', points, seconds], ['delete']]),
        ]);
        const call = async (limiter) => {
          // Its own store drops an ended window by a timer, which does not run in virtual time.
          if ((await limiter.get(key))?.msBeforeNext < -1) await limiter.delete(key);
          const [{ status, value, reason }] = await Promise.allSettled([
            limiter[method](key, ...args),
          ]);
          const result = value ?? reason;
          if (!result?.toJSON) return [status, result];
          const { consumedPoints, remainingPoints, msBeforeNext } = result;
          return [status, consumedPoints, remainingPoints, Math.ceil(msBeforeNext / 1000)];
        };
        return [`${method} ${key} ${JSON.stringify(args)}`, call];
      });
    },
  );

  // Its own storage has a sliding window, and ours a fixed one. They agree where a client's hits come in bursts.
  test.each([0, ...LIFETIMES_MS])('@nestjs/throttler, with a block of %i ms', async (blockMs) => {
    const { clusters, pick, compare } = await start(seed);
    const own = new ThrottlerStorageService();
    const burstAt = new Map();
    const ours = clusters.map((cluster) => throttlerStorage(cluster));
    await compare(own, ours, () => {
      const key = pick(['ann', 'bob']);
      const sinceMs = Date.now() - (burstAt.get(key) ?? 0);
      if (sinceMs > 6500) burstAt.set(key, Date.now());
      const hits = sinceMs > 6500 ? pick([1, 2, 4]) : 0;
      const burst = async (storage) => {
        const waits = [];
        for (let hit = 0; hit < hits; hit += 1) {
          const result = await storage.increment(key, 6500, 2, blockMs, 'default');
          waits.push(
            result.isBlocked ? { retryAfter: result.timeToBlockExpire } : result.totalHits,
          );
        }
        return waits;
      };
      return [`${hits} of ${key}`, burst];
    });
    own.onApplicationShutdown();
  });

  test.each([
    ['5', Keyv5, {}],
    ['5', Keyv5, { ttl: 6500, useKeyPrefix: false }],
    ['6', Keyv6, {}],
    ['6', Keyv6, { ttl: 6500 }],
  ])('Keyv %s, options %#', async (_version, Keyv, options) => {
    const { clusters, pick, compare } = await start(seed);
    const NAMESPACES = ['a', 'a:b', 'c'];
    const cachesOn = (newStore) =>
      NAMESPACES.map((namespace) => new Keyv({ ...options, namespace, store: newStore() }));
    const ours = clusters.map((cluster) => cachesOn(() => keyvStore(cluster)));
    const own = cachesOn(() => new Map());
    await compare(own, ours, () => {
      const [at, ttl] = [pick([0, 1, 2]), pick([undefined, 0, ...LIFETIMES_MS])];
      const [key, other] = [pick(['x', 'b:x', 'a:x']), pick(['y', 'ü'])];
      const value = pick([0, '', null, false, { list: [1] }, ':text', Buffer.from('bytes')]);
      const [method, ...args] = pick([
        ['set', key, value, ttl],
        ['setMany', [key, other].map((each) => ({ key: each, value, ttl }))],
        ['get', key],
        ['get', [key, other]],
        ['has', key],
        ['hasMany', [key, other]],
        pick([['clear'], ['delete', key], ['deleteMany', [key, other]]]),
      ]);
      const call = async (caches) => {
        // A `Map` holds an expired entry until it is read, and would report its deletion.
        if (method.startsWith('delete'))
          for (const each of [key, other]) await caches[at].get(each);
        return await caches[at][method](...args);
      };
      return [`${NAMESPACES[at]} ${method} ${JSON.stringify(args)}`, call];
    });
  });
});

test.each([
  ['prices', 'users'],
  ['prices', undefined],
  [undefined, 'users'],
])('a store refuses a second Keyv 6: %s, then %s', async (first, second) => {
  const { clusters } = await start(1);
  const store = keyvStore(clusters[0]).on('error', () => {});
  void new Keyv6({ store, namespace: first });
  expect(() => new Keyv6({ store, namespace: second })).toThrow('call keyvStore() for each');
});

test.each([
  [[{}, {}], [5, 5], /give each store a name/],
  [[{ name: 'a' }, { name: 'a' }], [5, 100], /different limits share their counters/],
  [[{ name: 'a' }, { name: 'a' }], [5, 5], /^$/],
  [[{}, { name: 'login' }], [5, 100], /^$/],
])('Fastify limits with the stores %j and the maxima %j log %s', async (stores, maxima, line) => {
  const { processes, clusters } = await start(1);
  for (const [at, options] of stores.entries()) {
    const store = fastifyRateLimitStore(clusters[0], options);
    await Fastify().register(fastifyLimit, { max: maxima[at], store });
  }
  expect(warningsOf(processes[0]).join()).toMatch(line);
});
