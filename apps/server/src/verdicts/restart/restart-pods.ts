import { ProblemError } from '../../contract/problem.ts';
import type { SafeToRestart } from '../../contract/schema/restart.ts';
import { componentsOfPod } from '../../products/components.ts';
import { ORDINAL } from '../../watch/departures.ts';
import type { Pod, ServiceState } from '../../watch/pod-watch.ts';
import { REFUSED } from '../../watch/ready-probe.ts';
import { troubleOf } from '../evidence.ts';
import { notInUse } from '../in-use.ts';
import { quorumOf } from '../judgement.ts';
import { isReady, servicePart, sizeOf } from '../pods.ts';
import { named, sentence } from '../ring-words.ts';
import { type ClusterSnapshot, isPartitioned } from '../snapshot.ts';
import { cannotTell, notSafe } from './restart-problems.ts';
import { type RinglessRequest, refuseWhileFailing } from './restart-ringless.ts';
import { uncertaintyOf } from './restart-uncertainty.ts';

/**
 * The restart gate for a pod that does not gossip, by the last probe of its Service. Undefined for other targets.
 * @throws {ProblemError} 409 if it is not safe, 503 if this node cannot tell, 404 for an unknown pod
 */
export function checkPod(
  snapshot: ClusterSnapshot,
  request: RinglessRequest,
): SafeToRestart | undefined {
  const { target } = request;
  const { services, knowledge, hasSynced } = snapshot.watch;
  // The name of the release may contain that of a component too.
  const isNamedFor = (component: string): boolean =>
    `-${target}`.includes(`-${component}-`) &&
    componentsOfPod(target).every((name) => name === component);
  const service =
    services.find(({ pods }) => pods.some((pod) => isTarget(pod, target))) ??
    services.find(({ facts }) => isNamedFor(facts.component));
  const ring = service?.facts.component ?? knowledge.product?.facts.background?.find(isNamedFor);
  if (ring === undefined) return undefined;
  // To a node that is cut off all pods look down, and each would be free to restart.
  const uncertainty = isPartitioned(snapshot) || !hasSynced ? uncertaintyOf(snapshot) : undefined;
  if (uncertainty !== undefined)
    throw new ProblemError(cannotTell(sentence(uncertainty.reason), uncertainty.next));
  const open = { ring, ids: [target] };
  if (service === undefined) {
    refuseWhileFailing(snapshot, request);
    // An open gate would let a broken image replace every pod.
    if (request.skipReady !== true || request.replicas !== undefined) {
      throw new ProblemError(
        cannotTell(
          `This node cannot find the pods of the ${ring}: neither gossip nor the configuration names ${target}.`,
          `${needOf(ring)} Use kubectl rollout restart, or pass --skip-ready (skipReady=true) without --replicas.`,
        ),
      );
    }
    return {
      ...open,
      note: `${needOf(ring)} The other pods were not checked.`,
    };
  }
  const whyNew = (pod: Pod): string | undefined =>
    request.skipReady === true ? undefined : notInUse(snapshot.watch, ring, pod.readySinceUnixMs);
  const ready = readyWithout(request.skipReady ? assumedReady(service) : service, request, whyNew);
  if (ready === undefined) return open;
  refuseWhileFailing(snapshot, request);
  return { ...open, ready };
}

/**
 * For a gate that skips readiness: a pod counts if DNS lists it and its port is not closed. Voters are still asked, because
 * nothing else shows whether a restart would cost their quorum.
 */
function assumedReady(service: ServiceState): ServiceState {
  if (service.facts.voters !== undefined) return service;
  return {
    ...service,
    pods: service.pods.map((pod) => (pod.answer === REFUSED ? pod : { ...pod, answer: 200 })),
  };
}

function needOf(component: string): string {
  return component === 'compaction-worker'
    ? 'Keep one running: without any, queries across services can come back empty.'
    : `No write or query of profiles needs the ${component}.`;
}

/**
 * How many pods stay ready. Undefined if the target serves nothing, so that a restart may be the cure.
 * @param whyNew why a ready pod may not be in use yet.
 * @throws {ProblemError}
 */
function readyWithout(
  service: ServiceState,
  { target, replicas = 0, maxUnavailable = 1 }: RinglessRequest,
  whyNew: (pod: Pod) => string | undefined,
): number | undefined {
  const { facts, pods } = service;
  const { state, reason } = servicePart(service, 'service');
  // Pods that all time out may be healthy behind a new network policy.
  const isSilent =
    pods.length > 0 && pods.every(({ answer }) => typeof answer === 'string' && answer !== REFUSED);
  if (state === 'unknown' || isSilent) {
    throw new ProblemError(
      cannotTell(
        `The ${facts.component} cannot be checked, because ${isSilent ? 'no pod answers' : reason}.`,
        'It does not gossip. Give -product.config the URL of the query-frontend, and allow DNS and HTTP from this node to its pods.',
      ),
    );
  }
  const size = Math.max(sizeOf(service), replicas);
  const own = pods.find((pod) => isTarget(pod, target));
  const isMissing = own === undefined && isMissingVoter(service, target, size);
  // During an election no voter is ready, and stopping one that runs would cost the quorum.
  const mayVote = facts.voters !== undefined && !isMissing && own?.answer !== REFUSED;
  if (state === 'fail' && !mayVote) return undefined;
  const isDown = isMissing || (own !== undefined && !isReady(own));
  // A target that DNS does not name may be any of the ready pods.
  const ready = pods.filter(isReady).length - Number(!isDown);
  const needed = facts.voters === undefined ? 1 : quorumOf({ count: size });
  // A voter that is not ready may still vote, so even its restart needs a quorum of the others.
  if (ready >= needed && isDown) return undefined;
  if (ready >= needed && size - ready <= maxUnavailable) {
    const fresh = pods.flatMap((pod) => {
      const why = pod !== own && isReady(pod) ? whyNew(pod) : undefined;
      return why === undefined ? [] : `${pod.id} ${why}`;
    });
    const inUse = ready - fresh.length;
    if (inUse >= needed && size - inUse <= maxUnavailable) return ready;
    throw new ProblemError(notSafe(`${named(fresh)}.`, 'Wait until the clients have found them.'));
  }
  const lead =
    ready >= needed
      ? `At most ${maxUnavailable} may be unavailable, ${target} included`
      : `Requests would fail without ${target}, as the ${facts.component} needs ${needed} of its ${size} pods`;
  throw refusal(
    lead,
    pods.filter((pod) => pod !== own),
    size - pods.length,
  );
}

function refusal(lead: string, others: readonly Pod[], missing: number): ProblemError {
  const troubles = [
    ...others.filter((pod) => !isReady(pod)).map((pod) => `${pod.id} ${troubleOf(pod)}`),
    ...(missing > 0 ? [`${missing} missing from DNS`] : []),
  ];
  if (troubles.length === 0)
    return new ProblemError(notSafe(`${lead}.`, 'Wait until another pod is ready, or add one.'));
  const next = `Wait until they are back and ready.${missing > 0 ? ' After a scale-down, restart this observer.' : ''}`;
  return new ProblemError(notSafe(`${lead}: ${named(troubles)}.`, next));
}

/** For a target that DNS does not list. @throws {ProblemError} if the voters' StatefulSet has no such pod */
function isMissingVoter({ facts, pods }: ServiceState, target: string, size: number): boolean {
  const sets = pods.map(({ id }) => ORDINAL.exec(id)?.[1]);
  if (facts.voters === undefined || sets.length === 0 || sets.includes(undefined)) return false;
  const [, set, ordinal] = ORDINAL.exec(target) ?? [];
  if (sets.includes(set) && Number(ordinal) < size) return true;
  throw new ProblemError({
    status: 404,
    title: 'No such pod',
    detail: `The ${facts.component} has no pod ${JSON.stringify(target)}.`,
    next: `Name one of ${named(pods.map(({ id }) => id))}.`,
  });
}

function isTarget({ id, ip }: Pod, target: string): boolean {
  return id === target || ip === target;
}
