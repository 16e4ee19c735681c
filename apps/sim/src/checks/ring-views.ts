import { portOf } from '@ml/kv/internal';
import type { RingInspection } from '@ml/ring/internal/page';
import { RingDesc } from '@ml/ring/model';
import { PartitionRing, PartitionRingDesc } from '@ml/ring/partition';
import {
  inspect,
  judgeQueries,
  judgeWrites,
  memberRules,
  type RingRules,
} from '@ml/server/internal';
import type { KnownRing } from '../world/product/setup.ts';
import type { SimNode } from '../world/servers/member.ts';
import { runsProduct } from '../world/servers/world.ts';
import type { RequestPath } from './findings.ts';

/** A ring as one node sees it now, by its own clock and configuration. */
export interface RingView {
  readonly inspection: RingInspection;
  readonly unixMs: number;
  readonly rules: RingRules;
  readonly partitions: PartitionRing | undefined;
}

/** The failing shares of a ring with certain rules, tokens and partitions, by the path and the health of each instance. */
type Shares = Map<string, number>;

/** What is kept of a node's last view. */
interface Kept extends RingView {
  readonly owners: unknown;
  shares: Shares | undefined;
}

/** Seen at this time, no heartbeat is from the future. dskit trusts them all. R-38 */
const END_OF_TIME_MS = Number.MAX_SAFE_INTEGER;
/** A full cache is emptied. */
const MAX_CACHED = 64;

/** Reads and judges the rings in the stores of nodes. Nodes that see the same share one judgement, until their view changes. */
export class RingViews {
  /** By the store, because a node's configuration can change with each restart. */
  readonly #last = new WeakMap<object, Map<string, Kept>>();
  readonly #shares = new Map<string, Shares>();

  of({ kv, spec }: SimNode, { key, rules }: KnownRing): Kept | undefined {
    if (kv === undefined) return undefined;
    const instances = portOf(kv).entry(key)?.value.removeTombstones(undefined).value;
    const owners = rules.partitions && portOf(kv).entry(rules.partitions)?.value;
    const desc = instances instanceof RingDesc ? instances : RingDesc.empty;
    const unixMs = kv.runtime.clock.unixMs();
    const seenMs = runsProduct(spec) ? END_OF_TIME_MS : unixMs;
    const views = this.#last.get(kv) ?? new Map<string, Kept>();
    const last = views.get(key);
    const inspection = last?.inspection.after(desc, seenMs) ?? inspect(desc, rules, seenMs);
    const isAlike =
      last?.inspection.topologyVersion === inspection.topologyVersion && last.owners === owners;
    const partitions = isAlike ? last.partitions : partitionsOf(owners);
    const shares = isAlike ? last.shares : undefined;
    const view = { inspection, unixMs, rules, partitions, owners, shares };
    this.#last.set(kv, views.set(key, view));
    return view;
  }

  /** The share of a path's requests that finds too few instances. `down`: the ids of those that do not answer. */
  failingShare(path: RequestPath, view: Kept, down: ReadonlySet<string>): number {
    const { inspection, unixMs } = view;
    let health: string = path;
    for (const [at, { id, stateCode }] of inspection.instances.entries()) {
      const isFresh = inspection.isFresh(at, unixMs);
      if (stateCode !== 0 || !isFresh || down.has(id))
        health += `,${at} ${stateCode} ${isFresh} ${down.has(id)}`;
    }
    view.shares ??= cached(this.#shares, topologyOf(view), () => new Map());
    const isDown = (id: string): boolean => down.has(id);
    return cached(view.shares, health, () =>
      path === 'writes'
        ? (judgeWrites(view, isDown) ?? 0)
        : Number(judgeQueries(view, isDown) !== true),
    );
  }
}

/** The rings of a node's product, or the one of an ml-server. */
export function ringsOf({ spec, ring }: SimNode): readonly KnownRing[] {
  if (spec.product !== undefined) return spec.product.rings;
  if (ring === undefined) return [];
  const { name, key } = ring;
  return [{ name, key, takesData: true, rules: memberRules(spec.config.ring) }];
}

function partitionsOf(stored: unknown): PartitionRing | undefined {
  return stored instanceof PartitionRingDesc
    ? new PartitionRing(stored.removeTombstones(undefined).value)
    : undefined;
}

/** All that a judgement depends on, besides health. Tokens are random, so their number and the first stand for all. */
function topologyOf({ rules, inspection, partitions }: RingView): string {
  return JSON.stringify([
    rules,
    inspection.instances.map((one) => [one.id, one.zone, one.tokens.size, one.tokens.values[0]]),
    partitions?.partitions.map(({ id, state }) => [id, state, partitions.ownersOf(id)]),
  ]);
}

function cached<T>(cache: Map<string, T>, key: string, compute: () => T): T {
  const known = cache.get(key);
  if (known !== undefined) return known;
  if (cache.size >= MAX_CACHED) cache.clear();
  const value = compute();
  cache.set(key, value);
  return value;
}
