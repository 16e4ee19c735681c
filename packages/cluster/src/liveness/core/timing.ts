/** From this event-loop lag on, a member would miss probes, so it tells its peers that it is busy. */
export const BUSY_LAG_MS = 250;
/** Between two measurements of the event loop's lag, while it has none. */
export const TICK_MS = 400;
/** The default of `busyTimeoutMs`. Every member grants a lease of this length, whatever its option says. */
export const HANG_TIMEOUT_MS = 6000;
/** The hang timeout grows up to this when other members lag too. Also the timeout of a handshake with a busy member. */
export const MAX_HANG_TIMEOUT_MS = 30_000;
/** Below the 1.8 s of silence after which gossip declares a member dead, so that a lease delays no detection. */
export const MIN_LEASE_MS = 1500;
/** A peer that has not answered a lease request by then is late. A reset of its connection would have arrived too. */
export const ANSWER_MS = 100;

/** How many event-loop turns each wait gets on top of its usual length. Each message costs a turn. */
export const TURNS = {
  /** The round trip of the renewal, which starts a turn later. */
  membershipLease: 4,
  /** A renewal goes to the leader, through a majority, and back. */
  lockLease: 7,
  /** A shorter lease would end before it arrives, and each read would take a round trip. */
  readLease: 8,
  /** Between two renewals that are in flight together, so that each turn sends one. */
  renewalGap: 0.5,
  acknowledgement: 6,
  /** The TCP, TLS and cluster handshakes, and the first request. */
  reconnect: 8,
  rebalance: 5,
} as const;

/** The event-loop lag of a member, in milliseconds. */
export interface Lag {
  /** The largest of its last turns. */
  readonly peakMs: number;
  /** What to expect of its next answer. */
  readonly currentMs: number;
}

/** The membership lease that a member with this lag can renew in time. */
export function leaseMsFor(lagMs: number): number {
  const extraMs = lagMs >= BUSY_LAG_MS ? TURNS.membershipLease * lagMs : 0;
  return Math.ceil(Math.min(MIN_LEASE_MS + extraMs, MAX_HANG_TIMEOUT_MS));
}
