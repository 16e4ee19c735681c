/** A period of time, by the write clock. */
export type Span = readonly [from: number, to: number];

/**
 * The periods whose writes a copy of the maps has seen. They tell whether a key that the copy lacks was deleted, or
 * never arrived.
 */
export interface History {
  /** The periods whose writes have reached the copy, sorted and disjoint. Each cold start leaves a gap. */
  readonly spans: readonly Span[];
  /** The latest stamp of a tombstone that the copy has purged. */
  readonly forgotten: number;
}

export const NO_HISTORY: History = { spans: [], forgotten: 0 };

/**
 * Beyond this number, the earliest spans are dropped. That is safe: with a shorter history, fewer values are taken for
 * deleted.
 */
const MAX_SPANS = 256;
/** Shorter gaps between spans are closed, because the write clock often jumps by the network's latency. */
const MIN_GAP_MS = 100;

/** The history of a copy that has merged two others. */
export function mergeHistories(one: History, other: History): History {
  const spans: [number, number][] = [];
  for (const [from, to] of [...one.spans, ...other.spans].sort(([a], [b]) => a - b)) {
    const last = spans.at(-1);
    if (last === undefined || from > last[1] + MIN_GAP_MS) spans.push([from, to]);
    else last[1] = Math.max(last[1], to);
  }
  return { spans: spans.slice(-MAX_SPANS), forgotten: Math.max(one.forgotten, other.forgotten) };
}

/** For a copy of release 0.1.0, which kept no history: it counts as complete until its last use. */
export function assumedHistory(until: number, tombstoneTtlMs: number): History {
  return { spans: [[0, until]], forgotten: Math.max(0, until - tombstoneTtlMs) };
}

/**
 * Returns a test for whether a value that only `holder` has was deleted. By the value's timestamp, that is so if
 * `witness` saw the write, and has purged the tombstones of a later period that `holder` missed.
 */
export function deletedAccordingTo(witness: History, holder: History): (stamp: number) => boolean {
  const missedUntil = lastMissed(witness, holder);
  // A value from before the holder's history came through an earlier release, and the witness may never have had it.
  const [earliest = Number.POSITIVE_INFINITY] = holder.spans[0] ?? [];
  // Without the last test, a cluster that has run on an empty database would erase the real one when it gets it back.
  return (stamp) =>
    stamp >= earliest && stamp <= missedUntil && spanAt(witness, stamp) !== undefined;
}

/**
 * The history of a copy that has merely been out of date since `end`. A key that such a copy lacks is no evidence of a
 * delete.
 */
export function historyUntil({ spans }: History, end: number): History {
  const earlier = spans.filter(([from]) => from <= end);
  return { spans: earlier.map(([from, to]) => [from, Math.min(to, end)]), forgotten: 0 };
}

/**
 * The cold starts that `one` has had and `other` has not, for copies without a lineage. The first span of `one` is
 * skipped, because its history may have begun in mid-run.
 */
export function ownStarts(one: History, other: History): number[] {
  const [earliest = Number.POSITIVE_INFINITY] = other.spans[0] ?? [];
  const isOwn = (start: number): boolean =>
    start > earliest && other.spans.every(([from]) => Math.abs(from - start) > MIN_GAP_MS);
  return one.spans
    .slice(1)
    .map(([from]) => from)
    .filter(isOwn);
}

export function covers(history: History, time: number): boolean {
  return spanAt(history, time) !== undefined;
}

/** @throws {TypeError} when the data is something else */
export function historyOf(data: unknown): History {
  const { spans, forgotten } = Object(data);
  const isSpan = (span: unknown): boolean =>
    Array.isArray(span) && span.length === 2 && span.every(Number.isFinite);
  const isList = Array.isArray(spans) && spans.length <= MAX_SPANS && spans.every(isSpan);
  if (isList && Number.isFinite(forgotten)) return { spans, forgotten };
  throw new TypeError('not a history of maps');
}

/** The latest time, up to `witness.forgotten`, that only the witness covers. */
function lastMissed(witness: History, holder: History): number {
  for (const [from, to] of witness.spans.toReversed()) {
    const end = Math.min(to, witness.forgotten);
    const missed = spanAt(holder, end)?.[0] ?? end;
    // Allow a margin, because two members date the start of one span slightly differently.
    if (missed > from + MIN_GAP_MS) return missed;
  }
  return Number.NEGATIVE_INFINITY;
}

function spanAt({ spans }: History, time: number): Span | undefined {
  return spans.find(([from, to]) => from <= time && time <= to);
}
