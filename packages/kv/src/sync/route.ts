import { assertNever } from '@ml/runtime/internal';

/**
 * How a member passes on a change of a ring:
 * - `none`: vectors carry the change, or the other members get it from its author.
 * - `direct`: in a message to each peer. Nobody relays that message, since heartbeat vectors reveal and repair its
 *   loss.
 * - `broadcast`: by gossip, which ends at the members that lack the ring's codec.
 * - `both`: by gossip, and in a message to each peer, which relays it like gossip.
 */
export type Route = 'none' | 'direct' | 'broadcast' | 'both';

/** What the route of a change depends on. */
export interface RingChange {
  readonly via: 'cas' | 'gossip' | 'direct' | 'push_pull';
  /** Whether this member had no copy of the ring before. */
  readonly isFirstCopy: boolean;
  /**
   * Whether heartbeat vectors can represent all changed items, so that a member which misses the change will notice and
   * ask for it. That is not so for tombstones, which vectors do not list.
   */
  readonly isListable: boolean;
  /** Whether only timestamps have changed. A function, because most routes do not need the comparison. */
  isHeartbeat(): boolean;
  /**
   * Undefined if this member gossips no heartbeat vectors for the ring. `hasWriter`: vectors carry heartbeats that this
   * member writes. `needsWholeItem`: each of those heartbeats is sent directly as a whole entry.
   */
  readonly vectors: { readonly hasWriter: boolean; readonly needsWholeItem: boolean } | undefined;
  /** Whether a program on this member writes to the ring. */
  readonly isWrittenHere: boolean;
  /** Whether this member answers requests for missing items, which an observer does not. */
  readonly canRepair: boolean;
}

/** Chooses the route to the members that understand sync packets. K-81, K-83 */
export function routeOf(change: RingChange): Route {
  const { via, vectors, isListable } = change;
  switch (via) {
    case 'cas':
      if (!(isListable && vectors?.hasWriter)) return 'both';
      return change.isHeartbeat() && !vectors.needsWholeItem ? 'none' : 'direct';
    case 'gossip':
      // The change came as a broadcast, so its author relies on gossip to reach everybody, and this member must relay
      // it.
      return 'broadcast';
    case 'direct':
      // A member that cannot supply the change on request relays it, unless vectors carry all that has changed.
      return vectors && isListable && (change.canRepair || change.isHeartbeat())
        ? 'none'
        : 'broadcast';
    case 'push_pull':
      // This member has just copied the ring for the first time. The others have it already, so there is nothing to
      // pass on.
      if (change.isFirstCopy) return 'none';
      if (vectors) return isListable ? 'none' : 'broadcast';
      return change.isHeartbeat() && !change.isWrittenHere ? 'none' : 'broadcast';
    default:
      return assertNever(via);
  }
}
