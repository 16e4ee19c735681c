import type { Cluster } from '@ml/cluster';
import { sessionStore } from '@ml/cluster/express-session';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import express, { type Express } from 'express';
import { rateLimit } from 'express-rate-limit';
import session from 'express-session';
import { register } from 'prom-client';

declare module 'express-session' {
  interface SessionData {
    visits: number;
  }
}

/** The routes of the service. Any replica can answer any request. */
export function createApp(cluster: Cluster, sessionSecret: string): Express {
  const app = express();

  // Keep these three away from the public, at your ingress.
  app.get('/live', (_request, response) => void response.end());
  app.get('/ready', (_request, response) => {
    const status = cluster.status();
    response.status(status.ready ? 200 : 503).json(status);
  });
  app.get('/metrics', async (_request, response) => {
    response.type(register.contentType).send(await register.metrics());
  });

  const store = sessionStore(cluster);
  app.use(session({ store, secret: sessionSecret, resave: false, saveUninitialized: false }));
  // A real service would count by user or by IP: a client can always start a new session.
  const keyGenerator = (request: express.Request): string => request.sessionID;
  // With escrow, most hits of the general limit need no round trip. Its remaining hits lag, so it sends no headers.
  const general = rateLimitStore(cluster, { name: 'general', escrow: true });
  app.use(
    rateLimit({
      store: general,
      windowMs: 60_000,
      limit: 6000,
      legacyHeaders: false,
      keyGenerator,
    }),
  );
  // Clients plan by what is left of their quota, so each of its hits is counted at once.
  const quota = rateLimit({
    store: rateLimitStore(cluster),
    windowMs: 3_600_000,
    limit: 10_000,
    keyGenerator,
  });

  app.get('/', quota, (request, response) => {
    request.session.visits = (request.session.visits ?? 0) + 1;
    response.json({ visits: request.session.visits, replica: cluster.self.id });
  });
  return app;
}
