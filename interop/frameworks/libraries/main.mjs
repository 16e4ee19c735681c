// One replica of a service with logins, shared documents and GraphQL subscriptions.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Server } from '@hocuspocus/server';
import { joinCluster } from '@ml/cluster';
import { betterAuth } from 'better-auth';
import { toNodeHandler } from 'better-auth/node';
import { oneTimeToken } from 'better-auth/plugins/one-time-token';
import { buildSchema } from 'graphql';
import { useServer } from 'graphql-ws/use/ws';
import { WebSocketServer } from 'ws';
import { clusterStorage } from './better-auth.mjs';
import { ClusterPubSub } from './graphql-subscriptions.mjs';
import { clusterExtension } from './hocuspocus.mjs';

const { GOSSIP_PORT, JOIN, SECRET, DOCUMENTS_URL } = process.env;
const host = '127.0.0.1';

const cluster = await joinCluster({
  label: 'libraries',
  host,
  port: Number(GOSSIP_PORT),
  join: JOIN.split(','),
  secret: SECRET,
});

// A real service also passes its `database`. Without one, only the replica of a sign-up knows the password.
const auth = betterAuth({
  baseURL: 'http://localhost',
  secret: SECRET,
  secondaryStorage: clusterStorage(cluster),
  emailAndPassword: { enabled: true },
  plugins: [oneTimeToken()],
  rateLimit: { enabled: true, max: 100_000, customRules: { '/ok': { window: 3600, max: 10 } } },
  telemetry: { enabled: false },
});
const server = createServer(toNodeHandler(auth));

const pubsub = new ClusterPubSub(cluster);
const schema = buildSchema(`
  type Query { ok: Boolean }
  type Mutation { post(text: String!): Boolean }
  type Subscription { posted: String! }
`);
const roots = {
  mutation: { post: ({ text }) => pubsub.publish('posted', { posted: text }) },
  subscription: { posted: () => pubsub.asyncIterableIterator('posted') },
};
useServer({ schema, roots }, new WebSocketServer({ server }));

const documents = {
  async load(name) {
    const response = await fetch(`${DOCUMENTS_URL}/${encodeURIComponent(name)}`);
    if (response.status === 404) return undefined;
    if (!response.ok) throw new Error(`loading ${name} failed with status ${response.status}`);
    return await response.bytes();
  },
  async store(name, body, signal) {
    const url = `${DOCUMENTS_URL}/${encodeURIComponent(name)}`;
    const response = await fetch(url, { method: 'PUT', body, signal });
    if (!response.ok) throw new Error(`storing ${name} failed with status ${response.status}`);
  },
};
const hocuspocus = new Server({
  address: host,
  port: 0,
  quiet: true,
  // Its own handler would exit before the cluster has handed over.
  stopOnSignals: false,
  debounce: 100,
  maxDebounce: 200,
  extensions: [clusterExtension(cluster, documents)],
});

process.once('SIGTERM', async () => {
  await cluster.shutdown({ server, drain: () => hocuspocus.destroy() });
  process.exit();
});

await cluster.ready();
await Promise.all([once(server.listen(0, host), 'listening'), hocuspocus.listen()]);
console.log(`ready on ports ${server.address().port} and ${hocuspocus.address.port}`);
