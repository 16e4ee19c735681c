import { errorMessage } from '@ml/runtime';
import { assertNever } from '@ml/runtime/internal';
import type { KvState } from '../lifecycle.ts';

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

/** Whether the member has joined its cluster, and if not, what it is waiting for. */
export type JoinReadiness =
  { readonly type: 'ready' } | ({ readonly type: 'waiting' } & JoinObstacle);

/** The stage for each `cause` of a join state. */
export const STAGES = {
  unreachable: 'reach',
  dnsFailure: 'dns',
  noAddress: 'dns',
  busySeed: 'join',
  noAnswer: 'join',
  onlyItself: 'join',
} as const;

/** A running member is ready when it has the cluster's data or is the first, and other members can reach it. S-30 */
export function readinessOf(kv: {
  readonly state: KvState;
  readonly port: { readonly joinObstacle: JoinObstacle | undefined };
}): JoinReadiness {
  const { state } = kv;
  switch (state.type) {
    case 'new':
      return { type: 'waiting', stage: 'start', reason: 'the node has not been started' };
    case 'failed':
      return { type: 'waiting', stage: 'failed', reason: errorMessage(state.error) };
    case 'stopping':
    case 'terminated':
      return { type: 'waiting', stage: 'stopping', reason: 'the node is leaving' };
    case 'starting':
    case 'running': {
      const obstacle = kv.port.joinObstacle;
      return obstacle === undefined ? { type: 'ready' } : { type: 'waiting', ...obstacle };
    }
    default:
      return assertNever(state);
  }
}
