// An Express service that limits each user's requests over all replicas.
import { joinCluster } from '@ml/cluster';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import express from 'express';
import { rateLimit } from 'express-rate-limit';

const {
  JOIN = 'dns+shop.internal:7946',
  PORT = '3000',
  HOST,
  CLUSTER_PORT = '7946',
  DETECTOR = 'fast',
} = process.env;
const cluster = await joinCluster({
  label: 'shop',
  secret: 'plaintext',
  join: JOIN,
  port: Number(CLUSTER_PORT),
  detector: DETECTOR,
  ...(HOST && { host: HOST }),
});
const limit = rateLimit({
  windowMs: 86_400_000,
  limit: 1_000_000,
  keyGenerator: (request) => request.params.user,
  store: rateLimitStore(cluster),
});

const app = express();
app.get('/members', (_request, response) => response.json(cluster.members.length));
app.get('/hit/:user', limit, (request, response) => response.json(request.rateLimit.used));
const server = app.listen(Number(PORT), HOST, () => console.log(`port ${server.address().port}`));

process.once('SIGTERM', () => {
  server.close(async () => {
    await cluster.leave();
    process.exit();
  });
});
