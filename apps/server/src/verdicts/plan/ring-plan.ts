import { type Placement, placementOf, RingInspection } from '@ml/ring/internal/page';
import { InstanceDesc, RingDesc, TOKEN_SPACE, type Tokens } from '@ml/ring/model';
import { OPERATIONS, STRATEGIES } from '../../contract/operations.ts';
import type { RingOperation, RingStrategy } from '../../contract/schema/cluster.ts';
import type { InstanceView } from '../../contract/schema/instances.ts';
import { compareNames } from './names.ts';

/** An instance with its tokens, as far as it matters for who holds which key. */
export interface Holder {
  readonly id: string;
  readonly zone: string;
  readonly state: InstanceView['ring']['state'];
  readonly tokens: Tokens;
}

/** How a ring spreads its keys. */
export interface RingRules {
  readonly rf: number;
  readonly zoneAware: boolean;
  /** Default: `Write`. */
  readonly operation?: RingOperation | undefined;
  /** Default: `quorum`. */
  readonly strategy?: RingStrategy | undefined;
}

/** A ring, real or imagined, with the holders of each key. */
export interface RingPlan extends RingRules {
  /** {@link Placement.replicas} are positions in this list. */
  readonly holders: readonly Holder[];
  readonly placement: Placement;
  /** No heartbeat is too old for it: who is healthy is known from the server. */
  readonly inspection: RingInspection;
}

/** Works out who holds which key, with the code that the server uses for its lookups. */
export function planRing(given: readonly Holder[], rules: RingRules): RingPlan {
  const { rf, zoneAware, operation = 'Write', strategy = 'quorum' } = rules;
  const desc = RingDesc.of(
    given.map(({ state, ...holder }) =>
      InstanceDesc.of({ ...holder, state: state === 'UNKNOWN' ? 'PENDING' : state }),
    ),
  );
  const byId = new Map(given.map((holder) => [holder.id, holder]));
  const holders = desc.instances.flatMap(({ id }) => byId.get(id) ?? []);
  const options = {
    replicationFactor: rf,
    zoneAwarenessEnabled: zoneAware,
    excludedZones: [],
    heartbeatTimeoutMs: 0,
    strategy: STRATEGIES[strategy],
  };
  const inspection = RingInspection.of(desc, options, 0, OPERATIONS[operation]);
  const placement = placementOf(desc, options, OPERATIONS[operation]);
  return { holders, placement, inspection, rf, zoneAware, operation, strategy };
}

/** The zones of a ring by name, if they decide who holds what; otherwise none. */
export function zonesOf({
  holders,
  zoneAware,
}: Pick<RingPlan, 'holders' | 'zoneAware'>): readonly string[] {
  const zones = new Set(holders.map(({ zone }) => zone));
  return zoneAware && (zones.size > 1 || !zones.has('')) ? [...zones].sort(compareNames) : [];
}

/** The replicas of a range of keys, as positions of holders. */
export function replicasOf({ placement }: RingPlan, range: number): Uint32Array {
  const { starts, replicas } = placement;
  return replicas.subarray(starts[range], starts[range + 1]);
}

/** Calls `visit` for each range of keys, with its ends as shares of the ring. */
export function eachRange(
  plan: RingPlan,
  visit: (from: number, to: number, range: number) => void,
): void {
  const { tokens } = plan.placement;
  let from = 0;
  for (let range = 0; range <= tokens.length; range++) {
    const to = (tokens[range] ?? TOKEN_SPACE) / TOKEN_SPACE;
    if (to > from) visit(from, to, range);
    from = to;
  }
}

/** The same for two rings at once: cut at every token of either. */
export function eachCommonRange(
  a: RingPlan,
  b: RingPlan,
  visit: (from: number, to: number, rangeA: number, rangeB: number) => void,
): void {
  const tokensA = a.placement.tokens;
  const tokensB = b.placement.tokens;
  let rangeA = 0;
  let rangeB = 0;
  let from = 0;
  while (from < TOKEN_SPACE) {
    const endA = tokensA[rangeA] ?? TOKEN_SPACE;
    const endB = tokensB[rangeB] ?? TOKEN_SPACE;
    const to = Math.min(endA, endB);
    if (to > from) visit(from / TOKEN_SPACE, to / TOKEN_SPACE, rangeA, rangeB);
    from = to;
    if (endA === to) rangeA++;
    if (endB === to) rangeB++;
  }
}

/** Shares of the keys: with too few healthy replicas to be written, with enough, and with as many as configured. */
export type Coverage = readonly [lost: number, enough: number, all: number];

/** How the keys fare when only some instances can be written to. */
export function coverageOf({ inspection }: RingPlan, isUsable: (id: string) => boolean): Coverage {
  const { lost, atQuorum, full } = inspection.keyHealth(0, (id) => !isUsable(id));
  return [lost, atQuorum, full];
}

/** The share of keys that has a replica at each instance, by id. */
export function sharesOf({ inspection, holders }: RingPlan): ReadonlyMap<string, number> {
  const { holds } = inspection.keyHealth(0);
  return new Map(holders.map(({ id }, position) => [id, holds[position] ?? 0]));
}

/** Where the keys that cannot be written begin, as shares of the ring. Neighbours count as one. */
export function lostKeys(plan: RingPlan, isUsable: (id: string) => boolean): readonly number[] {
  const usable = plan.holders.map(({ id, state }) => state === 'ACTIVE' && isUsable(id));
  const { required } = STRATEGIES[plan.strategy ?? 'quorum'];
  const starts: number[] = [];
  let end = -1;
  eachRange(plan, (from, to, range) => {
    const replicas = replicasOf(plan, range);
    const healthy = replicas.filter((position) => usable[position]).length;
    if (healthy >= required(Math.max(plan.rf, replicas.length))) return;
    if (from !== end) starts.push(from);
    end = to;
  });
  return starts;
}
