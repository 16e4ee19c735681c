import { setTimeout as sleep } from 'node:timers/promises';
import type { Values } from '@ml/kv';
import type { RedisClientType } from '@redis/client';

const BATCH_SIZE = 100;
const POLL_MS = 200;
/** Each write is gossiped to all members. After a crash, the entries of up to this time are processed again. */
const CHECKPOINT_MS = 5000;

interface Consumer {
  readonly redis: Pick<RedisClientType, 'xRange'>;
  /** The id of each stream's last processed entry. */
  readonly offsets: Values<string>;
  readonly handle: (stream: string, id: string) => Promise<void>;
}

/** Processes a stream's entries in order, from its offset on, until the signal aborts. */
export async function consume(
  { redis, offsets, handle }: Consumer,
  stream: string,
  signal: AbortSignal,
): Promise<void> {
  let offset = (await offsets.get(stream)) ?? '0-0';
  let saved = { offset, at: performance.now() };
  const save = async (): Promise<void> => {
    if (offset !== saved.offset) await offsets.set(stream, offset);
    saved = { offset, at: performance.now() };
  };
  try {
    while (!signal.aborted) {
      const entries = (await redis.xRange(stream, `(${offset}`, '+', { COUNT: BATCH_SIZE })) ?? [];
      for (const { id } of entries) {
        await handle(stream, id);
        offset = id;
      }
      if (performance.now() - saved.at >= CHECKPOINT_MS) await save();
      if (entries.length < BATCH_SIZE) await sleep(POLL_MS, undefined, { signal });
    }
  } finally {
    // The stream's next task starts only after this write, and reads it.
    await save();
  }
}
