import type { KvClient } from '@ml/kv';
import { MlError, type Runtime, sleep } from '@ml/runtime';
import { onAbort } from '@ml/runtime/internal';

/** Time before a watch that ended or failed is set up again, in milliseconds. */
const REWATCH_MS = 1000;

export interface FollowOptions<T> {
  /** Names the ring in logs. */
  readonly name: string;
  readonly key: string;
  readonly client: Pick<KvClient<T>, 'watchKey'>;
  readonly runtime: Runtime;
}

/** Applies every value of a key in the KV store until it is closed. */
export class KeyFollower<T> {
  readonly #options: FollowOptions<T>;
  readonly #apply: (value: T | undefined) => void;
  readonly #stop = new AbortController();
  #following: Promise<void> = Promise.resolve();

  constructor(options: FollowOptions<T>, apply: (value: T | undefined) => void) {
    this.#options = options;
    this.#apply = apply;
  }

  /** Aborts when the follower is closed. */
  get closed(): AbortSignal {
    return this.#stop.signal;
  }

  /**
   * Resolves when the first value was applied. No change after that is missed: the key is watched before it is read. R-28
   * @param signal gives up waiting for the first value.
   */
  async start(signal: AbortSignal | undefined): Promise<void> {
    using _link = onAbort(signal, () => this.#stop.abort(signal?.reason));
    const values = this.#watch();
    try {
      const first = await values.next();
      this.#apply(first.done === true ? undefined : first.value);
    } catch (error) {
      this.#stop.abort(error);
      throw error;
    }
    this.#following = this.#follow(values);
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#following;
  }

  #watch(): AsyncIterator<T | undefined> {
    const { client, key } = this.#options;
    return client.watchKey(key, { signal: this.#stop.signal })[Symbol.asyncIterator]();
  }

  async #follow(first: AsyncIterator<T | undefined>): Promise<void> {
    const { runtime, name, key } = this.#options;
    const { signal } = this.#stop;
    let values = first;
    while (!signal.aborted) {
      try {
        for (let next = await values.next(); next.done !== true; next = await values.next()) {
          this.#apply(next.value);
        }
      } catch (error) {
        if (signal.aborted || MlError.is(error, 'ML_KV_CLOSED')) return;
        runtime.log.error({ ring: name, key, err: error }, 'watching the ring failed');
      }
      try {
        await sleep(runtime, REWATCH_MS, { signal });
      } catch (error) {
        if (!signal.aborted) throw error;
      }
      values = this.#watch();
    }
  }
}
