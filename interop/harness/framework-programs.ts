/** A request, or just the path of a GET. */
type Call = string | { readonly path: string; readonly init: () => RequestInit };

/** A program in `frameworks/programs/`, and the requests whose answers are compared. */
export interface Entry {
  /** Default `app.mjs`. */
  readonly main?: string;
  readonly calls: readonly Call[];
  /** The status of each call, so that two equal failures do not pass. Default: all 200. */
  readonly statuses?: readonly number[];
  readonly env?: Readonly<Record<string, string>>;
  readonly replicas?: number;
  /** The real program gets a real PostgreSQL that is prepared in the same way. `migrate` is as `build`. */
  readonly postgres?: { readonly schema?: string; readonly migrate?: readonly string[] };
  /** A file of `node_modules` and its arguments, which build the program. */
  readonly build?: readonly string[];
}

const main = 'app.cjs';
const post = (path: string, body: unknown): Call => ({
  path,
  init: () => ({
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  }),
});

function upload(): RequestInit {
  const body = new FormData();
  body.set('file', new Blob(['some text']), 'notes.txt');
  return { method: 'POST', body };
}

const schema = 'schema.sql';
/** The routes of `shop.mjs`: an order, one that is rolled back, one that breaks a constraint, and several at once. */
const shop = {
  calls: [
    post('/orders', { item: "o'range", count: 2, tags: ['fresh'] }),
    post('/orders', { item: 'fish', count: 11, tags: [] }),
    post('/orders', { item: "o'range", count: 1, tags: [] }),
    '/orders',
    post('/rush', {}),
  ],
  statuses: [201, 409, 409, 200, 200],
};

/** By folder. `docs/reference/sim-programs.md` has a row for each. */
export const PROGRAMS: Readonly<Record<string, Entry>> = {
  'express-site': {
    main,
    calls: ['/', '/robots.txt', '/download', '/missing'],
    statuses: [200, 200, 200, 404],
  },
  'express-pug': { calls: ['/'] },
  'express-session': { calls: ['/', '/', '/'] },
  'express-upload': { main, calls: [{ path: '/', init: upload }] },
  'express-proxy': { main, calls: ['/api/cart'] },
  'fastify-autoload': {
    calls: ['/stock', post('/stock', { count: 2 }), post('/stock', {})],
    statuses: [200, 200, 400],
  },
  'fastify-static': { main, calls: ['/', '/missing'], statuses: [200, 404] },
  nestjs: {
    main: 'src/main.ts',
    env: { SHELTER: 'north' },
    calls: [post('/cats', { name: 'Tom' }), post('/cats', { name: 7 }), '/cats/0', '/cats/1'],
    statuses: [201, 400, 200, 404],
  },
  koa: { calls: ['/users/1?a=b', '/users/2', post('/users/1', {})], statuses: [200, 404, 405] },
  hono: { calls: ['/long', post('/echo', { a: 1 }), '/stream'], statuses: [200, 201, 200] },
  hapi: { main, calls: ['/hello/Ada', post('/echo', { a: 1 }), '/'], statuses: [200, 200, 404] },
  'graphql-yoga': { calls: [post('/graphql', { query: '{ hello(name: "Ada") }' })] },
  winston: { main, calls: ['/info', '/error'] },
  pino: { calls: ['/', '/'] },
  opentelemetry: {
    main,
    env: {
      NODE_OPTIONS: '--require ./instrumentation.cjs',
      OTEL_METRICS_EXPORTER: 'none',
      OTEL_LOGS_EXPORTER: 'none',
    },
    calls: ['/order', '/spans'],
  },
  'prom-client': { main, calls: ['/metrics'] },
  'next-standalone': {
    main: 'server.js',
    build: ['next/dist/bin/next', 'build'],
    env: { HOSTNAME: '0.0.0.0' },
    calls: ['/', '/hello/Ada', post('/api/echo', { a: 1 }), '/missing'],
    statuses: [200, 200, 200, 404],
  },
  restify: { main, calls: ['/hello/Ada', '/missing'], statuses: [200, 404] },
  pg: {
    postgres: {},
    calls: ['/prepared', '/settings', '/locks', '/listen', '/transactions', '/timeouts'],
  },
  'postgres-js': {
    postgres: { schema },
    calls: [...shop.calls, '/streams'],
    statuses: [...shop.statuses, 200],
  },
  knex: { postgres: { migrate: ['knex/bin/cli.js', 'migrate:latest'] }, ...shop },
  kysely: { postgres: { schema }, ...shop },
  drizzle: { postgres: { schema }, ...shop },
  sequelize: { postgres: {}, ...shop },
  'postgres-store': { postgres: {}, calls: ['/job', '/lock', '/map'] },
  moleculer: { main, replicas: 2, calls: ['/'] },
  axios: { calls: ['/'] },
  got: { calls: ['/'] },
  undici: { calls: ['/'] },
  fetch: { calls: ['/'] },
  ws: { calls: ['/'] },
  'socket-io': { calls: ['/'] },
  jose: { calls: ['/'] },
  lowdb: { calls: ['/a', '/b'] },
  'fs-extra': { main, calls: ['/'] },
  wasm: { calls: ['/'] },
};
