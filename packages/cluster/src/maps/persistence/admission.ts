import { type History, NO_HISTORY } from '../core/history.ts';
import { findTimeline, type Lineage, nameOf, timelinesOf } from '../core/lineage.ts';
import { type Checkpoint, checkpointOf } from './checkpoint.ts';
import {
  acceptByLineage,
  acceptByRows,
  type ClusterSide,
  LineageError,
  type StoredSide,
  warnIfUnrelated,
} from './lineage-rules.ts';
import type { Parts } from './parts.ts';
import type { States } from './savers.ts';
import { type Opened, PersistError } from './store.ts';

/** Longer than the time between two saves of a running member. */
const IN_USE_MS = 7000;

/** What a member knows about its cluster when it judges a database. */
export interface Evidence {
  /** The states of the members whose maps the table has copied, and of those that are starting. */
  readonly states: States;
  /** Whether the table holds anything that came from a peer. */
  readonly hasLiveData: () => boolean;
  /** The table is a copy of a serving member's, which may have gone since. */
  readonly hasCopy: boolean;
}

/** The permission to save to a database. */
export interface Claim {
  /**
   * The checkpoint to write with the first save, so that no row of this cluster is ever stored under another lineage.
   */
  readonly checkpoint: string | undefined;
}

/** Decides, without writing to it, whether a database belongs to this cluster. */
export class Admission {
  readonly #parts: Parts;
  readonly #mergeLineage: string | undefined;
  /** The lineage that the database had before it was claimed, until its rows are loaded. */
  #claimed: Lineage | undefined;
  /**
   * When another cluster last saved to the database, by the database's clock. Set while this member watches for a
   * further save.
   */
  #watchedSince: number | undefined;

  constructor(parts: Parts, mergeLineage: string | undefined) {
    this.#parts = parts;
    this.#mergeLineage = mergeLineage;
  }

  /** Whether any peer saves to this very database, not to a copy. @throws the error of the database */
  async isShared(): Promise<boolean> {
    const { savers } = this.#parts;
    const flushed = await savers.flush();
    return flushed.size > 0 && savers.verify(flushed, (await this.#open()).writers).size > 0;
  }

  /** As {@link isShared}, for one peer. @throws {PersistError} when that cannot tell yet */
  async isSharedWith(id: string): Promise<boolean> {
    const generation = (await this.#parts.savers.flush()).get(id)?.generation;
    if (!generation) throw new PersistError(`${id} has not saved to its store of maps yet`);
    return ((await this.#open()).writers.get(id)?.count ?? 0) >= generation;
  }

  /**
   * Adds the database's lineage to the cluster's. Undefined: try again soon.
   * @param isShared whether a peer saves there already
   * @throws {LineageError} and the error of the database
   */
  async claim(evidence: Evidence, isShared = false): Promise<Claim | undefined> {
    const { context, provenance, tombstoneTtlMs } = this.#parts;
    const opened = await this.#open();
    const checkpoint = checkpointOf(opened, tombstoneTtlMs);
    const stored = storedSide(opened, checkpoint);
    const cluster = this.#clusterSide(opened, evidence);
    const isColdStart = !provenance.lineage && cluster.loaded === 0 && !evidence.hasLiveData();
    // Do not await between this test and the start of the new timeline. A peer that connected in between would go
    // unchecked.
    if (stored === undefined || isShared || isColdStart) return this.#accept(checkpoint, stored);
    const accepted = acceptByLineage(stored, cluster, tombstoneTtlMs);
    if (accepted && cluster.lineage && !cluster.isBlank)
      warnIfUnrelated(context.runtime, stored.lineage, cluster.lineage);
    const history = accepted ?? (await this.#examine(opened, stored, evidence));
    return history && this.#accept({ ...checkpoint, history }, stored);
  }

  /** Called when the table has all rows of the database, including those that were saved after its last checkpoint. */
  onLoaded(latestStamp: number): void {
    if (this.#claimed === undefined) return;
    const [id, from, until] = this.#claimed.current;
    // Skip the placeholder timeline of a database without a lineage, which has no duration.
    if (from < until) this.#parts.provenance.inherit([[id, from, latestStamp]]);
    this.#claimed = undefined;
  }

  async #examine(
    opened: Opened,
    stored: StoredSide,
    evidence: Evidence,
  ): Promise<History | undefined> {
    const { context, provenance, reader, savers, tombstoneTtlMs } = this.#parts;
    const name = nameOf(stored.lineage);
    if (name === this.#mergeLineage) {
      context.runtime.log.warn({ lineage: name }, 'merging the stored maps of another lineage');
      return NO_HISTORY;
    }
    // A peer that has not answered may have data.
    if (provenance.isBlank && !savers.areAllIn(evidence.states)) return undefined;

    const cluster = this.#clusterSide(opened, evidence);
    const usedAt = stored.isLegacy ? undefined : this.#lastSaveOfStranger(opened);
    const isInUse = usedAt !== undefined && usedAt > (this.#watchedSince ?? usedAt);
    if (usedAt !== undefined && this.#watchedSince !== undefined && !isInUse) return undefined;
    const history = acceptByRows(stored, cluster, await reader.survey());
    if (history !== undefined && !isInUse) {
      // Another cluster that has written nothing yet would read this one's rows, and add its own.
      this.#watchedSince = usedAt;
      return usedAt === undefined ? history : undefined;
    }
    // The rows may be those of a peer that has claimed the database during the survey.
    const { lineage: latest } = checkpointOf(await this.#open(), tombstoneTtlMs);
    if (latest !== undefined && nameOf(latest) !== name) return undefined;
    const { lineage } = provenance;
    const key = [...evidence.states.values()].find(({ isRestored }) => isRestored)?.id;
    throw new LineageError(name, lineage ? nameOf(lineage) : `${key ?? 'none'} (not stored yet)`);
  }

  #accept(checkpoint: Checkpoint, stored: StoredSide | undefined): Claim {
    const { provenance, context } = this.#parts;
    const before = provenance.lineage;
    this.#watchedSince = undefined;
    if (before && stored && nameOf(before) === nameOf(stored.lineage))
      return { checkpoint: undefined };
    context.members.writeClock.observe(stored?.lineage.current[2] ?? 0);
    if (before === undefined) {
      const random = context.runtime.random.fork(`lineage ${context.members.id}`);
      const id = Array.from({ length: 16 }, () => random.int(16).toString(16)).join('');
      provenance.branch(
        id,
        checkpoint.peers > 0 || (stored?.isLegacy && stored.hasSiblings) === true,
      );
    }
    provenance.inherit(timelinesOf(stored?.lineage));
    this.#claimed = stored?.lineage;
    return { checkpoint: JSON.stringify({ ...checkpoint, lineage: provenance.lineage }) };
  }

  #clusterSide({ id }: Opened, { states, hasCopy }: Evidence): ClusterSide {
    const { provenance } = this.#parts;
    const { lineage } = provenance;
    const loaded = [...states.values()].filter((each) => each.isReconciled || each.isRestored);
    return {
      lineage,
      history: provenance.read(),
      isBlank: provenance.isBlank,
      knowsKey:
        findTimeline(lineage, id) !== undefined ||
        loaded.some((each) => each.id === id && each.generation !== 0),
      databases: new Set(loaded.map((each) => each.id)).size,
      loaded: Math.max(Number(hasCopy), loaded.length),
      serving: Math.max(Number(hasCopy), loaded.filter(({ isRestored }) => isRestored).length),
    };
  }

  #lastSaveOfStranger({ writers, now }: Opened): number | undefined {
    const { savers, context } = this.#parts;
    const times = [...writers]
      .filter(([id, { hasStopped }]) => !hasStopped && !savers.has(id) && id !== context.members.id)
      .flatMap(([, { at }]) => (Math.abs(now - at) < IN_USE_MS ? at : []));
    return times.length === 0 ? undefined : Math.max(...times);
  }

  #open(): Promise<Opened> {
    const { database, writer } = this.#parts;
    return writer.query(() => database.open());
  }
}

/** Undefined for a database that nobody has saved to. */
function storedSide(opened: Opened, checkpoint: Checkpoint): StoredSide | undefined {
  const { history, lineage, peers } = checkpoint;
  if (lineage !== undefined)
    return { lineage, history, isLegacy: false, hasSiblings: peers > 0 || lineage.hasSiblings };
  if (opened.idleMs === undefined && opened.checkpoint === undefined) return undefined;
  // Release 0.1.0 does not record whether there were other databases.
  const hasSiblings = peers > 0 || (opened.legacySavedAt ?? 1) > (opened.checkpoint?.at ?? 0);
  const [, end = 0] = history.spans.at(-1) ?? [];
  const standIn: Lineage = { current: [opened.id, end, end], past: [], hasSiblings };
  return { lineage: standIn, history, isLegacy: true, hasSiblings };
}
