import type { PartView, PodsView } from '../contract/schema/cluster.ts';
import type { Pod, ServiceState } from '../watch/pod-watch.ts';
import { HANGS, isUnready, REFUSED } from '../watch/ready-probe.ts';
import { CHECKS, EFFECTS, evidenceIn, type Route, troubleOf } from './evidence.ts';
import { quorumOf } from './judgement.ts';

export function isReady({ answer }: Pod): boolean {
  return answer === 200;
}

/** How many pods a Service should have. Only a Raft group is expected to keep its size. */
export function sizeOf({ facts, pods, ordinals }: ServiceState): number {
  return facts.voters === undefined ? pods.length : Math.max(facts.voters, ordinals, pods.length);
}

/**
 * Whether requests to a component that does not gossip work.
 * @param isRejected pods that gossip refuse this node although they run, so these may too.
 */
export function servicePart(
  { facts, pods, problem, wasReady }: ServiceState,
  route: Route,
  isRejected: boolean = false,
): PartView {
  const { component: name, voters } = facts;
  const unknown = (reason: string): PartView => ({ name, state: 'unknown', failing: 0, reason });
  const ready = pods.filter(isReady).length;
  const stopped = pods.filter(({ answer }) => answer === REFUSED).length;
  // A voter is ready only after a ReadIndex, so one proves a quorum, unless the others have just stopped.
  const needed = voters === undefined ? 1 : quorumOf({ count: pods.length });
  if (ready > 0 && pods.length - stopped >= needed) return { name, state: 'work', failing: 0 };
  if (problem !== undefined) return unknown(problem);
  if (isRejected && stopped > 0 && stopped === pods.length)
    return {
      check: CHECKS.rejected,
      ...unknown('all pods refuse this node, as do others that run'),
    };
  const [first] = pods;
  // A wrong port or a network policy makes all pods fail alike.
  const isConclusive =
    wasReady ||
    (stopped > 0 && stopped < pods.length) ||
    pods.some(({ answer }) => isUnready(answer));
  if (!isConclusive) {
    return unknown(
      first === undefined
        ? `DNS lists no pod for ${facts.sources.map(({ host }) => host).join(', ')}`
        : `no pod has ever answered this node: ${first.id} ${troubleOf(first)}`,
    );
  }
  const open = pods.filter(({ answer }) => EFFECTS[evidenceIn(answer)][route] === 'unknown');
  const quoted = pods.find(({ body }) => body !== undefined);
  // A voter's /ready hangs while it has no leader, whether or not this node reaches the others.
  const lacksQuorum =
    voters !== undefined &&
    (pods.length - stopped < needed || pods.some(({ answer }) => answer === HANGS));
  const [example] = open;
  if (example !== undefined && !lacksQuorum) {
    return {
      check: CHECKS[evidenceIn(example.answer)],
      said: example.body,
      ...unknown(`no pod is known to be ready, and ${example.id} ${troubleOf(example)}`),
    };
  }
  const lead =
    voters === undefined
      ? 'no pod is ready'
      : `Raft has no quorum, and ${ready} of ${pods.length} pods are ready`;
  const reason = quoted ? `${lead}; ${quoted.id} says “${quoted.body}”` : lead;
  return { name, state: 'fail', failing: 1, reason, said: quoted?.body };
}

export function podsView(service: ServiceState): PodsView {
  return {
    name: service.facts.component,
    expected: sizeOf(service),
    pods: service.pods.map((pod) => ({ id: pod.id, ip: pod.ip, trouble: troubleOf(pod) })),
  };
}
