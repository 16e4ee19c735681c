import assert from 'node:assert/strict';
import { createClient, type RedisClientType } from '@redis/client';

import { eventually } from './eventually.ts';
import { ManagedProcess } from './managed-process.ts';
import { freePort } from './ports.ts';

const STREAMS = Array.from({ length: 12 }, (_, at) => `orders:${at}`);

/** Ids of entries, for each stream. */
type Ids = readonly (readonly string[])[];

/** The Redis server of examples/redis-streams. It is the judge: it has the streams, and a list of what was processed. */
export class RedisStreams {
  readonly url: string;
  readonly #redis: RedisClientType;

  private constructor(url: string) {
    this.url = url;
    this.#redis = createClient({ url });
  }

  static async start(
    host: string,
    cleanup: AsyncDisposableStack,
    ...flags: string[]
  ): Promise<RedisStreams> {
    const port = await freePort();
    const own = ['--bind', host, '--port', `${port}`, '--protected-mode', 'no', '--save', ''];
    const args = [...own, ...flags];
    const server = await ManagedProcess.start({ name: 'redis', command: 'redis-server', args });
    await cleanup.use(server).line(/Ready to accept/);
    const streams = new RedisStreams(`redis://${host}:${port}`);
    await streams.#redis.connect();
    cleanup.defer(() => streams.#redis.close());
    return streams;
  }

  async send(...command: string[]): Promise<unknown> {
    return await this.#redis.sendCommand(command);
  }

  /** Adds entries during a change, and waits until the workers have caught up. */
  async underLoad(
    change: () => Promise<unknown>,
    everyMs = 100,
  ): Promise<{ added: Ids; processed: Ids }> {
    const redis = this.#redis;
    const produce = (): Promise<string[]> =>
      Promise.all(STREAMS.map((stream) => redis.xAdd(stream, '*', { item: 'tea' })));
    const producer = setInterval(produce, everyMs);
    await change().finally(() => clearInterval(producer));
    const newest = await produce();
    const caughtUp = async (): Promise<Ids> => {
      const lists = await Promise.all(
        STREAMS.map((one) => redis.lRange(`processed:${one}`, 0, -1)),
      );
      assert.deepEqual(
        lists.map((ids) => ids.at(-1)),
        newest,
      );
      return lists;
    };
    const wait = { what: 'the last entries', withinMs: 60_000, everyMs: 500 };
    const processed = await eventually(caughtUp, wait);
    const streams = await Promise.all(STREAMS.map((stream) => redis.xRange(stream, '-', '+')));
    return { added: streams.map((entries) => (entries ?? []).map(({ id }) => id)), processed };
  }
}
