/** From this event-loop lag on, a member would miss probes, so it tells its peers that it is busy. */
export const BUSY_LAG_MS = 250;
/** The time between two measurements of the event loop's lag, while there is no lag. */
export const TICK_MS = 400;
/** The default of `busyTimeoutMs`. Every member grants a lease of this length, whatever its option says. */
export const HANG_TIMEOUT_MS = 6000;
/** The hang timeout grows up to this when other members lag too. Also the timeout of a handshake with a busy member. */
export const MAX_HANG_TIMEOUT_MS = 30_000;
/**
 * The shortest membership lease. Gossip declares a member dead after 1.8 s of silence, so this lease never delays that.
 */
export const MIN_LEASE_MS = 1500;
/**
 * A lease request without an answer after this time is overdue. If the peer had closed the connection, the reset would
 * have arrived by then.
 */
export const ANSWER_MS = 100;

/**
 * How many turns of a lagging event loop are added to each kind of wait. Each message waits for one turn of its
 * receiver.
 */
export const TURNS = {
  /** Covers the round trip of a renewal, which is sent only in the next turn. */
  membershipLease: 4,
  /** A renewal goes to the leader, through a majority, and back. */
  lockLease: 7,
  /** A shorter lease would end before its grant arrives, and each read would need a round trip. */
  readLease: 8,
  /** The gap between two renewals that are in flight together. Half a turn lets each turn send one. */
  renewalGap: 0.5,
  acknowledgement: 6,
  /** The TCP, TLS and cluster handshakes, and the first request. */
  reconnect: 8,
  rebalance: 5,
} as const;

/** The event-loop lag of a member, in milliseconds. */
export interface Lag {
  /** The longest of the member's recent turns. */
  readonly peakMs: number;
  /** The sustained lag, by which the member's next answer will probably be delayed. */
  readonly currentMs: number;
}

/** The membership lease that a member with this lag can renew in time. */
export function leaseMsFor(lagMs: number): number {
  const extraMs = lagMs >= BUSY_LAG_MS ? TURNS.membershipLease * lagMs : 0;
  return Math.ceil(Math.min(MIN_LEASE_MS + extraMs, MAX_HANG_TIMEOUT_MS));
}
