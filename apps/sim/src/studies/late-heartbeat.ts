/**
 * Gossip takes a second or two. A heartbeat that takes longer was missed by gossip, and came with a push/pull or the
 * next one.
 */
export const LATE_MS = 5000;
