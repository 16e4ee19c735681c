import { compareUtf8 } from '@ml/wire/internal';
import type { RingDesc } from '../model/desc.ts';
import { STATE_CODES } from '../model/instance-state.ts';
import { withoutDuplicates } from '../model/token-index.ts';

/** Tokens with their owners. */
export interface TokenOwners {
  /** Every token once, ascending. */
  readonly tokens: Uint32Array;
  /** The owner of each token, as its position among the instances of the ring. */
  readonly owners: Uint32Array;
}

/** Who owns which token, in which zone. Heartbeats do not change it. */
export interface Topology extends TokenOwners {
  /** Whether any token was held by two instances. Its owner then depends on their states. R-36 */
  readonly contested: boolean;
  /** In byte order; '' stands for instances without a zone. */
  readonly zones: readonly string[];
  /** The zone of each instance, as an index into {@link zones}. */
  readonly zoneOf: Uint32Array;
  /** How many instances of each zone hold tokens. */
  readonly withTokensInZone: Uint32Array;
}

export function topologyOf(desc: RingDesc): Topology {
  const { instances, tokenIndex } = desc;
  const isLeaving = (position: number): boolean =>
    instances[position]?.stateCode === STATE_CODES.LEAVING;
  const { tokens, owners } = withoutDuplicates(tokenIndex, isLeaving);
  const zones = [...new Set(instances.map(({ zone }) => zone))].sort(compareUtf8);
  const numbers = new Map(zones.map((zone, i) => [zone, i]));
  const zoneOf = Uint32Array.from(instances, ({ zone }) => numbers.get(zone) ?? 0);
  const withTokensInZone = new Uint32Array(zones.length);
  for (const [position, instance] of instances.entries()) {
    const zone = zoneOf[position] ?? 0;
    if (!instance.tokens.isEmpty) withTokensInZone[zone] = (withTokensInZone[zone] ?? 0) + 1;
  }
  return { tokens, owners, contested: tokenIndex.duplicates > 0, zones, zoneOf, withTokensInZone };
}
