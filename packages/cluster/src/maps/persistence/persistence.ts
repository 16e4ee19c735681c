import { errorMessage } from '@ml/runtime';
import { onAbort, timeoutSignal, untilAborted } from '@ml/runtime/internal';
import { EXPLAIN_MS } from '../../base/waits.ts';
import { type Entry, ROW_BYTES } from '../core/table.ts';
import { Admission } from './admission.ts';
import { LineageGuard } from './lineage-guard.ts';
import { LineageError } from './lineage-rules.ts';
import { registerStoreMetrics } from './metrics.ts';
import { checkPersist } from './options.ts';
import { assemble, type Parts, type PersistenceOptions } from './parts.ts';
import { Reconciler } from './reconciler.ts';
import { type RoundKind, Rounds } from './rounds.ts';
import type { SaverState } from './savers.ts';
import { Startup } from './startup.ts';
import { PersistError } from './store.ts';

const TICK_MS = 1000;
/** How long a start waits for the database's first answer, to fail fast on a wrong secret or a damaged file. */
const OPEN_LIMIT_MS = 5000;
/** How long reads wait for the database after a pause of this member. They wait as long for the peers. */
const REFRESH_LIMIT_MS = 5000;
/** How long a write to an excluded map waits for the checkpoint that voids the map's rows. */
const VOID_LIMIT_MS = 2000;
const STOP_LIMIT_MS = 2000;
const MAX_LAG_MS = 5000;

/** Treats a database as one more replica of the maps. See docs/cluster/design/persistence.md. */
export class Persistence {
  readonly guard: LineageGuard;
  readonly #parts: Parts;
  readonly #reconciler: Reconciler;
  readonly #rounds: Rounds;
  readonly #startup: Startup;
  /** `filling`: it answers reads, but is not ready until its database has the cluster's maps, or has failed. */
  #stage: 'restoring' | 'filling' | 'serving' = 'restoring';
  /** What reads wait for. Defined while the stage is `restoring`, and for a while after a pause. */
  #loading: Promise<void> | undefined;
  #voiding: Promise<unknown> | undefined;
  /** Why the table lacks rows although the database is reachable. In the stage `restoring`, this error is final. */
  #obstacle: PersistError | undefined;
  /** How many writes were unsaved at the last {@link stop}. */
  #unsavedAtStop: number | undefined;

  /** @throws {ClusterOptionsError} */
  constructor(options: PersistenceOptions) {
    const { context, persist, table } = options;
    const { members, memory, signal } = context;
    const { secrets: _secrets, secretComments: _comments, ...given } = persist;
    checkPersist({ ...given, store: persist.store });
    this.#parts = this.#assemble(options);
    const { mergeLineage } = persist;
    const admission = new Admission(this.#parts, mergeLineage);
    this.guard = new LineageGuard(this.#parts, {
      admission,
      mergeLineage,
      state: () => this.#state(),
      onMerged: () => this.#runIfServing(),
      onRefused: (error) => this.#fail(error),
    });
    this.#reconciler = new Reconciler(this.#parts, admission);
    this.#rounds = new Rounds(this.#parts, this.#reconciler, persist.recoverDropped);
    this.#startup = new Startup(this.#parts, {
      reconciler: this.#reconciler,
      rounds: this.#rounds,
      guard: this.guard,
      peerWaitMs: persist.peerWaitMs,
    });
    const { writer, database } = this.#parts;
    // In an outage the queue keeps tombstones that the table has dropped.
    memory.add(() => Math.max(0, this.#unsaved - table.size) * ROW_BYTES, false);
    members.watch(({ type }) => {
      if (type !== 'leave') return;
      this.#rounds.onDeparture();
      this.#runIfServing();
    });
    options.context.members.health.watchAbsence((absence) =>
      this.#onAbsence(absence === 'excluded'),
    );
    registerStoreMetrics(context, writer);
    onAbort(signal, () => {
      writer.queue[Symbol.dispose]();
      void database.close();
    });
  }

  /** The first step of a start. @throws {PersistError} when waiting for the database will not help */
  async open(signal: AbortSignal | undefined): Promise<void> {
    const what = 'opening the store of maps';
    const { runtime } = this.#parts.context;
    using limit = timeoutSignal(runtime, { limitMs: OPEN_LIMIT_MS, what, signal });
    using _slow = runtime.timers.after(EXPLAIN_MS, () =>
      runtime.log.warn(
        { reason: 'the store of maps has not answered' },
        'this member is not ready yet',
      ),
    );
    const opening = this.#reconciler.open();
    opening.catch((_logged) => {});
    try {
      await untilAborted(opening, limit.signal, what);
    } catch (error) {
      if (!(error instanceof PersistError)) return;
      await this.#parts.database.close();
      throw error;
    }
  }

  /** Call it when replication has started. */
  start(): void {
    const { runtime, signal } = this.#parts.context;
    this.#parts.savers.start();
    this.#loading = this.#restore();
    this.#loading.catch((_readsReportIt) => {});
    const ticks = runtime.timers.every(TICK_MS, () => this.#tick());
    onAbort(signal, () => ticks[Symbol.dispose]());
  }

  /** What a read has to wait for, if anything. Rejects with a `PersistError` if it would wait in vain. */
  get loading(): Promise<void> | undefined {
    return this.#loading;
  }

  get isRestored(): boolean {
    return this.#stage !== 'restoring';
  }

  /** Why the member is not ready. */
  get waitingFor(): string | undefined {
    if (this.#stage === 'serving') return this.#obstacle?.message;
    if (this.#stage === 'filling') return 'the maps are being saved to their store';
    return this.problem ?? this.#startup.waitingFor ?? 'the maps are being loaded';
  }

  /** Why the member will never be ready. */
  get fatal(): PersistError | undefined {
    return this.isRestored ? undefined : this.#obstacle;
  }

  /** One sentence for `status()`. */
  get problem(): string | undefined {
    const { writer, unreplicated } = this.#parts;
    const { failure, lagMs, queue } = writer;
    if (this.#obstacle !== undefined) return this.#obstacle.message;
    const unsaved = `${queue.size} writes are unsaved`;
    if (failure !== undefined)
      return `the store of maps has failed, and ${unsaved}: ${errorMessage(failure.error)}`;
    if (lagMs >= MAX_LAG_MS)
      return `the store of maps is ${Math.round(lagMs / 1000)} s behind, and ${unsaved}`;
    const [otherWriter] = unreplicated.lasting;
    return (
      otherWriter && `${otherWriter} saves to the store of maps, but is no member of this cluster`
    );
  }

  /** This member has written an entry. */
  written(entry: Entry): void {
    if (this.#parts.covers(entry.map)) this.#parts.writer.queue.add(entry);
    else this.#onExcludedChange(entry.map);
  }

  /** Called when an entry has changed other than by a write of this member. */
  merged(entry: Entry, oldJson: string | undefined, oldStamp: number): void {
    const { reader, writer } = this.#parts;
    const hadSameStamp = oldJson !== undefined && oldStamp === entry.stamp;
    // The stored value expires by itself.
    const hasExpired = hadSameStamp && entry.json === undefined && entry.ttlMs > 0;
    if (reader.isMerging || hasExpired) return;
    if (!this.#parts.covers(entry.map)) this.#onExcludedChange(entry.map);
    else if (hadSameStamp && entry.json !== undefined && entry.json !== oldJson) {
      writer.noteTie(entry);
      writer.queue.add(entry);
    } else this.#rounds.receive(entry);
  }

  /** Called when the table had no room for a value, of which the database may now have the only copy. */
  overflowed(): void {
    if (!this.#parts.reader.isMerging) this.#reconciler.invalidate();
  }

  /** Whether a peer may save a map to a database that this member does not save it to. */
  isSavedElsewhere(map: string): boolean {
    return this.#parts.savers.saversElsewhere(map, this.#parts.covers(map)).length > 0;
  }

  /**
   * Resolves when each database in use has this member's writes to a map so far.
   * @param replicated resolves when the peers have them
   * @throws {PersistError}
   */
  saved(map: string, replicated: Promise<unknown>): Promise<unknown> {
    const isCovered = this.#parts.covers(map);
    return Promise.all([
      isCovered ? this.#savedHere(map) : this.#voiding,
      replicated.then(() => this.#parts.savers.saveElsewhere(map, isCovered)),
    ]);
  }

  /** Saves what is left, and says whether the database has all maps. Gives up at the first failure. Never rejects. */
  async finish(limitMs: number): Promise<boolean> {
    const { writer } = this.#parts;
    const save = async (): Promise<void> => {
      if (!this.isRestored && writer.queue.size > 0 && writer.failure === undefined)
        await this.#loading;
      if (!this.isRestored) return;
      // Even an idle member has to notice a restore, but a database that has gone silent must not hold it up.
      const isIdle = this.#unsaved === 0 && writer.generation > 0;
      if (isIdle && !(await this.#within(STOP_LIMIT_MS, writer.save([])))) return;
      await this.#run('last');
    };
    await this.#within(limitMs, save());
    return this.isRestored && this.#reconciler.isReconciled && this.#unsaved === 0;
  }

  /** Saves the last writes, and logs those that are lost unless another member saves them. Never rejects. */
  async stop(): Promise<void> {
    const { writer, context } = this.#parts;
    const reported = this.#unsavedAtStop;
    if (reported === 0 && this.#unsaved === 0) return;
    writer.signOff();
    await this.finish(STOP_LIMIT_MS);
    const isIncomplete = this.isRestored && !this.#reconciler.isReconciled;
    const unsaved = isIncomplete ? this.#parts.table.size : writer.queue.size;
    this.#unsavedAtStop = unsaved;
    if (unsaved === 0 || unsaved === reported) return;
    context.runtime.log.error(
      { unsaved, reason: writer.failure && errorMessage(writer.failure.error) },
      'stopping with map writes that the store lacks: they are lost unless another member saves them',
    );
  }

  get #unsaved(): number {
    return this.#parts.writer.queue.size + this.#rounds.unconfirmed;
  }

  #assemble(options: PersistenceOptions): Parts {
    return assemble(options, {
      state: () => this.#state(),
      onLoss: () => this.#reconciler.reclaim(this.#state()),
      flush: async (needsNewSave) => {
        const { writer } = this.#parts;
        // A member that has never saved, because it started during an outage, answers at once. Before its first save it
        // asks its peers to flush, so two such members would otherwise wait for each other.
        if (this.guard.isQuarantined || (this.isRestored && writer.generation === 0)) return;
        await writer.flush();
        if (needsNewSave && writer.generation > 0) await writer.save([]);
      },
      save: async (map) => {
        const { writer } = this.#parts;
        if (!this.isRestored || !this.#reconciler.isReconciled) return;
        this.#rounds.adopt(map);
        if (writer.failure === undefined) await writer.flush(map);
      },
    });
  }

  #state(): SaverState {
    const { writer, unreplicated } = this.#parts;
    const { opened, isReconciled, wantsTurn } = this.#reconciler;
    return {
      id: opened?.id,
      isRestored: this.isRestored,
      isReconciled: isReconciled && !this.guard.isQuarantined,
      wantsTurn: wantsTurn && !this.guard.isQuarantined,
      keepsLineage: true,
      isFailing: (writer.failure ?? this.#obstacle) !== undefined,
      generation: writer.generation,
      openedAt: opened?.now ?? 0,
      exclude: this.#parts.persist.exclude ?? [],
      lookedAt: unreplicated.lookedAt,
      unreadSince: unreplicated.unreadSince,
    };
  }

  async #restore(): Promise<void> {
    const { writer } = this.#parts;
    try {
      const obstacle = await this.#startup.run();
      if (this.guard.isQuarantined) throw this.#obstacle;
      this.#obstacle = obstacle;
    } catch (error) {
      if (error instanceof PersistError) this.#fail(error);
      throw error;
    }
    const hasWork = this.#unsaved > 0 || this.#parts.persist.recoverDropped !== undefined;
    this.#stage = hasWork && this.#reconciler.isReconciled ? 'filling' : 'serving';
    this.#loading = undefined;
    this.#parts.onRestored();
    writer.start();
    void this.#run('full').then(() => {
      if (this.#stage === 'filling') this.#stage = 'serving';
    });
  }

  /** Stops this member from serving maps, for good. */
  #fail(error: PersistError): void {
    if (this.guard.isQuarantined) return;
    this.guard.isQuarantined = error instanceof LineageError;
    this.#stage = 'restoring';
    this.#obstacle = error;
    this.#loading = Promise.reject(error);
    this.#loading.catch((_readsReportIt) => {});
    this.#parts.context.runtime.log.error({}, error.message);
  }

  #runIfServing(): void {
    if (this.isRestored && this.#unsavedAtStop === undefined) void this.#run('full');
  }

  #tick(): void {
    if (!this.isRestored || this.#unsavedAtStop !== undefined) return;
    // If this member has just stalled, this call makes `Health` report it before the round starts.
    void this.#parts.context.members.health.untilConfirmed();
    this.#parts.writer.tick();
    if (!this.#rounds.isBusy) void this.#run('routine');
  }

  /** Whether the round has succeeded. Never rejects. */
  async #run(kind: RoundKind): Promise<boolean> {
    try {
      await this.#rounds.run(kind);
      if (!this.isRestored) return false;
      const isComplete = this.#parts.unreplicated.unreadSince === undefined;
      if (isComplete && this.#reconciler.isReconciled) this.#obstacle = undefined;
      return true;
    } catch (error) {
      const isOfQuery = error === this.#parts.writer.failure?.error;
      const isObstacle =
        error instanceof LineageError || (error instanceof PersistError && !isOfQuery);
      if (isObstacle && this.isRestored) this.#obstacle = error;
      return false;
    }
  }

  #onAbsence(holdsReads: boolean): void {
    this.#rounds.onAbsence();
    if (!this.isRestored || this.#unsavedAtStop !== undefined) return;
    const round = this.#run('full');
    if (!holdsReads || this.#parts.writer.failure !== undefined) return;
    const loading = this.#within(REFRESH_LIMIT_MS, round).then(() => {
      if (this.#loading === loading) this.#loading = undefined;
    });
    this.#loading = loading;
  }

  /** Marks the rows of an excluded map as void. They would undo this change if the map were ever persisted again. */
  #onExcludedChange(map: string): void {
    const { voidMaps } = this.#reconciler;
    if (voidMaps.has(map) || this.#parts.savers.someoneSaves(map)) return;
    voidMaps.add(map);
    const recorded = async (): Promise<unknown> => {
      await this.#loading;
      return this.isRestored && this.#parts.writer.failure === undefined && this.#run('full');
    };
    this.#voiding = this.#within(VOID_LIMIT_MS, recorded());
  }

  async #savedHere(map: string): Promise<void> {
    const { writer } = this.#parts;
    try {
      if (writer.failure !== undefined) throw writer.failure.error;
      await writer.flush(map);
    } catch (cause) {
      if (this.#parts.persist.onOutage === 'continue') return;
      throw new PersistError(
        `a write is in memory but not in the store of maps, which has failed: ${errorMessage(cause)}`,
        { cause },
      );
    }
  }

  /** The result of some work, unless it fails or takes too long. Never rejects. */
  async #within<T>(limitMs: number, work: Promise<T>): Promise<T | undefined> {
    const what = 'waiting for the store of maps';
    const { runtime, signal } = this.#parts.context;
    using limit = timeoutSignal(runtime, { limitMs, what, signal });
    work.catch((_afterTheLimit) => {});
    return await untilAborted(work, limit.signal, what).catch((_reportedByTheCaller) => undefined);
  }
}
