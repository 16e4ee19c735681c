import type { Counter } from '@ml/metrics';
import { Deferred, errorMessage, LimitedLog, sleep } from '@ml/runtime';
import type { FeatureContext } from '../../peers/context.ts';
import type { Batch } from '../core/batch.ts';
import type { Entry, Table } from '../core/table.ts';
import { PushQueue } from '../replication/push-queue.ts';
import type { Generation, MapDatabase, StoredItem } from './store.ts';

/** How long writes are collected when nobody waits for them. */
const DELAY_MS = 100;
const RETRY_MS = 500;
/** An idle member saves nothing this often, to notice an outage or a restored backup. */
const HEARTBEAT_MS = 5000;
const PRUNE_INTERVAL_MS = 600_000;
/** A database that has lost more time than this is a restored backup, and every running member will rewrite it. */
const BACKUP_AGE_MS = 60_000;
const ENTRIES_PER_TURN = 5000;
const LOG_INTERVAL_MS = 60_000;

interface WriterOptions {
  readonly context: FeatureContext;
  readonly database: MapDatabase;
  readonly table: Table;
  readonly isExcluded: (map: string) => boolean;
}

/** Brings entries to the database in batches, retries through outages, and rewrites a database that has lost writes. */
export class Writer {
  readonly queue: PushQueue;
  readonly #options: WriterOptions;
  readonly #log: LimitedLog;
  readonly #errors: Counter;
  readonly #started = new Deferred<void>();
  /** The stamps at which a key had two values. */
  readonly #ties = new WeakMap<Entry, number>();
  readonly #onFailure = new Set<(error: unknown) => void>();
  #failure: { readonly error: unknown } | undefined;
  #generation: Generation | undefined;
  /** One save at a time, so that generations are comparable. */
  #saving: Promise<unknown> = Promise.resolve();
  #savedAt: number = Number.NEGATIVE_INFINITY;
  #prunedAt: number = Number.NEGATIVE_INFINITY;
  /** Since when the oldest write that a tick has seen is waiting. */
  #waitingSince: number | undefined;
  #isTidying: boolean = false;

  constructor(options: WriterOptions) {
    const { runtime, metrics } = options.context;
    this.#options = options;
    this.#errors = metrics.counter({
      name: 'ml_cluster_persist_errors_total',
      help: 'Queries to the store of maps that have failed.',
    });
    this.#log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
    this.queue = new PushQueue(
      runtime,
      (batch) => this.#send(batch),
      (drain) => runtime.timers.after(DELAY_MS, drain),
    );
  }

  /** The error of the last query, if that has failed. */
  get failure(): { readonly error: unknown } | undefined {
    return this.#failure;
  }

  get lagMs(): number {
    const now = this.#options.context.runtime.clock.now();
    return now - (this.#waitingSince ?? now);
  }

  /** Lets the queue flow. Before, stamps can still change. */
  start(): void {
    this.#started.resolve();
  }

  noteTie(entry: Entry): void {
    this.#ties.set(entry, entry.stamp);
  }

  /** Resolves when the writes so far are saved, to one map or to any. Rejects with the error of the next failed query. */
  async flush(map?: string): Promise<void> {
    const flushed = this.queue.flush(map);
    if (flushed === undefined) return;
    const result = new Deferred<unknown>();
    const onFailure = (error: unknown): void => result.reject(error);
    this.#onFailure.add(onFailure);
    void flushed.then((done) => result.resolve(done));
    try {
      await result.promise;
    } finally {
      this.#onFailure.delete(onFailure);
    }
  }

  /** Runs a query, and keeps track of outages. */
  async query<T>(run: () => Promise<T>): Promise<T> {
    const { runtime, signal } = this.#options.context;
    try {
      const result = await run();
      if (this.#failure !== undefined) runtime.log.info({}, 'the store of maps works again');
      this.#failure = undefined;
      return result;
    } catch (error) {
      this.#failure = { error };
      this.#errors.inc();
      if (!signal.aborted)
        this.#log.error({ reason: errorMessage(error) }, 'the store of maps has failed');
      for (const listener of this.#onFailure) listener(error);
      throw error;
    }
  }

  /** Call it every second after {@link start}. */
  tick(): void {
    const now = this.#options.context.runtime.clock.now();
    if (this.#waitingSince === undefined && this.queue.size > 0) {
      this.#waitingSince = now;
      void this.queue.flush()?.then(() => {
        this.#waitingSince = undefined;
      });
    }
    if (!this.#isTidying) void this.#tidy(now);
  }

  /**
   * Saves all entries again. Never rejects.
   * @param staleBefore then deletes what was last saved before this time of the database; `now` for all that it holds
   */
  async rewrite(staleBefore: number | 'now'): Promise<void> {
    const { context, table, isExcluded } = this.#options;
    const { runtime, signal } = context;
    const retried = async <T>(run: () => Promise<T>): Promise<T> => {
      for (;;) {
        try {
          return await run();
        } catch (_logged) {
          await sleep(runtime, RETRY_MS, { signal });
        }
      }
    };
    try {
      const before = staleBefore === 'now' ? await retried(() => this.#save([])) : staleBefore;
      let count = 0;
      for (const { name } of table.sizes()) {
        for (const entry of isExcluded(name) ? [] : table.entriesOf(name)) {
          this.queue.add(entry);
          count += 1;
          if (count % ENTRIES_PER_TURN === 0) await sleep(runtime, 0, { signal });
        }
      }
      await this.queue.flush();
      if (before > 0) await retried(() => this.#prune(before));
    } catch (_closed) {}
  }

  async #send(batch: Batch): Promise<void> {
    const { context, table } = this.#options;
    const { runtime, signal } = context;
    await this.#started.promise;
    const now = runtime.clock.now();
    const items = batch.items.map(({ map, key, stamp, json, ttlMs, endsAt }): StoredItem => {
      const entry = table.get(map, key);
      const isTieWinner = entry !== undefined && this.#ties.get(entry) === stamp;
      return { map, key, stamp, json, ttlMs, leftMs: endsAt - now, isTieWinner };
    });
    try {
      await this.#save(items);
    } catch (error) {
      await sleep(runtime, RETRY_MS, { signal });
      throw error;
    }
  }

  /** Returns the time of the database. */
  #save(items: readonly StoredItem[]): Promise<number> {
    const { context, database } = this.#options;
    const { runtime } = context;
    const save = async (): Promise<number> => {
      const { before, after } = await this.query(() => database.save(items));
      const known = this.#generation;
      this.#generation = after;
      this.#savedAt = runtime.clock.now();
      if (known !== undefined && (before?.count ?? 0) < known.count) {
        runtime.log.warn(
          {},
          'the store of maps has lost writes, as after a restore or a failover: rewriting it from memory',
        );
        void this.rewrite(known.at - (before?.at ?? 0) > BACKUP_AGE_MS ? known.at : 0);
      }
      return after.at;
    };
    const saved = this.#saving.then(save, save);
    this.#saving = saved;
    return saved;
  }

  async #prune(savedBefore: number): Promise<void> {
    const { context, database } = this.#options;
    let isDone: boolean = false;
    while (!isDone && !context.signal.aborted)
      isDone = await this.query(() => database.prune(savedBefore));
  }

  /** Never rejects. */
  async #tidy(now: number): Promise<void> {
    this.#isTidying = true;
    try {
      const isDue = now - this.#savedAt >= HEARTBEAT_MS || this.#failure !== undefined;
      if (isDue && this.queue.size === 0) await this.#save([]);
      else if (now - this.#prunedAt >= PRUNE_INTERVAL_MS && this.#failure === undefined) {
        this.#prunedAt = now;
        await this.#prune(0);
      }
    } catch (_logged) {}
    this.#isTidying = false;
  }
}
