import { errorMessage, onAbort, sleep, timeoutSignal, untilAborted } from '@ml/runtime';
import type { FeatureContext } from '../../peers/context.ts';
import { type Entry, heapOf, ROW_BYTES, type Table } from '../core/table.ts';
import { registerStoreMetrics } from './metrics.ts';
import { checkPersist, type PersistOptions } from './options.ts';
import { Savers } from './savers.ts';
import { type MapDatabase, type MapDatabaseOptions, type MapStore, PersistError } from './store.ts';
import { Writer } from './writer.ts';

const TICK_MS = 1000;
const RETRY_MS = 1000;
/** How long a start waits for the database's first answer, to fail fast on a wrong secret or a damaged file. */
const OPEN_LIMIT_MS = 5000;
const STOP_LIMIT_MS = 2000;
const MAX_LAG_MS = 5000;

export interface PersistenceOptions {
  readonly context: FeatureContext;
  readonly persist: PersistOptions<MapStore>;
  readonly secrets: readonly string[];
  readonly secretComments?: readonly string[] | undefined;
  readonly table: Table;
  readonly tombstoneTtlMs: number;
  /** Resolves when this member has caught up with the others. */
  readonly caughtUp: () => Promise<void> | undefined;
  /** Copies the maps of one member. False if that has failed. */
  readonly pull: (id: string) => Promise<boolean>;
  /** Called once, before reads continue. */
  readonly onRestored: () => void;
}

/**
 * Treats a database as one more replica. A member saves its own writes, and those of others unless they confirm that they
 * have. The first members of a cluster load it. See docs/design/persistence.md.
 */
export class Persistence {
  readonly #options: PersistenceOptions;
  readonly #excluded: ReadonlySet<string>;
  readonly #database: MapDatabase;
  readonly #writer: Writer;
  readonly #savers: Savers;
  readonly #startedAt: number;
  /** Other members' writes that the database may lack. */
  #unconfirmed = new Set<Entry>();
  #confirming: Promise<void> | undefined;
  #departures = 0;
  #reported = 0;
  #opened: Awaited<ReturnType<MapDatabase['open']>> | undefined;
  #restoring: Promise<void> | undefined;
  #isRestored: boolean = false;
  /** Why the maps cannot be restored, whatever the database does. */
  #fatal: PersistError | undefined;
  #isMergingStored: boolean = false;

  /** @throws {ClusterOptionsError} */
  constructor(options: PersistenceOptions) {
    const { context, persist, secrets, secretComments, table } = options;
    const { label, members, memory, signal } = context;
    checkPersist(persist);
    this.#options = options;
    this.#startedAt = context.runtime.clock.now();
    this.#excluded = new Set(persist.exclude);
    const scope: MapDatabaseOptions = { label, member: members.id, secrets, secretComments };
    // The public type of a store hides these two types.
    const database = persist.store.openMaps(scope as never) as MapDatabase;
    const writer = new Writer({ context, database, table, isExcluded: (map) => !this.covers(map) });
    this.#database = database;
    this.#writer = writer;
    this.#savers = new Savers({
      context,
      state: () => ({ id: this.#opened?.id, isRestored: this.#isRestored }),
      flush: () => writer.flush(),
    });
    // In an outage the queue keeps tombstones that the table has dropped.
    memory.add(() => Math.max(0, writer.queue.size - table.size) * ROW_BYTES, false);
    members.watch(({ type }) => {
      if (type !== 'leave') return;
      this.#departures += 1;
      this.#adopt(this.#takeUnconfirmed());
    });
    registerStoreMetrics(context, writer);
    onAbort(signal, () => {
      writer.queue[Symbol.dispose]();
      void database.close();
    });
  }

  /** The first step of a start. @throws {PersistError} when waiting for the database will not help */
  async open(signal: AbortSignal | undefined): Promise<void> {
    const what = 'opening the store of maps';
    const { runtime } = this.#options.context;
    using limit = timeoutSignal(runtime, { limitMs: OPEN_LIMIT_MS, what, signal });
    const opening = this.#open();
    opening.catch((_logged) => {});
    try {
      await untilAborted(opening, limit.signal, what);
    } catch (error) {
      if (!(error instanceof PersistError)) return;
      await this.#database.close();
      throw error;
    }
  }

  /** Call it when replication has started. */
  start(): void {
    const { runtime, signal } = this.#options.context;
    this.#savers.start();
    this.#restoring = this.#restore();
    this.#restoring.catch((_readsReportIt) => {});
    const ticks = runtime.timers.every(TICK_MS, () => this.#tick());
    onAbort(signal, () => ticks[Symbol.dispose]());
  }

  /** What a read has to wait for, if anything. Rejects with a `PersistError` if it would wait in vain. */
  get restoring(): Promise<void> | undefined {
    return this.#isRestored ? undefined : this.#restoring;
  }

  get isRestored(): boolean {
    return this.#isRestored;
  }

  /** One sentence for `status()`. */
  get problem(): string | undefined {
    const { failure, lagMs, queue } = this.#writer;
    if (this.#fatal !== undefined) return this.#fatal.message;
    const unsaved = `${queue.size} writes are unsaved`;
    if (failure !== undefined)
      return `the store of maps has failed, and ${unsaved}: ${errorMessage(failure.error)}`;
    if (lagMs < MAX_LAG_MS) return undefined;
    return `the store of maps is ${Math.round(lagMs / 1000)} s behind, and ${unsaved}`;
  }

  /** Why the member is not ready. @throws {PersistError} when it will never be */
  waitingFor(): string | undefined {
    if (this.#fatal !== undefined) throw this.#fatal;
    return this.#isRestored ? undefined : (this.problem ?? 'the maps are being loaded');
  }

  covers(map: string): boolean {
    return !this.#excluded.has(map);
  }

  /** This member has written an entry. */
  written(entry: Entry): void {
    if (this.covers(entry.map)) this.#writer.queue.add(entry);
  }

  /** An entry has changed, but not by a write of this member. */
  merged(entry: Entry, oldJson: string | undefined, oldStamp: number): void {
    if (this.#isMergingStored || !this.covers(entry.map)) return;
    const hadSameStamp = oldJson !== undefined && oldStamp === entry.stamp;
    // The stored value expires by itself.
    if (hadSameStamp && entry.json === undefined && entry.ttlMs > 0) return;
    if (hadSameStamp && entry.json !== undefined && entry.json !== oldJson) {
      this.#writer.noteTie(entry);
      this.#writer.queue.add(entry);
    } else this.#unconfirmed.add(entry);
  }

  /** Resolves when the database has this member's writes to a map so far. @throws {PersistError} */
  async saved(map: string): Promise<void> {
    if (!this.covers(map)) return;
    const { failure } = this.#writer;
    try {
      if (failure !== undefined) throw failure.error;
      await this.#writer.flush(map);
    } catch (cause) {
      if (this.#options.persist.onOutage === 'continue') return;
      throw new PersistError(
        `a write is in memory but not in the store of maps, which has failed: ${errorMessage(cause)}`,
        { cause },
      );
    }
  }

  /** Saves what is left, and says whether that has succeeded. Gives up at the first failure. Never rejects. */
  async finish(limitMs: number): Promise<boolean> {
    const what = 'saving the maps';
    const { runtime, signal } = this.#options.context;
    const { queue } = this.#writer;
    using limit = timeoutSignal(runtime, { limitMs, what, signal });
    const save = async (): Promise<void> => {
      await this.#confirming;
      await this.#confirm();
      if (queue.size > 0 && !this.#isRestored) await this.#restoringOrFailure();
      if (queue.size > 0) await this.#writer.flush();
    };
    await untilAborted(save(), limit.signal, what).catch((_reportedByTheCaller) => {});
    return this.#isRestored && queue.size === 0;
  }

  /** Saves the last writes, and logs those that are lost unless another member saves them. Never rejects. */
  async stop(): Promise<void> {
    const { queue } = this.#writer;
    await this.finish(STOP_LIMIT_MS);
    const { failure } = this.#writer;
    if (queue.size === 0 || queue.size === this.#reported) return;
    this.#reported = queue.size;
    this.#options.context.runtime.log.error(
      { unsaved: queue.size, reason: failure && errorMessage(failure.error) },
      'stopping with map writes that the store lacks: they are lost unless another member saves them',
    );
  }

  async #restoringOrFailure(): Promise<void> {
    const { failure } = this.#writer;
    if (failure !== undefined) throw failure.error;
    await this.#restoring;
  }

  async #open(): Promise<void> {
    this.#opened ??= await this.#writer.query(() => this.#database.open());
  }

  #tick(): void {
    if (!this.#isRestored) return;
    if (this.#opened === undefined) this.#open().catch((_logged) => {});
    else this.#writer.tick();
    this.#confirming ??= this.#confirm().then(() => {
      this.#confirming = undefined;
    });
  }

  /** Never rejects. */
  async #confirm(): Promise<void> {
    if (this.#unconfirmed.size === 0) return;
    const entries = this.#takeUnconfirmed();
    const departures = this.#departures;
    if (!(await this.#savers.haveSaved()) || departures !== this.#departures) this.#adopt(entries);
  }

  #takeUnconfirmed(): ReadonlySet<Entry> {
    const entries = this.#unconfirmed;
    this.#unconfirmed = new Set();
    return entries;
  }

  #adopt(entries: ReadonlySet<Entry>): void {
    for (const entry of entries) this.#writer.queue.add(entry);
  }

  async #restore(): Promise<void> {
    const { context, caughtUp, onRestored } = this.#options;
    const { runtime, signal } = context;
    for (;;) {
      await caughtUp();
      try {
        if (!(await this.#copyFromPeer())) await this.#load();
        break;
      } catch (_logged) {
        if (this.#fatal !== undefined) throw this.#fatal;
      }
      await sleep(runtime, RETRY_MS, { signal });
    }
    this.#isRestored = true;
    onRestored();
    this.#writer.start();
    this.#tick();
  }

  /** A running cluster knows better than the database, which may be down or a restored backup. */
  async #copyFromPeer(): Promise<boolean> {
    for (const id of await this.#savers.restored()) if (await this.#options.pull(id)) return true;
    return false;
  }

  async #load(): Promise<void> {
    const { context, tombstoneTtlMs } = this.#options;
    const { runtime, signal } = context;
    await this.#open();
    const { idleMs = 0 } = this.#opened ?? {};
    const idleS = Math.round(idleMs / 1000);
    const hasLiveData = this.#unconfirmed.size > 0 && this.#savers.hasOutsider;
    if (idleMs > tombstoneTtlMs && hasLiveData) {
      runtime.log.warn(
        { idleS },
        'the store of maps is older than deletes are remembered: replacing it with the maps of the running members',
      );
      void this.#writer.rewrite('now');
      return;
    }
    let items = 0;
    for (let cursor: string | undefined = ''; cursor !== undefined && !signal.aborted; ) {
      const after: string = cursor;
      const page = await this.#writer.query(() => this.#database.load(after));
      this.#merge(page.items);
      items += page.items.length;
      cursor = page.next;
    }
    const level = idleMs > tombstoneTtlMs ? 'warn' : 'info';
    runtime.log[level]({ items, lastSavedSecondsAgo: idleS }, 'loaded the maps from their store');
  }

  /** @throws {PersistError} when the memory budget is used up */
  #merge(items: Awaited<ReturnType<MapDatabase['load']>>['items']): void {
    const { context, table } = this.#options;
    const { runtime, members, memory } = context;
    const now = runtime.clock.now();
    let latest = 0;
    for (const { map, key, stamp, json, ttlMs, leftMs } of items) {
      if (!this.covers(map)) continue;
      const isNew = json !== undefined && table.get(map, key) === undefined;
      if (isNew && !memory.hasRoomToReplicate(heapOf({ key, json }, 0))) {
        this.#fatal = new PersistError(
          `the stored maps do not fit memory.maxBytes, which is ${memory.settings.maxBytes}; raise the heap limit or that option, or list a map in persist.exclude`,
        );
        runtime.log.error({}, this.#fatal.message);
        throw this.#fatal;
      }
      this.#isMergingStored = true;
      table.merge({ map, key, stamp, json, ttlMs, endsAt: now + leftMs });
      this.#isMergingStored = false;
      latest = Math.max(latest, stamp);
    }
    // Every write of this process, even one that came before the load, is later than those stored.
    members.writeClock.observe(latest + now - this.#startedAt + 2);
  }
}
