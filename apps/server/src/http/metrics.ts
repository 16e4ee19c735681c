import { finished, Readable } from 'node:stream';
import type { Histogram, Registerer } from '@ml/metrics';
import type { Clock } from '@ml/runtime';
import type { FastifyInstance } from 'fastify';

declare module 'fastify' {
  interface FastifyRequest {
    /** When the request's headers had arrived, on the monotonic clock. */
    startedMs: number;
  }
}

/** In seconds: from a read out of memory to a restart gate that waits for its probes. */
const BUCKETS = [0.0005, 0.002, 0.01, 0.05, 0.25, 1, 5];

/** The route of all paths that the server does not have, so that clients cannot create series. */
const NO_ROUTE = 'other';

/**
 * Measures the requests of a server. Call it before the guards are added, so that refused requests count too.
 * The time ends when the answer begins to leave: a stream then counts at once, and a slow reader adds nothing.
 */
export function measureRequests(app: FastifyInstance, metrics: Registerer, clock: Clock): void {
  const durations = metrics.histogram({
    name: 'ml_http_request_duration_seconds',
    help: 'Time from the arrival of an HTTP request until its answer begins. The route is a pattern such as /api/v1/kv/*, or "other" for an unknown path.',
    labels: ['method', 'route', 'status_code'],
    buckets: BUCKETS,
  });
  const streams = metrics.gauge({
    name: 'ml_http_open_streams',
    help: 'Event streams that clients have open.',
    labels: ['route'],
  });
  /** By route, method and status. Looking a series up by its labels would cost more than the rest. */
  const series = new Map<string, Map<string, Histogram[]>>();
  app.decorateRequest('startedMs', 0);
  app.addHook('onRoute', ({ url }) => {
    if (url.endsWith('events')) streams.labels({ route: url }).inc(0);
  });
  app.addHook('onRequest', (request, _reply, done) => {
    request.startedMs = clock.now();
    done();
  });
  app.addHook('onSend', ({ method, routeOptions, startedMs }, reply, payload, done) => {
    const [route, status] = [routeOptions.url ?? NO_ROUTE, reply.statusCode];
    const byStatus = series
      .getOrInsertComputed(route, () => new Map())
      .getOrInsertComputed(method, () => []);
    byStatus[status] ??= durations.labels({ method, route, status_code: `${status}` });
    byStatus[status].observe((clock.now() - startedMs) / 1000);
    if (payload instanceof Readable) {
      const open = streams.labels({ route });
      open.inc();
      finished(reply.raw, () => open.inc(-1));
    }
    done();
  });
}
