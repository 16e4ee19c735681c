import { decodeZoneMeta, type ZoneRouting } from '@ml/wire';
import type { CoreContext } from './context.ts';
import type { Identity } from './identity.ts';
import type { MemberEntry } from './member-table.ts';

/** The members among which one gossip round or one push/pull chooses. */
export interface Route {
  /** Whether a member may be chosen, whatever its state. */
  allows(entry: MemberEntry): boolean;
  /**
   * Whether a member is in this member's zone. This member's neighbour (see `GossipTargets.choose`) is chosen only
   * among such members, so each zone has a cycle of its own, on which its members agree. Default: all members are. G-59
   */
  readonly isNear?: (entry: MemberEntry) => boolean;
  /**
   * A bridge of another zone, which is chosen first unless its state rules it out. Set only if this member is a bridge
   * itself.
   */
  readonly preferred: MemberEntry | undefined;
}

const EVERYBODY: Route = { allows: () => true, preferred: undefined };
const NO_BYTES = new Uint8Array(0);

/**
 * Keeps gossip and push/pulls within this member's availability zone. Only *bridges*, the members that are configured
 * with that role, also talk to the bridges of other zones. Probes and joins are not routed. G-60
 */
export class ZoneRouter {
  readonly #context: CoreContext;
  readonly #places = new WeakMap<Identity, ZoneRouting>();

  constructor(context: CoreContext) {
    this.#context = context;
  }

  /** The route for one choice of targets. It allows everybody if routing is off, or if it would cut a zone off. */
  route(): Route {
    const { config, members, metrics, log, random } = this.#context;
    const own = config.zoneRouting;
    if (own === undefined) return EVERYBODY;
    metrics.zoneRouting?.selections.inc();
    const cutOff = this.#zoneWithoutBridge();
    if (cutOff !== undefined) {
      metrics.zoneRouting?.skipped.inc();
      log.warn({ zone: cutOff }, 'zone-aware routing is suspended: a zone has no alive bridge');
      return EVERYBODY;
    }
    const isNear = (entry: MemberEntry): boolean => this.#placeOf(entry).zone === own.zone;
    const isRemoteBridge = (entry: MemberEntry): boolean => {
      const { zone, role } = this.#placeOf(entry);
      return own.role === 'bridge' && role === 'bridge' && zone !== '' && zone !== own.zone;
    };
    const bridges = members.all().filter(isRemoteBridge);
    return {
      allows: (entry) => isNear(entry) || this.#placeOf(entry).zone === '' || isRemoteBridge(entry),
      isNear,
      preferred: bridges.length === 0 ? undefined : bridges[random.int(bridges.length)],
    };
  }

  /** A zone that has a member in any state, but no alive bridge. */
  #zoneWithoutBridge(): string | undefined {
    const inhabited = new Set<string>();
    const bridged = new Set(['']);
    for (const entry of this.#context.members.all()) {
      const { zone, role } = this.#placeOf(entry);
      if (role === 'member') inhabited.add(zone);
      else if (entry.state === 'alive') bridged.add(zone);
    }
    return [...inhabited].find((zone) => !bridged.has(zone));
  }

  #placeOf({ identity }: MemberEntry): ZoneRouting {
    let place = this.#places.get(identity);
    if (place === undefined) {
      place = decodeZoneMeta(identity.meta ?? NO_BYTES);
      this.#places.set(identity, place);
    }
    return place;
  }
}
