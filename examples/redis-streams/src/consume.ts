import { setTimeout as sleep } from 'node:timers/promises';
import type { RedisClientType } from '@redis/client';

const BATCH_SIZE = 100;
const POLL_MS = 200;

/**
 * Records an entry and advances the offset in one step, but only if the offset is still the one that the task has read.
 * RPUSH stands for the result of your work. It is not idempotent, so the list would show an entry that was recorded twice.
 */
const RECORD = `
  if (redis.call('GET', KEYS[1]) or '0-0') ~= ARGV[1] then return 0 end
  redis.call('RPUSH', KEYS[2], ARGV[2])
  redis.call('SET', KEYS[1], ARGV[2])
  return 1`;

/** Processes a stream's entries in order, from its offset on, until the signal aborts. After an error, `runPerKey()` calls it again. */
export async function consume(
  redis: Pick<RedisClientType, 'get' | 'xRange' | 'eval'>,
  stream: string,
  signal: AbortSignal,
): Promise<void> {
  const offsetKey = `offset:${stream}`;
  let offset = (await redis.get(offsetKey)) ?? '0-0';
  while (!signal.aborted) {
    const entries = (await redis.xRange(stream, `(${offset}`, '+', { COUNT: BATCH_SIZE })) ?? [];
    for (const { id } of entries) {
      // A whole batch of slow work could outlast the shutdown.
      if (signal.aborted) return;
      const keys = [offsetKey, `processed:${stream}`];
      if ((await redis.eval(RECORD, { keys, arguments: [offset, id] })) === 0)
        throw new RangeError(`Redis refused ${id} of ${stream}: the offset is no longer ${offset}`);
      offset = id;
      console.log(`processed ${id} of ${stream}`);
    }
    if (entries.length < BATCH_SIZE) await sleep(POLL_MS, undefined, { signal });
  }
}
