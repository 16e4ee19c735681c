import {
  assumedHistory,
  type History,
  historyOf,
  mergeHistories,
  NO_HISTORY,
  type Span,
} from '../core/history.ts';
import { type Lineage, lineageOf } from '../core/lineage.ts';
import type { Opened } from './store.ts';

/**
 * How far a history is extended beyond its last checkpoint. Checkpoints are more frequent than this, so later rows came
 * from members that had not reconciled, and are no evidence of deletes.
 */
const MAX_TAIL_MS = 15_000;

/** What a database says about itself. It is stored as JSON, and later releases may add fields. */
export interface Checkpoint {
  readonly history: History;
  /** Releases up to 0.2.0 write none. */
  readonly lineage?: Lineage | undefined;
  /** How many members with other databases were running. They may have gone on without this one. */
  readonly peers: number;
  /**
   * Maps that have changed while the option `exclude` listed them. Their rows are *void*: outdated, and never to be
   * loaded.
   */
  readonly voidMaps: readonly string[];
}

/** A database's history, including the writes that were saved between its last checkpoint and a crash. */
export function withTail(history: History, latestStamp: number): History {
  const [, end] = history.spans.at(-1) ?? [];
  if (end === undefined || latestStamp <= end) return history;
  const tail: Span = [end, Math.min(latestStamp, end + MAX_TAIL_MS)];
  return mergeHistories(history, { spans: [tail], forgotten: 0 });
}

/** The checkpoint of a database. If it has none, one is derived from its last save. */
export function checkpointOf(opened: Opened, tombstoneTtlMs: number): Checkpoint {
  const { legacySavedAt, checkpoint } = opened;
  if (checkpoint === undefined) {
    const history =
      legacySavedAt === undefined ? NO_HISTORY : assumedHistory(legacySavedAt, tombstoneTtlMs);
    return { history, peers: 0, voidMaps: [] };
  }
  // It is authenticated, so a member has written it.
  const { history, lineage, peers, voidMaps }: Checkpoint = JSON.parse(checkpoint.text);
  // After a rollback, release 0.1.0 may have stored the maps that were void.
  const isOutdated = (legacySavedAt ?? 0) > checkpoint.at;
  return {
    history: historyOf(history),
    lineage: isOutdated ? undefined : lineageOf(lineage),
    peers: isOutdated ? 0 : peers,
    voidMaps: isOutdated ? [] : voidMaps,
  };
}
