import { type JoinedRing, type JoinRingOptions, joinRing, Read, WriteNoExtend } from '@ml/ring';
import { doBatch, doUntilQuorum } from '@ml/ring/request';
import type { FastifyInstance } from 'fastify';
import { keyOf, push, query, SHARD_SIZE } from './entries.ts';

const LINES = { type: 'array', maxItems: 1000, items: { type: 'string', maxLength: 1000 } };

/** A distributor holds no data: it watches the ring, and calls the ingesters. */
export async function startDistributor(
  app: FastifyInstance,
  listen: () => Promise<unknown>,
  options: JoinRingOptions,
): Promise<JoinedRing> {
  const ingesters = await joinRing({ ...options, mode: 'observer' });
  const { ring } = ingesters;

  app.post<{ Params: { tenant: string }; Body: string[] }>(
    '/logs/:tenant',
    { schema: { body: LINES } },
    async ({ params: { tenant }, body }) => {
      const entries = body.map((line) => ({ tenant, line }));
      await doBatch(
        { ring: ring.shuffleShard(tenant, SHARD_SIZE), operation: WriteNoExtend },
        entries.map(keyOf),
        (ingester, indexes, { signal }) =>
          push(
            ingester,
            indexes.flatMap((at) => entries[at] ?? []),
            signal,
          ),
      );
      return { written: entries.length };
    },
  );

  app.get<{ Params: { tenant: string } }>('/logs/:tenant', async ({ params: { tenant } }) => {
    const answers = await doUntilQuorum(
      ring.shuffleShard(tenant, SHARD_SIZE).replicationSetFor(Read),
      (ingester, { signal }) => query(ingester, tenant, signal),
      { runtime: options.kv.runtime },
    );
    return [...new Set(answers.flat())];
  });

  app.delete<{ Params: { id: string } }>('/ingesters/:id', async ({ params: { id } }, reply) => {
    await ingesters.forget(id);
    return reply.code(204).send();
  });

  await ingesters.ready();
  await listen();
  return ingesters;
}
