export { TOKEN_SPACE } from '@ml/ring/model';

import { compareNames } from '../../src/verdicts/plan/names.ts';
import {
  eachCommonRange,
  eachRange,
  type RingPlan,
  replicasOf,
  zonesOf,
} from '../../src/verdicts/plan/ring-plan.ts';

/** A stretch of a circle that one instance holds. Places on a circle are shares from 0 to 1. */
export interface Slice {
  readonly id: string;
  readonly from: number;
  to: number;
  /** Where the slice lies when those of an instance are gathered. */
  home: number;
  homeTo: number;
  /** Whether the keys come to this instance only by the change that is drawn. */
  readonly moved: boolean;
}

/** All that an instance holds in one circle, gathered. What stays comes first, then what moves here. */
interface Arc {
  readonly id: string;
  readonly from: number;
  /** Where the part that moves here begins; {@link to} if none does. */
  readonly movedFrom: number;
  readonly to: number;
}

/** One circle of the drawing: a zone, or the first, second … replica of each key in a ring without zones. */
export interface Track {
  readonly name: string;
  readonly slices: readonly Slice[];
  /** In the order of the names, 2 before 10. */
  readonly arcs: readonly Arc[];
}

const RANKS = new Intl.PluralRules('en', { type: 'ordinal' });
const SUFFIXES: Readonly<Record<string, string>> = { one: 'st', two: 'nd', few: 'rd' };

/**
 * The circles of a ring. With zones a key has one replica in each circle, so it is a straight line across them.
 * @param before the ring before a change, to tell what moves.
 */
export function tracksOf(plan: RingPlan, before?: RingPlan): readonly Track[] {
  const zones = zonesOf(plan);
  const names = zones.length > 0 ? zones : ranksOf(plan);
  const circleOf = plan.holders.map(({ zone }) => names.indexOf(zone));
  const slices: Slice[][] = names.map(() => []);
  const add = (
    from: number,
    to: number,
    range: number,
    old: ReadonlySet<string> | undefined,
  ): void => {
    let drawn = 0;
    for (const [rank, position] of replicasOf(plan, range).entries()) {
      const circle = zones.length > 0 ? (circleOf[position] ?? 0) : rank;
      const id = plan.holders[position]?.id;
      // An instance that leaves has a stand-in in its circle. Only the one that leaves is drawn there.
      if (id === undefined || circle >= names.length || drawn & (1 << circle)) continue;
      drawn |= 1 << circle;
      append(slices[circle] ?? [], { id, from, to, moved: old !== undefined && !old.has(id) });
    }
  };
  if (before === undefined) eachRange(plan, (from, to, range) => add(from, to, range, undefined));
  else {
    eachCommonRange(plan, before, (from, to, range, oldRange) => {
      const old = Array.from(
        replicasOf(before, oldRange),
        (position) => before.holders[position]?.id ?? '',
      );
      add(from, to, range, new Set(old));
    });
  }
  return names.map((name, circle) => gather(name, slices[circle] ?? []));
}

/** The smallest part of a circle that one can see. A smaller one is less than two pixels wide. */
const VISIBLE_SHARE = 0.002;

/** Whether one can see in a drawing what moves. In a large ring each instance takes over too little of it. */
export function hasVisibleMoves(tracks: readonly Track[]): boolean {
  return tracks.some(({ arcs }) =>
    arcs.some(({ movedFrom, to }) => to - movedFrom > VISIBLE_SHARE),
  );
}

function ranksOf({ holders, rf }: RingPlan): readonly string[] {
  const holding = holders.filter(({ tokens }) => !tokens.isEmpty).length;
  return Array.from({ length: Math.min(rf, holding) }, (_, i) => {
    return `${i + 1}${SUFFIXES[RANKS.select(i + 1)] ?? 'th'}`;
  });
}

function append(slices: Slice[], next: Omit<Slice, 'home' | 'homeTo'>): void {
  const last = slices.at(-1);
  if (last?.id === next.id && last.to === next.from && last.moved === next.moved) last.to = next.to;
  else slices.push({ ...next, home: 0, homeTo: 0 });
}

/** Lays the slices of each instance side by side. */
function gather(name: string, slices: readonly Slice[]): Track {
  const sizes = new Map<string, { stays: number; moves: number }>();
  let total = 0;
  for (const { id, from, to, moved } of slices) {
    const size = sizes.get(id) ?? { stays: 0, moves: 0 };
    sizes.set(id, size);
    size[moved ? 'moves' : 'stays'] += to - from;
    total += to - from;
  }
  const arcs: Arc[] = [];
  const next = new Map<string, { stays: number; moves: number }>();
  let from = 0;
  for (const [id, { stays, moves }] of [...sizes].sort(([a], [b]) => compareNames(a, b))) {
    const movedFrom = from + stays / total;
    const to = movedFrom + moves / total;
    arcs.push({ id, from, movedFrom, to });
    next.set(id, { stays: from, moves: movedFrom });
    from = to;
  }
  for (const slice of slices) {
    const place = next.get(slice.id);
    if (place === undefined) continue;
    const part = slice.moved ? 'moves' : 'stays';
    slice.home = place[part];
    slice.homeTo = place[part] += (slice.to - slice.from) / total;
  }
  return { name, slices, arcs };
}
