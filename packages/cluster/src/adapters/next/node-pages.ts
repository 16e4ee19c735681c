import { deserialize, serialize } from 'node:v8';
import type { Runtime } from '@ml/runtime';
import { LimitedLog, timeoutSignal, untilAborted } from '@ml/runtime/internal';
import type { Cluster } from '../../api.ts';
import type { ShardedMap } from '../../sharded/types.ts';

/** How long a request waits for a replica that does not answer. The wait grows while members are busy. */
export const PEER_TIMEOUT_MS = 2000;
const MAX_BYTES = 64 * 1024 * 1024;
const LOG_INTERVAL_MS = 60_000;
const HAS_PAGE = 'next:has-page';

/** What `res.revalidate()` has rendered for a path of the Pages Router. */
export interface Page {
  /** Null if it was not found. */
  readonly value: object | null;
  readonly cacheControl: unknown;
}

/** Rendered pages, by the id of their revalidation. No method rejects: without a page, a replica renders its own. */
export class SharedPages {
  readonly #cluster: Cluster;
  readonly #progress: Pick<Runtime, 'timers'>;
  readonly #log: LimitedLog;
  readonly #pages: ShardedMap<Uint8Array>;

  constructor(cluster: Cluster, progress: Pick<Runtime, 'timers'>) {
    this.#cluster = cluster;
    this.#progress = progress;
    this.#log = new LimitedLog(cluster.kv.runtime, { intervalMs: LOG_INTERVAL_MS });
    this.#pages = cluster.shardedMap('next:pages', { evict: true, maxBytes: MAX_BYTES });
  }

  get(id: string): Promise<Page | undefined> {
    return this.#attempt(async () => {
      const bytes = await this.#pages.get(id);
      return bytes && deserialize(bytes);
    });
  }

  async set(id: string, page: Page, ttlMs: number): Promise<void> {
    await this.#attempt(() => this.#pages.set(id, serialize(page), { ttlMs }));
  }

  async delete(id: string): Promise<void> {
    await this.#attempt(() => this.#pages.delete(id));
  }

  /** Answers {@link isCachedByPeer} for the others. */
  serve(isCached: (key: string) => Promise<boolean>): void {
    this.#cluster.handle(HAS_PAGE, (key) => isCached(String(key)));
  }

  /** Whether another replica has this key in its own cache. Members that run no site refuse the request. */
  async isCachedByPeer(key: string): Promise<boolean> {
    const { members, self } = this.#cluster;
    using limit = timeoutSignal(this.#progress, { limitMs: PEER_TIMEOUT_MS, what: HAS_PAGE });
    const answers = await Promise.allSettled(
      members
        .filter(({ id }) => id !== self.id)
        .map((peer) => this.#cluster.request(peer, HAS_PAGE, key, { signal: limit.signal })),
    );
    return answers.some((answer) => answer.status === 'fulfilled' && answer.value === true);
  }

  async #attempt<T>(work: () => Promise<T>): Promise<T | undefined> {
    const what = 'sharing a page';
    using limit = timeoutSignal(this.#progress, { limitMs: PEER_TIMEOUT_MS, what });
    try {
      return await untilAborted(work(), limit.signal, what);
    } catch (err) {
      this.#log.warn({ err }, 'could not share a revalidated page, so each replica renders it');
      return undefined;
    }
  }
}
