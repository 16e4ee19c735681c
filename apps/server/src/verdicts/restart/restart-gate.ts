import { nearestIds } from '@ml/ring/model';
import { assertNever } from '@ml/runtime/internal';
import { ProblemError, type ProblemInit } from '../../contract/problem.ts';
import type { SafeToRestart } from '../../contract/schema/restart.ts';
import type { AskReady } from '../../watch/ready-probe.ts';
import { onlyInUse } from '../in-use.ts';
import { needsOf } from '../needs.ts';
import { servicePart } from '../pods.ts';
import { askReadiness, type Readiness } from '../readiness.ts';
import { named, sentence } from '../ring-words.ts';
import { allRings, type ClusterSnapshot } from '../snapshot.ts';
import { awaitedOf, type Unavailable } from '../unavailable.ts';
import { type Refusal, type RestartOptions, Restarts, type Target } from './restart.ts';
import { checkPod } from './restart-pods.ts';
import { cannotTell, failsAlready, IF_UNREACHABLE, notSafe } from './restart-problems.ts';
import { checkRingless, type RinglessRequest } from './restart-ringless.ts';
import { uncertaintyOf } from './restart-uncertainty.ts';

/** A new node learns of departures from their tombstones. It relies on this share of their lifetime. */
const LOOKBACK_SHARE = 0.8;
/** The caller sends them back in a URL. */
const MAX_AWAITED = 20;

/** A question to the restart gate. */
export interface RestartRequest extends Omit<RestartOptions, 'notReady'>, RinglessRequest {
  /** The ring that the caller has named, if any. */
  readonly ring?: string | undefined;
  /** For how long the caller has had no word of who is missing. */
  readonly awaitedAgeMs?: number | undefined;
}

/** The answers of `/ready`, by the key of a ring and the id of an instance. */
type Answers = ReadonlyMap<string, ReadonlyMap<string, Readiness>>;

/**
 * Resolves if an instance or a zone may restart. Gossip cannot show that an instance is still replaying its data, or
 * crashed a second ago, so the others must also answer `/ready`.
 * @param now takes a snapshot; the rings may change while the instances are asked.
 * @throws {ProblemError} 409 if it is not safe, 503 if this node cannot tell, 404 for an unknown target
 */
export async function checkRestart(
  now: () => ClusterSnapshot,
  request: RestartRequest,
  askReady: AskReady,
): Promise<SafeToRestart> {
  const shown = now();
  const answer = await checkTarget(shown, now, request, askReady);
  const unchecked = shown.watch.services
    .map((service) => servicePart(service, 'service'))
    .flatMap(({ name, state }) => (state === 'unknown' ? name : []));
  if (unchecked.length === 0) return answer;
  return { ...answer, note: `${answer.note ?? ''} Not checked: ${named(unchecked)}.`.trim() };
}

async function checkTarget(
  shown: ClusterSnapshot,
  now: () => ClusterSnapshot,
  request: RestartRequest,
  askReady: AskReady,
): Promise<SafeToRestart> {
  const rings = allRings(shown).filter((one) => knows(one, request.target));
  if (request.ring === undefined || rings.includes(shown)) {
    const answer =
      (await checkRingless(shown, request, askReady)) ??
      (rings.length === 0 ? checkPod(shown, request) : undefined);
    // A ring that no request needs, as the one in which query-frontends register, has no say over another component's pod.
    const isDecided = rings.every((one) => needsOf(one) === undefined);
    if (answer !== undefined && isDecided) return answer;
  }
  return await checkInstances(now, request, askReady);
}

async function checkInstances(
  now: () => ClusterSnapshot,
  request: RestartRequest,
  askReady: AskReady,
): Promise<SafeToRestart> {
  const { home, target, restarts } = judge(now(), request, undefined);
  const ring = home.ring.name;
  if (request.skipReady === true) return { ring, ids: target.ids };
  if (restarts.isDown(target)) {
    return (await hasRecovered(home, target, askReady))
      ? await checkInstances(now, { ...request, isServing: true }, askReady)
      : { ring, ids: target.ids };
  }
  const asked = restarts.rings.map(async (snapshot) => {
    const others = snapshot.observed.inspection.instances.filter(
      ({ id }) => !target.ids.includes(id) && !snapshot.isDown(id),
    );
    const { key, rules } = snapshot.ring;
    const answers = await askReadiness(snapshot, others, askReady);
    return [key, onlyInUse(snapshot, rules.component, answers)] as const;
  });
  const answers = new Map(await Promise.all(asked));
  const ready = [...(answers.get(home.ring.key)?.values() ?? [])].filter(
    ({ type }) => type === 'ready',
  );
  return { ring, ids: judge(now(), request, answers).target.ids, ready: ready.length };
}

/** @throws {ProblemError} unless the target may restart */
function judge(
  shown: ClusterSnapshot,
  request: RestartRequest,
  answers: Answers | undefined,
): { readonly home: ClusterSnapshot; readonly target: Target; readonly restarts: Restarts } {
  const all = allRings(shown);
  const others = request.ring === undefined ? all : [];
  const homes = [shown, ...others].filter((snapshot) => knows(snapshot, request.target));
  const home =
    homes.find((one) => one === shown || needsOf(one) !== undefined) ?? homes[0] ?? shown;
  const rings = request.onlyRing === true ? [home] : all;
  const target = targetOf(home, request.target);
  const notReady = answers && rings.flatMap((snapshot) => notReadyOf(snapshot, target, answers));
  const restarts = new Restarts(home, rings, { ...request, notReady });
  if (restarts.isDown(target)) return { home, target, restarts };
  refuseUnwatched(home, request);
  const refusal = restarts.refusalOf(target);
  const problem = refusal ? problemOf(refusal, request, home, answers) : tooFew(home, request);
  if (problem === undefined) return { home, target, restarts };
  const awaited = restarts.missing
    .slice(0, MAX_AWAITED)
    .map(({ ring, id, zone }) => ({ ring: ring.key, id, zone }));
  // A node that cannot tell may not have the rings yet, and must not make the caller drop what it knows.
  throw new ProblemError(refusal?.type === 'unknown' ? problem : { ...problem, awaited });
}

function knows(snapshot: ClusterSnapshot, id: string): boolean {
  return (
    snapshot.observed.inspection.desc.has(id) || awaitedOf(snapshot).some((one) => one.id === id)
  );
}

function targetOf(snapshot: ClusterSnapshot, name: string): Target {
  if (knows(snapshot, name)) return { ids: [name] };
  const { ring, observed } = snapshot;
  const { instances, desc, zones } = observed.inspection;
  const ids = [...instances, ...awaitedOf(snapshot)]
    .filter(({ zone }) => zone === name)
    .map(({ id }) => id);
  const uncertainty = uncertaintyOf(snapshot);
  if (uncertainty !== undefined)
    throw new ProblemError(cannotTell(sentence(uncertainty.reason), uncertainty.next));
  if (ids.length > 1 && ring.rules.strategy.value !== 'list' && !ring.rules.zones.value) {
    const detail = `The ring ${ring.name} is not zone-aware, so a key can have several replicas in ${name}.`;
    throw new ProblemError(notSafe(detail, 'Restart one instance at a time.'));
  }
  if (ids.length > 0) return { ids, zone: name };
  if (instances.length === 0) {
    const detail = `The ring ${ring.name} has no instances on this node.`;
    throw new ProblemError(cannotTell(detail, 'See ml-server ring show.'));
  }
  const meant = nearestIds(desc, name);
  const known = zones.filter((zone) => zone !== '');
  throw new ProblemError({
    status: 404,
    title: 'No such instance or zone',
    detail: `The ring ${ring.name} has no instance and no zone ${JSON.stringify(name)}.`,
    next:
      meant.length > 0
        ? `Did you mean ${meant.join(' or ')}?`
        : `Name an instance of ml-server ring show${known.length > 0 ? `, or one of the zones ${named(known)}` : ''}.`,
  });
}

/** A network policy may keep this node from asking in a ring that the target is not in. That closes no gate. */
function notReadyOf(
  { ring, observed }: ClusterSnapshot,
  { ids }: Target,
  answers: Answers,
): readonly Unavailable[] {
  if (!isReachable(answers, ring.key) && !ids.some((id) => ring.stored.has(id))) return [];
  return observed.inspection.instances.flatMap(({ id, zone }) => {
    const answer = answers.get(ring.key)?.get(id);
    if (answer?.type === 'ready' || ids.includes(id)) return [];
    return [
      {
        ring,
        id,
        zone,
        trouble: answer?.text ?? 'has only just appeared',
        isMissing: false,
        hasStopped: false,
      },
    ];
  });
}

/** Whether any instance of a ring has answered. */
function isReachable(answers: Answers | undefined, key: string): boolean {
  return [...(answers?.get(key)?.values() ?? [])].some(({ type }) => type !== 'unknown');
}

/** An instance that gossip still shows as starting may serve already, and others may rely on it. */
async function hasRecovered(
  home: ClusterSnapshot,
  { ids }: Target,
  askReady: AskReady,
): Promise<boolean> {
  const starting = home.observed.inspection.instances.filter(
    ({ id, state }) => ids.includes(id) && ['PENDING', 'JOINING'].includes(state),
  );
  const answers = await askReadiness(home, starting, askReady);
  return [...answers.values()].some(({ type }) => type === 'ready');
}

/** An instance that left while no node watched, and whose tombstone is gone, has left no trace. */
function refuseUnwatched({ watch, observed }: ClusterSnapshot, request: RestartRequest): void {
  const unwatchedMs = (request.awaitedAgeMs ?? 0) - (observed.unixMs - watch.startUnixMs);
  const lookbackMs = LOOKBACK_SHARE * (watch.tombstoneTimeoutMs || Number.POSITIVE_INFINITY);
  if (unwatchedMs <= lookbackMs || request.replicas !== undefined) return;
  throw new ProblemError(
    cannotTell(
      `No node watched the rings for more than ${Math.round(lookbackMs / 6000) / 10} minutes, and an instance may have left meanwhile.`,
      'Check that all instances run, and start the command again.',
    ),
  );
}

function tooFew(
  { ring, observed }: ClusterSnapshot,
  { replicas = 0, maxUnavailable = 1 }: RestartRequest,
): ProblemInit | undefined {
  const { length } = observed.inspection.instances;
  if (replicas - length < maxUnavailable) return undefined;
  return notSafe(
    `The ring ${ring.name} has ${length} of ${replicas} instances.`,
    'Wait for the others.',
  );
}

function problemOf(
  refusal: Refusal,
  request: RestartRequest,
  home: ClusterSnapshot,
  answers: Answers | undefined,
): ProblemInit {
  const { target, maxUnavailable = 1 } = request;
  switch (refusal.type) {
    case 'unknown':
      return cannotTell(sentence(refusal.reason), refusal.next);
    case 'failsNow':
      return failsAlready(refusal.reasons);
    case 'tooMany': {
      const lead = `At most ${maxUnavailable} may be unavailable, ${target} included`;
      return waitFor(lead, refusal.others, home, answers);
    }
    case 'wouldFail': {
      const { what, ring, others } = refusal;
      const voters = ring.ring.rules.needs?.voters;
      const where = ring === home ? '' : ` in the ring ${ring.ring.name}`;
      const lead = `${what} would fail without ${target}${where}${voters ? `, a voter of the ${voters.name}` : ''}`;
      if (others.length > 0) return waitFor(lead, others, home, answers);
      return notSafe(
        `${lead}, although all other instances are healthy.`,
        `Restart less at once, add instances, or raise the replication factor.${where && ' --only-ring (onlyRing=true) accepts that failure.'}`,
      );
    }
    default:
      return assertNever(refusal);
  }
}

function waitFor(
  lead: string,
  others: readonly Unavailable[],
  home: ClusterSnapshot,
  answers: Answers | undefined,
): ProblemInit {
  const listed = others.map(
    ({ id, trouble, ring }) => `${id} ${trouble}${ring === home.ring ? '' : ` (${ring.name})`}`,
  );
  const detail = `${lead}: ${named(listed)}.`;
  if (others.every(({ ring, id }) => answers?.get(ring.key)?.get(id)?.type === 'unknown')) {
    // One that is silent among others that answer has more likely crashed, and skipping the check would miss that.
    return cannotTell(
      `This node cannot ask /ready, and ${detail.charAt(0).toLowerCase()}${detail.slice(1)}`,
      isReachable(answers, home.ring.key)
        ? 'Other instances answer, so it has probably just crashed. Check that it runs.'
        : IF_UNREACHABLE,
    );
  }
  const stopped = [...new Set(others.filter((one) => one.hasStopped).map(({ id }) => id))];
  if (stopped.length > 0) {
    return notSafe(
      detail,
      `A stopped instance stays in its ring until it runs again. If it will not return, as after a scale-down, run ml-server ring forget ${stopped.slice(0, MAX_AWAITED).join(' ')}.`,
    );
  }
  const isMissing = others.some((one) => one.isMissing);
  return notSafe(
    detail,
    `Wait until they are back and ready.${isMissing ? ' If one will not return, as after a scale-down, run ml-server ring forget with its name.' : ''}`,
  );
}
