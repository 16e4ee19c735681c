import { joinCluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import express from 'express';
import session from 'express-session';
import { register } from 'prom-client';
import { z } from 'zod';

const cluster = await joinCluster({
  label: 'shop', // keeps two clusters from merging
  join: 'dns+shop-gossip:7946', // a name that resolves to all replicas
  secret: process.env.CLUSTER_SECRET, // from: openssl rand -hex 32
  zone: process.env.CLUSTER_ZONE, // on Kubernetes, the node's name
  metrics: register, // a prom-client Registry
});

const logins = cluster.map('logins', z.object({ user: z.string() }));

export async function logIn(token) {
  await logins.set(token, { user: 'ann' }, { ttlMs: 3_600_000, waitForReplicas: true });
}

export async function userOf(token) {
  const login = await logins.get(token);
  return login?.user;
}

const app = express();
app.get('/ready', (_request, response) => {
  const status = cluster.status();
  response.status(status.ready ? 200 : 503).json(status);
});
app.get('/live', (_request, response) => response.end());
app.get('/metrics', async (_request, response) => {
  response.type(register.contentType).send(await register.metrics());
});
app.use(
  session({
    secret: process.env.SESSION_SECRET, // signs the cookies
    resave: false,
    saveUninitialized: false,
    store: sessionStore(cluster),
  }),
);
app.get('/', (request, response) => {
  request.session.visits = (request.session.visits ?? 0) + 1;
  response.json(request.session.visits);
});

await cluster.ready();
const server = app.listen(3000);

for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    await cluster.shutdown({ server });
    process.exit();
  });
}
