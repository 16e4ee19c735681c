import { errorMessage } from '@ml/runtime';
import { assertNever } from '@ml/runtime/internal';
import type { MemberlistKv } from './memberlist-kv.ts';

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

/** Whether the member has joined its cluster, and if not, what it is waiting for. */
export type JoinReadiness =
  | { readonly type: 'ready' }
  | { readonly type: 'waiting'; readonly stage: JoinStage; readonly reason: string };

const STAGES = {
  unreachable: 'reach',
  dnsFailure: 'dns',
  noAddress: 'dns',
  busySeed: 'join',
  noAnswer: 'join',
  onlyItself: 'join',
} as const;

/** A started member is ready when it has joined, or is the first of its cluster. S-30 */
export function readinessOf(kv: MemberlistKv): JoinReadiness {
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
      const { joinState } = kv;
      if (joinState.type !== 'unknown') return { type: 'ready' };
      return { type: 'waiting', stage: STAGES[joinState.cause], reason: joinState.reason };
    }
    default:
      return assertNever(state);
  }
}
