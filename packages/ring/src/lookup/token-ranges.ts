import { nearestIds } from '../model/nearest.ts';
import { TOKEN_SPACE } from '../model/tokens.ts';
import { TokenRangesError, UnknownInstanceError } from './errors.ts';
import type { TokenOwners, Topology } from './topology.ts';
import type { RingView } from './view.ts';

/** A range of keys, both ends included. */
export type TokenRange = readonly [from: number, to: number];

const MAX_KEY = TOKEN_SPACE - 1;

/** How many keys each instance owns in its zone, by position. A lone token owns all of them. R-20 */
export function ownedKeys({ tokens, owners, zones, zoneOf }: Topology): Float64Array {
  const owned = new Float64Array(zoneOf.length);
  // The last token seen of each zone. It starts as the zone's highest token, which precedes the zone's first token on
  // the ring.
  const previous = new Float64Array(zones.length);
  for (const [i, token] of tokens.entries()) previous[zoneOf[owners[i] ?? 0] ?? 0] = token;
  for (const [i, token] of tokens.entries()) {
    const owner = owners[i] ?? 0;
    const zone = zoneOf[owner] ?? 0;
    const distance = token - (previous[zone] ?? 0);
    owned[owner] = (owned[owner] ?? 0) + (distance > 0 ? distance : distance + TOKEN_SPACE);
    previous[zone] = token;
  }
  return owned;
}

/**
 * The keys that an instance holds when each zone has one replica of everything. R-21
 * @throws {UnknownInstanceError | TokenRangesError}
 */
export function tokenRanges(view: RingView, id: string): readonly TokenRange[] {
  const position = view.desc.positionOf(id);
  const instance = view.instances[position];
  if (instance === undefined) throw new UnknownInstanceError(id, nearestIds(view.desc, id));
  if (instance.zone === '') {
    throw new TokenRangesError(`instance ${JSON.stringify(id)} has no zone`);
  }
  const { replicationFactor, zoneAwarenessEnabled } = view.options;
  const { tokens, owners, zones, zoneOf } = view.topology;
  if (!zoneAwarenessEnabled || zones.length !== replicationFactor) {
    throw new TokenRangesError(
      `token ranges need zone awareness and as many zones as replicas; this ring has zone awareness ${zoneAwarenessEnabled ? 'on' : 'off'}, ${zones.length} zones and ${replicationFactor} replicas`,
    );
  }
  const zone = zoneOf[position];
  const ofZone = {
    tokens: tokens.filter((_, i) => zoneOf[owners[i] ?? 0] === zone),
    owners: owners.filter((owner) => zoneOf[owner] === zone),
  };
  if (ofZone.tokens.length === 0) {
    throw new TokenRangesError(`zone ${JSON.stringify(instance.zone)} has no tokens`);
  }
  return rangesOfOwner(ofZone, position);
}

/** The keys whose next token belongs to `owner`: ascending, adjacent ranges joined. */
export function rangesOfOwner(
  { tokens, owners }: TokenOwners,
  owner: number,
): readonly TokenRange[] {
  const ranges: [from: number, to: number][] = [];
  const add = (from: number, to: number): void => {
    const last = ranges.at(-1);
    if (last !== undefined && last[1] + 1 === from) last[1] = to;
    else ranges.push([from, to]);
  };
  for (const [i, token] of tokens.entries()) {
    if (owners[i] === owner && token > 0) add(i === 0 ? 0 : (tokens[i - 1] ?? 0), token - 1);
  }
  // Keys from the last token on belong to the first token.
  if (owners[0] === owner) add(tokens.at(-1) ?? 0, MAX_KEY);
  return ranges;
}

/** Whether `key` is in one of the ranges, which are ascending. */
export function rangesInclude(ranges: readonly TokenRange[], key: number): boolean {
  let low = 0;
  let high = ranges.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ranges[middle]?.[1] ?? 0) < key) low = middle + 1;
    else high = middle;
  }
  const range = ranges[low];
  return range !== undefined && range[0] <= key;
}
