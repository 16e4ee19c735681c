import { finite, flag, list, shape, text, tuple } from '../../encoding/shape.ts';
import type { Span } from './history.ts';

/**
 * One run of a cluster, from a cold start until the last time at which a copy followed it. Times are by the write
 * clock.
 */
export type Timeline = readonly [id: string, from: number, until: number];

/**
 * Where a copy of the maps comes from. As in PostgreSQL, an id alone would not do, because a dump has the same: each cold start
 * branches off a new timeline.
 */
export interface Lineage {
  /** The latest timeline. Its id is the name of the lineage. */
  readonly current: Timeline;
  /** The other timelines whose writes the copy has, ordered by their ends. */
  readonly past: readonly Timeline[];
  /**
   * Whether the cluster had several databases (*siblings*), as with a file for each replica. Another one may then hold
   * later writes.
   */
  readonly hasSiblings: boolean;
}

/** A database that has missed more cold starts than this counts as unrelated. */
const MAX_PAST = 256;

const isTimeline = tuple(text, finite, finite);
const isLineage = shape({ current: isTimeline, past: list(isTimeline), hasSiblings: flag });

/**
 * Decodes a lineage. Undefined if there is none, as without persistence.
 *
 * @throws {TypeError} when the data is something else
 */
export function lineageOf(data: unknown): Lineage | undefined {
  if (data === undefined || data === null) return undefined;
  const { current, past, hasSiblings } = Object(data);
  if (isLineage(data) && past.length <= MAX_PAST) return { current, past, hasSiblings };
  throw new TypeError('not a lineage of maps');
}

export function nameOf({ current: [id] }: Lineage): string {
  return id;
}

export function timelinesOf(lineage: Lineage | undefined): readonly Timeline[] {
  return lineage === undefined ? [] : [...lineage.past, lineage.current];
}

export function findTimeline(lineage: Lineage | undefined, id: string): Timeline | undefined {
  return timelinesOf(lineage).find(([other]) => other === id);
}

/** The lineage of a copy that has also received the writes of these timelines. */
export function withTimelines(lineage: Lineage, timelines: readonly Timeline[]): Lineage {
  const longest = new Map<string, Timeline>();
  for (const each of [...timelinesOf(lineage), ...timelines].sort((a, b) => a[2] - b[2])) {
    longest.delete(each[0]);
    longest.set(each[0], each);
  }
  const current = longest.get(nameOf(lineage)) ?? lineage.current;
  longest.delete(nameOf(lineage));
  const past = [...longest.values()].slice(-MAX_PAST);
  return { current, past, hasSiblings: lineage.hasSiblings };
}

/** Whether `one` had the later cold start. All members agree on it. */
export function isYounger({ current: one }: Lineage, { current: other }: Lineage): boolean {
  return one[1] === other[1] ? one[0] > other[0] : one[1] > other[1];
}

/** The lineage of two running clusters that merge. The older timeline continues. */
export function mergeLineages(one: Lineage, other: Lineage): Lineage {
  const [older, younger] = isYounger(one, other) ? [other, one] : [one, other];
  return withTimelines(older, timelinesOf(younger));
}

/** The time up to which a cluster has the writes of a database. Undefined if they are unrelated. */
export function forkOf(stored: Lineage, cluster: Lineage): number | undefined {
  const ends = timelinesOf(stored).flatMap(([id, , until]) => {
    const [, , known] = findTimeline(cluster, id) ?? [];
    if (known === undefined) return [];
    // A database has rows of its current timeline that are later than its checkpoint.
    return id === nameOf(stored) ? known : Math.min(known, until);
  });
  return ends.length === 0 ? undefined : Math.max(...ends);
}

/** The parts of some timelines that the others lack. */
export function missingFrom(others: readonly Timeline[], timelines: readonly Timeline[]): Span[] {
  const ends = new Map(others.map(([id, , until]) => [id, until]));
  return timelines.flatMap(([id, from, until]): Span[] => {
    const known = ends.get(id);
    return known !== undefined && known >= until ? [] : [[known ?? from, until]];
  });
}

/** Whether two copies were in use at the same time on different timelines, as two environments are. */
export function ranConcurrently(one: readonly Timeline[], other: readonly Timeline[]): boolean {
  const spans = missingFrom(one, other);
  return missingFrom(other, one).some(([from, to]) =>
    spans.some(([start, end]) => Math.max(from, start) < Math.min(to, end)),
  );
}
