import { Tokens } from '@ml/ring/model';
import { seededRandom } from '@ml/runtime';
import { nextName } from './names.ts';
import {
  type Coverage,
  coverageOf,
  eachCommonRange,
  eachRange,
  type Holder,
  planRing,
  type RingPlan,
  replicasOf,
  sharesOf,
  zonesOf,
} from './ring-plan.ts';

/** A hypothetical change. */
export type Change =
  | { readonly type: 'add'; readonly zone: string; readonly count: number }
  | { readonly type: 'remove'; readonly id: string }
  | { readonly type: 'lose'; readonly zone: string }
  | { readonly type: 'zone' };

/** What a change would do. */
export interface Outcome {
  readonly plan: RingPlan;
  /** The share of all replicas that would be at another instance. */
  readonly moved: number;
  readonly coverage: Coverage;
  /** How many instances would be healthy, and how many replicas each working key would have beyond those it needs. */
  readonly bounds: { readonly healthy: number; readonly spare: number };
  /** Instances whose share of the keys changes, the greatest change first. */
  readonly shares: readonly ShareChange[];
  /** Whether an instance could be written to after the change. */
  readonly isUsable: (id: string) => boolean;
}

export interface ShareChange {
  readonly id: string;
  /** Undefined for a new instance. */
  readonly before: number | undefined;
  /** Undefined for one that is removed. */
  readonly after: number | undefined;
}

const VISIBLE = 1e-6;

/** Works out what a change would do to a ring. New instances get random tokens, so their shares are only typical. */
export function outcomeOf(
  now: RingPlan,
  change: Change,
  isHealthy: (id: string) => boolean,
): Outcome {
  const plan = planRing(holdersAfter(now, change), now);
  const lost = change.type === 'lose' ? change.zone : undefined;
  const zones = new Map(plan.holders.map(({ id, zone }) => [id, zone]));
  const known = new Set(now.holders.map(({ id }) => id));
  const isUsable = (id: string): boolean =>
    (isHealthy(id) || !known.has(id)) && (lost === undefined || zones.get(id) !== lost);
  return {
    plan,
    bounds: {
      healthy: plan.holders.filter(({ id }) => isUsable(id)).length,
      spare: spareOf(plan, isUsable),
    },
    moved: movedBetween(now, plan),
    coverage: coverageOf(plan, isUsable),
    shares: shareChanges(now, plan),
    isUsable,
  };
}

function spareOf(plan: RingPlan, isUsable: (id: string) => boolean): number {
  const { needed } = plan.inspection;
  const usable = plan.holders.map(({ id, state }) => state === 'ACTIVE' && isUsable(id));
  let fewest = plan.rf;
  eachRange(plan, (_from, _to, range) => {
    const { length } = replicasOf(plan, range).filter((position) => usable[position]);
    if (length >= needed) fewest = Math.min(fewest, length);
  });
  return fewest - needed;
}

/** The instances of a ring after a change. Those of a lost zone stay in it. Each `draw` gives new ones other tokens. */
export function holdersAfter(
  now: Pick<RingPlan, 'holders' | 'zoneAware'>,
  change: Change,
  draw = 0,
): readonly Holder[] {
  const { holders } = now;
  switch (change.type) {
    case 'add':
      return [...holders, ...newHolders(holders, change.zone, change.count, draw)];
    case 'remove':
      return holders.filter(({ id }) => id !== change.id);
    case 'lose':
      return holders;
    case 'zone': {
      const zones = zonesOf(now);
      const size = Math.round(holders.length / Math.max(1, zones.length));
      return [...holders, ...newHolders(holders, nextName(zones), size, draw)];
    }
    default:
      return change satisfies never;
  }
}

function newHolders(
  holders: readonly Holder[],
  zone: string,
  count: number,
  draw: number,
): readonly Holder[] {
  const neighbours = holders.filter((holder) => holder.zone === zone).map(({ id }) => id);
  const taken = neighbours.length > 0 ? neighbours : [`new-${zone}-0`];
  const sizes = holders.map(({ tokens }) => tokens.size).sort((a, b) => a - b);
  const size = sizes[Math.floor(sizes.length / 2)] ?? 0;
  const random = seededRandom(1 + draw);
  const names = [...taken];
  return Array.from({ length: count }, () => {
    const id = nextName(names);
    names.push(id);
    const source = random.fork(id);
    const tokens = Tokens.of(Array.from({ length: size }, () => source.int(2 ** 32)));
    return { id, zone, state: 'ACTIVE', tokens };
  });
}

function movedBetween(before: RingPlan, after: RingPlan): number {
  let moved = 0;
  let total = 0;
  eachCommonRange(after, before, (from, to, range, oldRange) => {
    const old = new Set<string | undefined>();
    for (const position of replicasOf(before, oldRange)) old.add(before.holders[position]?.id);
    for (const position of replicasOf(after, range)) {
      total += to - from;
      if (!old.has(after.holders[position]?.id)) moved += to - from;
    }
  });
  return total === 0 ? 0 : moved / total;
}

function shareChanges(now: RingPlan, plan: RingPlan): readonly ShareChange[] {
  const before = sharesOf(now);
  const after = sharesOf(plan);
  const size = ({ before: a = 0, after: b = 0 }: ShareChange): number => Math.abs(b - a);
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((id) => ({ id, before: before.get(id), after: after.get(id) }))
    .filter((one) => size(one) > VISIBLE)
    .sort((a, b) => size(b) - size(a));
}
