// The table from evidence about a pod to its effect on requests. docs/reference/verdicts.md has the same table.
import type { PartView } from '../contract/schema/cluster.ts';
import { SHARES_HOST } from '../watch/member-probes.ts';
import type { MemberSnapshot } from '../watch/member-snapshots.ts';
import {
  type Answer,
  HANGS,
  isSilence,
  isUnready,
  REFUSED,
  type Reply,
} from '../watch/ready-probe.ts';

/** What this node has seen of a pod. */
export type Evidence =
  | 'ready'
  | 'unready'
  | 'refused'
  | 'rejected'
  | 'silent'
  | 'misplaced'
  | 'malformed'
  | 'down'
  | 'none';

/**
 * How requests reach a pod: through a Service, which drops unready pods; directly; or at its address in a ring, which is
 * either the port that this node probes or a gRPC port.
 */
export type Route = 'service' | 'direct' | 'httpRing' | 'grpcRing';

/** Whether requests to a pod work. "Fail" needs evidence that clients are affected, and not only this node. */
// biome-ignore format: a table
export const EFFECTS: Readonly<Record<Evidence, Readonly<Record<Route, PartView['state']>>>> = {
  ready:     { service: 'work',    direct: 'work',    httpRing: 'work',    grpcRing: 'work' },
  unready:   { service: 'fail',    direct: 'unknown', httpRing: 'work',    grpcRing: 'work' },
  refused:   { service: 'fail',    direct: 'fail',    httpRing: 'unknown', grpcRing: 'work' },
  rejected:  { service: 'unknown', direct: 'unknown', httpRing: 'unknown', grpcRing: 'work' },
  silent:    { service: 'unknown', direct: 'unknown', httpRing: 'unknown', grpcRing: 'unknown' },
  misplaced: { service: 'work',    direct: 'work',    httpRing: 'unknown', grpcRing: 'unknown' },
  malformed: { service: 'work',    direct: 'work',    httpRing: 'fail',    grpcRing: 'fail' },
  down:      { service: 'fail',    direct: 'fail',    httpRing: 'fail',    grpcRing: 'fail' },
  none:      { service: 'unknown', direct: 'unknown', httpRing: 'work',    grpcRing: 'work' },
};

/** Continues a sentence that begins with the name of a `rejected` pod. */
export const REJECTS = 'still gossips, but its HTTP port refuses this node';

const FIREWALL =
  'Check whether a firewall or network policy blocks only this node, or the clients and the other pods too.';
const REGISTRATION = 'Check the address and port that the instance is configured to register with.';

/** What an operator should check if evidence leaves a verdict unknown. */
export const CHECKS: Readonly<Partial<Record<Evidence, string>>> = {
  unready:
    'An unready process may still serve, so try a request. If a Service or load balancer drops unready pods, set -product.behind-service=true.',
  refused: 'Check that the other pods can connect to the address in the ring.',
  rejected: FIREWALL,
  silent: FIREWALL,
  misplaced: REGISTRATION,
  malformed: REGISTRATION,
};

/** @param isReachable some pod of its component has answered, so this node has the right port and may connect to it. */
export function evidenceOf(
  { probe, state, isRejected }: MemberSnapshot,
  isReachable: boolean,
): Evidence {
  if (probe?.answer === undefined || probe.answer === SHARES_HOST) return 'none';
  if (isRejected) return 'rejected';
  const { answer, wasReached, ping } = probe;
  if (!wasReached && !(isReachable && (answer === REFUSED || isSilence(answer)))) return 'none';
  // A firewall drops this node's ping too. A suspicion shows that the other members have tried as well.
  const missesGossip = ping === 'missed' && (state === 'suspect' || answer === HANGS);
  return wasReached && typeof answer === 'string' && answer !== REFUSED && missesGossip
    ? 'down'
    : evidenceIn(answer);
}

/** A status such as 403 comes from a proxy, and says as little about the pod as silence. */
export function evidenceIn(answer: Answer): Evidence {
  if (answer === 200) return 'ready';
  if (answer === REFUSED) return 'refused';
  return isUnready(answer) ? 'unready' : 'silent';
}

/** Continues a sentence that begins with the pod's name. Undefined if it is ready. */
export function troubleOf({ answer, body }: Reply): string | undefined {
  if (answer === 200) return undefined;
  if (body !== undefined || Number(answer) >= 500) return unreadyWords({ answer, body });
  return typeof answer === 'string'
    ? `does not answer /ready (${answer})`
    : `answers /ready with status ${answer}`;
}

export function unreadyWords({ answer, body }: Reply): string {
  return body === undefined ? `is not ready (status ${answer})` : `is not ready: “${body}”`;
}
