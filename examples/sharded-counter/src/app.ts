import { hashKey, type InstanceDesc, Reporting, type Ring, Write } from '@ml/ring';
import fastify, { type FastifyInstance } from 'fastify';
import { CounterStore, type Counts } from './counter-store.ts';

interface Key {
  readonly key: string;
}

interface Identity {
  /** The instance's id in the ring. */
  readonly id: string;
  /** Differs after a restart, which must not count in the slot of the previous process. */
  readonly process: string;
}

/** Marks a request that another process has passed on. It is not passed on again. */
const FORWARDED = 'x-forwarded-by';
/** The ring leaves out an instance that is silent for this long, so there is no point in waiting longer. */
const ANSWER_LIMIT_MS = 5000;

/**
 * The HTTP server of one process. Any process can be asked: it finds the owner of the counter in the ring and passes the
 * request on. The owner counts, and sends the result to the other replicas before it answers.
 */
export function createApp({ id: self, process }: Identity, ring: Ring): FastifyInstance {
  const counters = new CounterStore();
  const app = fastify();

  app.post<{ Params: Key }>('/counters/:key', async (request, reply) => {
    const { key } = request.params;
    if (request.headers[FORWARDED] !== undefined) return await count(key);
    for (const owner of replicas(key)) {
      const answer =
        owner.id === self ? await count(key) : await ask(owner, `/counters/${key}`, 'POST');
      if (answer !== undefined) return answer;
    }
    return reply.code(503).send({ error: `no replica of ${key} answers` });
  });

  app.get<{ Params: Key }>('/counters/:key', async (request) => {
    const { key } = request.params;
    return { key, total: await totalOf(key) };
  });

  app.get<{ Params: Key }>('/replicas/:key', async ({ params }) => counters.countsOf(params.key));

  app.put<{ Params: Key; Body: Counts }>('/replicas/:key', async (request) => {
    counters.merge(request.params.key, request.body);
    return {};
  });

  function replicas(key: string): readonly InstanceDesc[] {
    return ring.get(hashKey(key), Write).instances;
  }

  async function count(key: string): Promise<{ owner: string; total: number }> {
    const counts = counters.increment(key, process);
    const others = replicas(key).filter(({ id }) => id !== self);
    await Promise.all(others.map((other) => ask(other, `/replicas/${key}`, 'PUT', counts)));
    return { owner: self, total: await totalOf(key) };
  }

  /** Asks all instances, because the ring moves no data: after a scale-up, earlier replicas have counts too. */
  async function totalOf(key: string): Promise<number> {
    const others = ring.getAllHealthy(Reporting).instances.filter(({ id }) => id !== self);
    const answers = await Promise.all(others.map((other) => ask(other, `/replicas/${key}`, 'GET')));
    for (const counts of answers) counters.merge(key, counts ?? {});
    return counters.total(key);
  }

  async function ask(
    { addr }: InstanceDesc,
    path: string,
    method: string,
    body?: Counts,
  ): Promise<Counts | undefined> {
    try {
      const answer = await fetch(`http://${addr}${path}`, {
        method,
        headers: { [FORWARDED]: self, ...(body && { 'content-type': 'application/json' }) },
        signal: AbortSignal.timeout(ANSWER_LIMIT_MS),
        ...(body && { body: JSON.stringify(body) }),
      });
      return answer.ok ? JSON.parse(await answer.text()) : undefined;
    } catch (error) {
      app.log.info({ err: error, addr }, 'a replica does not answer');
      return undefined;
    }
  }

  return app;
}
