import { type JoinedRing, type JoinRingOptions, joinRing, Read, Write } from '@ml/ring';
import { doBatch, doUntilQuorum } from '@ml/ring/request';
import type { FastifyInstance } from 'fastify';
import { keyOf, push, query, SHARD_SIZE } from './entries.ts';

/** Reads also ask the recent members of a shard, until repair has moved their entries. */
const LOOKBACK_MS = 60_000;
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
        { ring: ring.shuffleShard(tenant, SHARD_SIZE), operation: Write },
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
      ring.shuffleShardWithLookback(tenant, SHARD_SIZE, LOOKBACK_MS).replicationSetFor(Read),
      (ingester, { signal }) => query(ingester, tenant, signal),
      { runtime: options.kv.runtime },
    );
    return [...new Set(answers.flat())];
  });

  await ingesters.ready();
  await listen();
  return ingesters;
}
