import { type FastifyInstance, type FastifyReply, fastify } from 'fastify';
import type { EventData } from '../src/contract/schema/events.ts';
import type { ForgetRequest } from '../src/contract/schema/instances.ts';
import { consoleRoutes } from '../src/http/routes/console.ts';
import type { Scenario } from './history.ts';
import { SimulatedCluster } from './simulated-cluster.ts';

/**
 * The clock of the simulated node when it starts. The same in every run, so that pictures differ only where the console
 * does.
 */
const START_UNIX_MS = Date.UTC(2026, 11, 17, 6, 42, 20);

interface Asked {
  readonly Querystring: Readonly<Partial<Record<'at' | 'from' | 'to' | 'key' | 'hash', string>>>;
  readonly Params: { readonly '*': string };
}

/** The built console with answers of a simulated cluster. It does not listen yet. */
export function simulatedServer(options: {
  readonly size: number;
  readonly scenario: Scenario;
}): FastifyInstance {
  const startedAt = performance.now();
  const now = (): number => Math.floor(START_UNIX_MS + performance.now() - startedAt);
  const cluster = new SimulatedCluster({ ...options, now: now() });
  const app = fastify({ forceCloseConnections: true });
  consoleRoutes(app);
  const when = (at: string | undefined): number => (at === undefined ? now() : Number(at));
  app.get<Asked>('/api/v1/cluster', async ({ query }) => cluster.cluster(when(query.at)));
  app.get<Asked>('/api/v1/instances', async ({ query }) => cluster.instances(when(query.at)));
  app.get<Asked>('/api/v1/instances/*', async ({ params }, reply) => {
    return cluster.instance(params['*'], now()) ?? (await missing(reply, params['*']));
  });
  app.get<Asked>('/api/v1/tokens', async ({ query }, reply) => {
    const t = when(query.at);
    reply.type('application/octet-stream').header('etag', `"${cluster.cluster(t).ring.version}"`);
    return cluster.tokens(t);
  });
  app.get<Asked>('/api/v1/owners', async ({ query: { key = '', hash } }) =>
    cluster.owners(key, hash === 'token', now()),
  );
  app.get('/api/v1/journal', async () => ({
    startedAt: cluster.startedAt,
    entries: cluster.history.entries,
  }));
  app.get<Asked>('/api/v1/series', async ({ query }) =>
    cluster.series(when(query.from), when(query.to)),
  );
  app.get('/api/v1/store', async () => cluster.store(now()));
  app.get<Asked>('/api/v1/store/*', async ({ params }, reply) => {
    return cluster.storeValue(params['*'], now()) ?? (await missing(reply, params['*']));
  });
  app.post<{ readonly Body: ForgetRequest }>('/api/v1/forget', async ({ body }) => {
    cluster.forget(body.ids, now());
    return { ring: 'ingester', ids: body.ids };
  });
  app.get('/api/v1/events', (_request, reply) => {
    stream(reply, cluster, now);
  });
  return app;
}

async function missing(reply: FastifyReply, what: string): Promise<object> {
  reply.code(404).type('application/problem+json');
  return {
    type: 'about:blank',
    title: 'Not there',
    status: 404,
    detail: `There is no ${what}.`,
    next: '',
  };
}

function stream(reply: FastifyReply, cluster: SimulatedCluster, now: () => number): void {
  reply.hijack();
  const { raw } = reply;
  raw.writeHead(200, { 'content-type': 'text/event-stream' });
  const send = <K extends keyof EventData>(name: K, data: EventData[K]): void => {
    raw.write(`event: ${name}\ndata: ${JSON.stringify(data)}\n\n`);
  };
  let before = now();
  let version = cluster.cluster(before).ring.version;
  const timer = setInterval(() => {
    const t = now();
    send('heartbeat', { t, ids: [...cluster.beats(before, t)] });
    before = t;
    const next = cluster.cluster(t).ring.version;
    if (next !== version) send('topology', { version: next });
    version = next;
  }, 1000);
  raw.on('close', () => clearInterval(timer));
}
