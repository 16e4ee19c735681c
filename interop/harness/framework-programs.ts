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
  pg: {
    calls: [post('/orders', { item: 'fish' }), post('/orders', { item: "o'range" }), '/orders'],
    statuses: [201, 201, 200],
  },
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
