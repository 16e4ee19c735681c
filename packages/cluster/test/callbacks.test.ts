import { PassThrough } from 'node:stream';
import { promisify } from 'node:util';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { sessionStore } from '../src/adapters/express-session.ts';
import { ownerRouter } from '../src/adapters/http/node-router.ts';
import { World } from './support/world.ts';

const incoming = () => ({ headers: {}, rawHeaders: [], socket: {} });
const route = (cluster, options) =>
  promisify(ownerRouter(cluster, options).middleware)(incoming(), new PassThrough());

/** Each gives a failing callback to one function. Vitest fails the run on an unhandled rejection. */
const USES = {
  handle: (cluster, fail) => cluster.handle('a', fail) && cluster.send(cluster.self, 'a', 1),
  subscribe: (cluster, fail) => cluster.subscribe('a', fail).then(() => cluster.publish('a', 1)),
  schema: (cluster, validate) =>
    cluster.topic('a', { '~standard': { version: 1, validate } }).ask('key', 1),
  fill: (cluster, fail) => cluster.shardedMap('a').fill('key', fail),
  every: (cluster, fail) => cluster.once({ voters: 1 }).every('a', 1000, fail),
  lock: (cluster, fail) => cluster.locks({ voters: 1 }).request('a', fail),
  lead: (cluster, fail) => cluster.locks({ voters: 1 }).lead('a', fail),
  drain: (cluster, drain) => cluster.shutdown({ drain }),
  session: (cluster, fail) => sessionStore(cluster).get('id', fail),
  userOf: (cluster, userOf) =>
    promisify((done) => sessionStore(cluster, { userOf }).set('id', { cookie: {} }, done))(),
  key: (cluster, key) => route(cluster, { key }),
  port: (cluster, port) => route(cluster, { key: () => 'a', port }),
  upgrade: (cluster, fail) =>
    ownerRouter(cluster, { key: () => undefined }).upgrade(fail)(incoming(), new PassThrough()),
};

test.each(Object.keys(USES))(
  'a callback that rejects fails its call or is logged: %s',
  async (name) => {
    const world = new World();
    const [{ cluster, log }] = await world.start(['a'], { join: [] });
    // From another realm, as under Jest.
    const fail = runInNewContext('async () => { throw "boom"; }');
    const errors = [];
    Promise.resolve(USES[name](cluster, fail)).catch((error) => errors.push(String(error)));
    await world.runtime.runFor(20_000);
    expect(JSON.stringify([errors, log.lines])).toMatch(/boom|must not be async/);
  },
);
