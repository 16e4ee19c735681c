import type { Runtime } from '@ml/runtime';
import { covers, type History, historyUntil, NO_HISTORY, ownStarts } from '../core/history.ts';
import {
  findTimeline,
  forkOf,
  type Lineage,
  missingFrom,
  nameOf,
  ranConcurrently,
  timelinesOf,
} from '../core/lineage.ts';
import { PersistError } from './store.ts';

/** A database that has been used. */
export interface StoredSide {
  readonly lineage: Lineage;
  readonly history: History;
  /** Whether its last writer was a release without lineages. The id of its data key then serves as its lineage. */
  readonly isLegacy: boolean;
  /** It may be one of several databases of its cluster. */
  readonly hasSiblings: boolean;
}

/** The running cluster. */
export interface ClusterSide {
  /** Undefined if no member has ever saved. */
  readonly lineage: Lineage | undefined;
  readonly history: History;
  /** It has never held an item. */
  readonly isBlank: boolean;
  /** Whether it uses or has used a database with the same data key. */
  readonly knowsKey: boolean;
  /** How many members with a database have loaded it, and how many of them answer reads. */
  readonly loaded: number;
  readonly serving: number;
  /** How many different databases they have. */
  readonly databases: number;
}

/**
 * How the rows of a database compare with the table. Each field is the latest timestamp among the rows of that kind, or
 * 0 if there are none.
 */
export interface Survey {
  /** The table has the same version. */
  shared: number;
  /** The table has another version, or none. */
  different: number;
  /** Rows that would change the table if they were merged. */
  unseen: number;
}

/** The database holds the maps of another cluster. Neither was changed. */
export class LineageError extends PersistError {
  constructor(stored: string, cluster: string) {
    super(
      `the store of maps holds the lineage ${stored}, but the running cluster has the lineage ${cluster}, so they were not merged; give this process the cluster's database or an empty one, or merge the two with persist.mergeLineage: "${stored}"`,
    );
    this.name = 'PersistError';
  }
}

/**
 * Accepts a database by its lineage alone. Returns the part of its history from which deletes may be inferred, or undefined if
 * its rows have to decide.
 */
export function acceptByLineage(
  stored: StoredSide,
  cluster: ClusterSide,
  tombstoneTtlMs: number,
): History | undefined {
  const { lineage, loaded } = cluster;
  if (lineage === undefined) return undefined;
  const name = nameOf(stored.lineage);
  if (name === nameOf(lineage)) return stored.history;
  // A cold start has begun with this database, and has not loaded it yet.
  if (loaded === 0 && findTimeline(lineage, name) !== undefined) return stored.history;
  if (stored.isLegacy || areConcurrent(stored, cluster)) return undefined;
  // With a file for each replica, the one that started first may have had a stale file, or have lost it.
  if (forkOf(stored.lineage, lineage) !== undefined)
    return stored.hasSiblings || lineage.hasSiblings ? stored.history : undefined;
  const [, , now] = lineage.current;
  const isOneOfSeveral = stored.hasSiblings || cluster.databases > 1;
  return isOneOfSeveral && mayHaveLostFile(lineage, now, tombstoneTtlMs)
    ? stored.history
    : undefined;
}

/** As {@link acceptByLineage}, for a database that nobody has written to since it left the cluster. Undefined is a refusal. */
export function acceptByRows(
  stored: StoredSide,
  cluster: ClusterSide,
  rows: Survey,
): History | undefined {
  if (cluster.isBlank && !areConcurrent(stored, cluster)) return stored.history;
  if (stored.isLegacy || cluster.lineage === undefined) return acceptLegacy(stored, cluster, rows);
  return acceptUntil(forkOf(stored.lineage, cluster.lineage) ?? 0, stored, rows);
}

/**
 * Whether a cluster that has started separately may merge into an older one, because the older one would have accepted
 * its database.
 */
export function mayJoin(younger: Lineage, older: Lineage, tombstoneTtlMs: number): boolean {
  const {
    current: [, loadedAt],
    past,
    hasSiblings,
  } = younger;
  if (missingFrom(timelinesOf(older), past).length === 0) return true;
  if (ranConcurrently(past, timelinesOf(older))) return false;
  if (forkOf(younger, older) !== undefined) return hasSiblings || older.hasSiblings;
  const isUpgrade = past.every(([, from, until]) => from === until);
  return (
    hasSiblings &&
    (mayHaveLostFile(older, loadedAt, tombstoneTtlMs) || (isUpgrade && older.hasSiblings))
  );
}

/**
 * Warns when an unrelated lineage is accepted. A new cluster that is given another cluster's file cannot be told from
 * one that has lost its own file and gets it back.
 */
export function warnIfUnrelated({ log }: Runtime, accepted: Lineage, cluster: Lineage): void {
  if (!beganEmpty(cluster) || forkOf(accepted, cluster) !== undefined) return;
  log.warn(
    { lineage: nameOf(accepted), cluster: nameOf(cluster) },
    "merging stored maps into a cluster that began with an empty database, as after a lost volume; if none was lost, check that this process has its own cluster's database",
  );
}

/**
 * Whether an unrelated file, opened at `openedAt`, may be the cluster's own lost data. That is assumed only until the
 * cluster's first tombstones can expire. After that a merge could undo its deletes, so an operator has to decide.
 */
function mayHaveLostFile(cluster: Lineage, openedAt: number, tombstoneTtlMs: number): boolean {
  const [, startedAt] = cluster.current;
  return beganEmpty(cluster) && openedAt - startedAt < tombstoneTtlMs;
}

/** Whether a cluster has no data from before its cold start. Members that started apart add timelines, but later ones. */
function beganEmpty({ current: [, startedAt], past }: Lineage): boolean {
  return past.every(([, from]) => from >= startedAt);
}

function areConcurrent(stored: StoredSide, { lineage, serving }: ClusterSide): boolean {
  // Until a member serves, the new timeline can overlap another only through clock skew.
  const timelines = timelinesOf(lineage).slice(0, serving === 0 ? -1 : undefined);
  return ranConcurrently(timelinesOf(stored.lineage), timelines);
}

function acceptUntil(fork: number, { history }: StoredSide, rows: Survey): History | undefined {
  if (rows.shared === 0 && rows.different === 0) return NO_HISTORY;
  // A delete leaves no row once its tombstone is purged, so check `forgotten` too.
  const hasDiverged = Math.max(rows.different, history.forgotten) > fork;
  return hasDiverged ? undefined : historyUntil(history, fork);
}

/** One side has no lineage, so a common data key or a common write has to show that they are related. */
function acceptLegacy(stored: StoredSide, cluster: ClusterSide, rows: Survey): History | undefined {
  // The database of the last replica to stop records no siblings, but the other replicas' databases record it as one.
  const isAwaited = cluster.serving === 0 && cluster.lineage?.hasSiblings === true;
  const hasSiblings = stored.hasSiblings || isAwaited;
  if (cluster.knowsKey || rows.shared > 0) {
    // A sibling may have had cold starts that the cluster has missed, but none while that was running.
    const fork = Math.min(
      ...ownStarts(stored.history, cluster.history).filter(
        (at) => !hasSiblings || covers(cluster.history, at),
      ),
      ...ownStarts(cluster.history, stored.history).filter(
        (at) => cluster.serving > 0 && covers(stored.history, at),
      ),
    );
    // A later common write shows that they have been together since.
    if (!Number.isFinite(fork) || rows.shared > fork) return stored.history;
    return acceptUntil(fork, stored, rows);
  }
  if (rows.different === 0) return NO_HISTORY;
  if (cluster.loaded === 0) {
    // Persistence is being turned on. The cluster would know the writes of its own lifetime.
    const [startedAt = 0] = cluster.history.spans[0] ?? [];
    return rows.unseen < startedAt ? NO_HISTORY : undefined;
  }
  // Each file of a cluster has its own data key, and all its keys may have been overwritten since.
  const mayBeSibling = hasSiblings && (rows.unseen === 0 || cluster.serving === 0);
  return mayBeSibling ? NO_HISTORY : undefined;
}
