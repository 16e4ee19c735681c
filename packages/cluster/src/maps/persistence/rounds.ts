import { sleep } from '@ml/runtime';
import { LimitedLog } from '@ml/runtime/internal';
import type { Entry } from '../core/table.ts';
import type { Checkpoint } from './checkpoint.ts';
import type { Parts } from './parts.ts';
import type { Reconciler, Result } from './reconciler.ts';
import { recoverDropped } from './recovery.ts';
import type { Saved } from './store.ts';

/** An idle member writes a checkpoint this often, and so notices an outage, a restore or an unreplicated writer. */
const CHECKPOINT_INTERVAL_MS = 5000;
const PRUNE_INTERVAL_MS = 600_000;
/** A row stays until the table has purged its tombstone, and a checkpoint says so. */
const PRUNE_DELAY_MS = 2000;
/** The pause after a scan of the database, as a multiple of the scan's duration. */
const SCAN_PAUSE = 4;
const TURN_POLL_MS = 100;
const LOG_INTERVAL_MS = 600_000;

/** `routine` does what is due. `full` also writes a checkpoint. `last` is as `full`, but reads nothing. */
export type RoundKind = 'routine' | 'full' | 'last';

/**
 * The periodic work of a serving member. It saves the writes that its peers have not saved, writes checkpoints, and
 * reads the rows of `UnreplicatedWriters`.
 */
export class Rounds {
  readonly #parts: Parts;
  readonly #reconciler: Reconciler;
  readonly #log: LimitedLog;
  /** Other members' writes that the database may lack. Each is confirmed by all peers, or moves to the writer's queue. */
  #unconfirmed = new Set<Entry>();
  /** The unconfirmed writes about which the peers are being asked. */
  #confirming = new Set<Entry>();
  /** Maps that were copied before the first save, and are unconfirmed as a whole. A full heap has no room to list their entries. */
  readonly #copiedMaps = new Set<string>();
  /** A member has gone since the last confirmation, and cannot confirm its writes. */
  #hasLostMember: boolean = false;
  /**
   * Whether any peer has ever used another database. The last replica to stop has no peers left, but its file is still
   * one of several.
   */
  #hadSiblings: boolean = false;
  #wasAbsent: boolean = false;
  /**
   * Whether this member may revoke other secrets of the database. False after another cluster has used it, whose
   * secrets must keep working, until a member leaves.
   */
  #mayRevoke: boolean = true;
  /** Rounds run one after the other. */
  #last: Promise<unknown> = Promise.resolve();
  #pending = 0;
  /** The last checkpoint's `peers` and `voidMaps` as JSON, to detect a change. */
  #marks = '';
  #checkpointAt: number = Number.NEGATIVE_INFINITY;
  #prunedAt: number = Number.NEGATIVE_INFINITY;
  #scanAfter: number = Number.NEGATIVE_INFINITY;
  /** The batch of dropped values that has yet to be recovered. */
  #toRecover: string | undefined;

  constructor(parts: Parts, reconciler: Reconciler, toRecover: string | undefined) {
    this.#toRecover = toRecover;
    this.#parts = parts;
    this.#reconciler = reconciler;
    this.#log = new LimitedLog(parts.context.runtime, { intervalMs: LOG_INTERVAL_MS });
  }

  get isBusy(): boolean {
    return this.#pending > 0;
  }

  get unconfirmed(): number {
    return this.#unconfirmed.size + this.#confirming.size + this.#copiedMaps.size;
  }

  /** A peer has sent an entry. */
  receive(entry: Entry): void {
    if (this.#parts.writer.generation === 0) this.#copiedMaps.add(entry.map);
    else this.#unconfirmed.add(entry);
  }

  onDeparture(): void {
    this.#hasLostMember = true;
    this.#mayRevoke = true;
  }

  /** Called when the others may have declared this member dead. */
  onAbsence(): void {
    this.#wasAbsent = true;
  }

  /** Queues the received entries of a map without asking whether a peer has saved them. */
  adopt(map: string): void {
    for (const entries of [this.#confirming, this.#unconfirmed]) {
      for (const entry of entries) {
        if (entry.map !== map) continue;
        entries.delete(entry);
        this.#parts.writer.queue.add(entry);
      }
    }
  }

  /** As `Reconciler.attempt`. */
  async reconcile(hasCopy: boolean): Promise<boolean> {
    const reconciler = this.#reconciler;
    const earlier = this.#takeUnconfirmed();
    const hasLiveData = (): boolean => earlier.size + this.unconfirmed > 0;
    let result: Result = 'postponed';
    try {
      result = await reconciler.attempt({ hasCopy, hasLiveData });
      return result !== 'postponed';
    } finally {
      // A comparison has queued those that the database lacks.
      if (result === 'compared') this.#copiedMaps.clear();
      else {
        for (const entry of this.#unconfirmed) earlier.add(entry);
        this.#unconfirmed = earlier;
      }
    }
  }

  /** Runs a round after those that are under way. @throws the error of the database, and as `Reader.reconcile` */
  run(kind: RoundKind): Promise<void> {
    const round = (): Promise<void> =>
      this.#round(kind).finally(() => {
        this.#pending -= 1;
      });
    const result = this.#last.then(round, round);
    this.#pending += 1;
    this.#last = result;
    return result;
  }

  async #round(kind: RoundKind): Promise<void> {
    const { context, provenance, savers, writer, unreplicated, reader } = this.#parts;
    const { runtime, signal } = context;
    const reconciler = this.#reconciler;
    const wasAbsent = this.#wasAbsent;
    const mayScan = kind !== 'routine' || runtime.clock.now() >= this.#scanAfter;
    const isDue =
      kind !== 'routine' ||
      !reconciler.isReconciled ||
      writer.failure !== undefined ||
      unreplicated.mayBeRunning ||
      runtime.clock.now() - this.#checkpointAt >= CHECKPOINT_INTERVAL_MS;
    if (!reconciler.isReconciled && !mayScan && writer.failure === undefined) return;
    do {
      while (!reconciler.isReconciled && !(await this.#paced(() => this.reconcile(true))))
        await sleep(runtime, TURN_POLL_MS, { signal });
      // The checkpoint may claim only what has been saved by the time that it is written.
      const history = provenance.read();
      const needsPeers = wasAbsent || savers.hasNewcomer || (isDue && savers.elsewhere > 0);
      if (this.unconfirmed > 0 || needsPeers) await this.#confirm(wasAbsent);
      else this.#hasLostMember = false;
      await writer.flush();
      if (reconciler.isReconciled) await this.#checkpoint(history, isDue);
    } while (!reconciler.isReconciled);
    if (wasAbsent) this.#wasAbsent = false;
    if (kind !== 'last' && mayScan && unreplicated.unreadSince !== undefined)
      await this.#paced(() => unreplicated.read((since) => reader.readSince(since)));
    if (this.#toRecover !== undefined) await recoverDropped(this.#parts, this.#toRecover);
    this.#toRecover = undefined;
    if (kind === 'routine') this.#pruneIfDue();
  }

  async #confirm(wasAbsent: boolean): Promise<void> {
    const { savers, writer } = this.#parts;
    const entries = this.#takeUnconfirmed();
    this.#confirming = entries;
    const hadLostMember = this.#hasLostMember;
    this.#hasLostMember = false;
    let isSaved = (_map: string): boolean => false;
    try {
      const flushed = await savers.flush();
      // After a pause, the member list still has those that have gone meanwhile.
      const isPeer = (id: string): boolean => (wasAbsent ? flushed.has(id) : savers.has(id));
      const { writers } = await this.#look({ isPeer, wasAbsent });
      const sharing = savers.verify(flushed, writers);
      if (!hadLostMember && !this.#hasLostMember && !savers.hasOutsider)
        isSaved = (map) => savers.haveSaved(flushed, sharing, map);
    } finally {
      const verdicts = new Map<string, boolean>();
      for (const entry of entries) {
        if (!verdicts.has(entry.map)) verdicts.set(entry.map, isSaved(entry.map));
        if (verdicts.get(entry.map) === false) writer.queue.add(entry);
      }
      entries.clear();
      if (![...this.#copiedMaps].every(isSaved)) this.#reconciler.invalidate();
      this.#copiedMaps.clear();
    }
  }

  async #checkpoint(history: Checkpoint['history'], isDue: boolean): Promise<void> {
    const { context, provenance, database, savers, writer, unreplicated } = this.#parts;
    const { voidMaps, opened } = this.#reconciler;
    for (const map of voidMaps) if (savers.someoneSaves(map)) voidMaps.delete(map);
    const { lineage } = provenance;
    this.#hadSiblings ||= savers.elsewhere > 0;
    const checkpoint: Checkpoint = {
      history,
      lineage: lineage && this.#hadSiblings ? { ...lineage, hasSiblings: true } : lineage,
      peers: savers.elsewhere,
      voidMaps: [...voidMaps],
    };
    const marks = JSON.stringify([checkpoint.peers, checkpoint.voidMaps]);
    if (!isDue && marks === this.#marks) return;
    await this.#look({ checkpoint: JSON.stringify(checkpoint) });
    this.#marks = marks;
    this.#checkpointAt = context.runtime.clock.now();
    // Do not revoke secrets while an unreplicated writer may run, since that would lock it out of its next cold start.
    // Also leave it to a newer peer, which has the current secrets.
    if (!this.#mayRevoke || unreplicated.mayBeRunning || savers.hasNewerThan(opened?.now ?? 0))
      return;
    await writer.query(() => database.revokeOtherSecrets());
  }

  /** Saves nothing, and learns who else has saved. */
  async #look(options: {
    readonly checkpoint?: string;
    readonly isPeer?: (id: string) => boolean;
    readonly wasAbsent?: boolean;
  }): Promise<Saved> {
    const { savers, writer, unreplicated } = this.#parts;
    const { checkpoint, isPeer = (id) => savers.has(id), wasAbsent = false } = options;
    const saved = await writer.save([], { checkpoint, writersSince: unreplicated.writersSince });
    // If this member paused during the round, its list of peers may be outdated, so count no writer as a peer.
    unreplicated.see(saved, this.#wasAbsent && !wasAbsent ? () => false : isPeer, this.#wasAbsent);
    const [member] = unreplicated.lasting;
    if (member !== undefined) {
      this.#mayRevoke = false;
      this.#log.warn(
        { member },
        'a process that is no member of this cluster saves to its store of maps, so their maps mix: end the partition, or give each cluster its own label',
      );
    }
    return saved;
  }

  async #paced<T>(scan: () => Promise<T>): Promise<T> {
    const { clock } = this.#parts.context.runtime;
    const startedAt = clock.now();
    try {
      return await scan();
    } finally {
      this.#scanAfter = clock.now() + SCAN_PAUSE * (clock.now() - startedAt);
    }
  }

  #pruneIfDue(): void {
    const { context, database, writer, unreplicated } = this.#parts;
    const now = context.runtime.clock.now();
    if (now - this.#prunedAt < PRUNE_INTERVAL_MS) return;
    this.#prunedAt = now;
    const expiredBefore = Math.floor(
      unreplicated.lookedAt - (now - this.#checkpointAt) - PRUNE_DELAY_MS,
    );
    const prune = async (): Promise<void> => {
      while (!(await writer.query(() => database.prune(expiredBefore))));
    };
    prune().catch((_logged) => {});
  }

  #takeUnconfirmed(): Set<Entry> {
    const entries = this.#unconfirmed;
    this.#unconfirmed = new Set();
    return entries;
  }
}
