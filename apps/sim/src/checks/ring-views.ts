import { RingDesc } from '@ml/ring/model';
import type { RingInspection } from '@ml/ring/page';
import { PartitionRing, PartitionRingDesc } from '@ml/ring/partition';
import { inspect, memberRules, type RingRules } from '@ml/server/internal';
import type { KnownRing } from '../world/product/setup.ts';
import type { SimNode } from '../world/servers/member.ts';
import { runsProduct } from '../world/servers/world.ts';

/** A ring as one node sees it now, by its own clock and configuration. */
export interface RingView {
  readonly inspection: RingInspection;
  readonly unixMs: number;
  readonly rules: RingRules;
  readonly partitions: PartitionRing | undefined;
}

/** Seen at this time, no heartbeat is from the future. dskit trusts them all. R-38 */
const END_OF_TIME_MS = Number.MAX_SAFE_INTEGER;

/** Reads the rings in the stores of nodes. A view reuses what the last one has computed. */
export class RingViews {
  /** By the store, because a node's configuration can change with each restart. */
  readonly #last = new WeakMap<object, Map<string, RingInspection>>();

  of({ kv, spec }: SimNode, { key, rules }: KnownRing): RingView | undefined {
    if (kv === undefined) return undefined;
    const stored = (name = ''): unknown => kv.entry(name)?.value.removeTombstones(undefined).value;
    const [instances, owners] = [stored(key), stored(rules.partitions)];
    const desc = instances instanceof RingDesc ? instances : RingDesc.empty;
    const unixMs = kv.runtime.clock.unixMs();
    const seenMs = runsProduct(spec) ? END_OF_TIME_MS : unixMs;
    const last = this.#last.get(kv) ?? new Map<string, RingInspection>();
    const inspection = last.get(key)?.after(desc, seenMs) ?? inspect(desc, rules, seenMs);
    this.#last.set(kv, last.set(key, inspection));
    const partitions = owners instanceof PartitionRingDesc ? new PartitionRing(owners) : undefined;
    return { inspection, unixMs, rules, partitions };
  }
}

/** The rings of a node's product, or the one of an ml-server. */
export function ringsOf({ spec, ring }: SimNode): readonly KnownRing[] {
  if (spec.product !== undefined) return spec.product.rings;
  if (ring === undefined) return [];
  const { name, key } = ring;
  return [{ name, key, takesData: true, rules: memberRules(spec.config.ring) }];
}
