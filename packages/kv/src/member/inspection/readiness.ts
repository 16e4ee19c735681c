import { errorMessage } from '@ml/runtime';
import { assertNever } from '@ml/runtime/internal';
import type { JoinObstacle } from '../joining/stages.ts';
import type { MemberlistKv } from '../memberlist-kv.ts';
import { portOf } from '../port.ts';

/** Whether the member has joined its cluster, and if not, what it is waiting for. */
export type JoinReadiness =
  { readonly type: 'ready' } | ({ readonly type: 'waiting' } & JoinObstacle);

/** A running member is ready when it has the cluster's data or is the first, and other members can reach it. S-30 */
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
      const obstacle = portOf(kv).joinObstacle;
      return obstacle === undefined ? { type: 'ready' } : { type: 'waiting', ...obstacle };
    }
    default:
      return assertNever(state);
  }
}
