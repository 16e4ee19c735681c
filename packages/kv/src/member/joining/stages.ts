/** The first step of joining that a member has not completed. */
export type JoinStage =
  /** The listener, gossip and the store are being started. */
  | 'start'
  /** There is no address to join: nothing was found, or every lookup failed. */
  | 'dns'
  /** Addresses are known, but no other member has answered yet. */
  | 'join'
  /** This member knows others, but none of them can reach it. They will declare it dead. */
  | 'reach'
  /** The member is leaving, or has left. */
  | 'stopping'
  /** Starting failed, or joining was given up. */
  | 'failed';

/** Why a member is not ready. */
export interface JoinObstacle {
  readonly stage: JoinStage;
  readonly reason: string;
}

/** The stage for each `cause` of a join state. */
export const STAGES = {
  unreachable: 'reach',
  dnsFailure: 'dns',
  noAddress: 'dns',
  busySeed: 'join',
  noAnswer: 'join',
  onlyItself: 'join',
} as const;
