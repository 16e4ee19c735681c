import type { InstanceDesc } from '@ml/ring';
import { nearestIds, RingDesc } from '@ml/ring/model';
import { ProblemError } from '../contract/problem.ts';
import type { SafeToRestart } from '../contract/schema/restart.ts';
import { type Departure, inspect } from '../watch/ring-watch.ts';
import { tombstonesIn } from '../watch/rings.ts';
import { isBlind } from './availability.ts';
import { healthyOf, type IsDown, judgeQueries, judgeWrites } from './judgement.ts';
import { type AskReady, askReadiness, type Readiness } from './readiness.ts';
import { unknownReasonOf } from './restart.ts';
import { named } from './ring-words.ts';
import { assumptionsOf, assumptionText } from './settings-view.ts';
import { type ClusterSnapshot, isOverdue, isPartitioned } from './snapshot.ts';

/** As long as dskit keeps a tombstone, so that a restarted observer gives the same answer. */
const RETURNS_WITHIN_MS = 300_000;
/** With more instances out of a ring that extends, the gate stays closed: each combination builds a ring. */
const MAX_COMBINED = 4;

/** A question to the restart gate. */
export interface RestartRequest {
  /** An instance, or else a zone. */
  readonly target: string;
  /** Judges by gossip alone. */
  readonly skipReady?: boolean | undefined;
  /** An instance that has left the ring is waited for this long. Default: five minutes. */
  readonly returnsWithinMs?: number | undefined;
}

/**
 * Resolves if all writes and queries keep working while an instance or a zone restarts. Gossip cannot show that an
 * instance is still replaying its data, or crashed a second ago, so the others must also answer `/ready`.
 * @param now takes a snapshot; the ring may change while the instances are asked.
 * @throws {ProblemError} 409 if it is not safe, 503 if this node cannot tell, 404 for an unknown target
 */
export async function checkRestart(
  now: () => ClusterSnapshot,
  request: RestartRequest,
  askReady: AskReady,
): Promise<SafeToRestart> {
  const before = now();
  const ring = before.ring.name;
  const ids = judge(before, request, undefined);
  if (request.skipReady === true) return { ring, ids };
  const others = before.observed.inspection.instances.filter(
    ({ id }) => !ids.includes(id) && !before.isDown(id),
  );
  const readiness = await askReadiness(before, others, askReady);
  const ready = [...readiness.values()].filter(({ type }) => type === 'ready').length;
  return { ring, ids: judge(now(), request, readiness), ready };
}

/** The instances of the target, if they may restart. @throws {ProblemError} */
function judge(
  snapshot: ClusterSnapshot,
  request: RestartRequest,
  readiness: ReadonlyMap<string, Readiness> | undefined,
): readonly string[] {
  refuseUnknown(snapshot);
  refuseAbsent(snapshot, request);
  const ids = targetsOf(snapshot, request.target);
  const { inspection } = snapshot.observed;
  const troubles = new Map(
    inspection.instances.flatMap((instance, at) => {
      const trouble = ids.includes(instance.id)
        ? undefined
        : troubleOf(snapshot, instance, at, readiness);
      return trouble === undefined ? [] : [[instance.id, trouble] as const];
    }),
  );
  const failing = failureOf(snapshot, new Set(ids), (id) => troubles.has(id));
  if (failing === undefined) return ids;
  const listed = [...troubles].map(([id, trouble]) => `${id} ${trouble}`);
  const because =
    listed.length > 0 ? `: ${named(listed)}` : ', although all other instances are healthy';
  const detail = `${failing} would fail without ${request.target}${because}.`;
  const unasked = [...troubles.keys()].filter((id) => readiness?.get(id)?.type === 'unknown');
  if (unasked.length > 0 && unasked.length === troubles.size) {
    throw cannotTell(
      `This node cannot ask /ready, and ${detail.charAt(0).toLowerCase()}${detail.slice(1)}`,
      'Check that they run and that this node can reach that port, or set -product.http-port. --skip-ready (skipReady=true) judges by gossip alone.',
    );
  }
  throw notSafe(
    detail,
    listed.length > 0
      ? 'Wait until they are back and ready.'
      : 'Restart less at once, add instances, or raise the replication factor.',
  );
}

function refuseUnknown(snapshot: ClusterSnapshot): void {
  if (isBlind(snapshot) || isPartitioned(snapshot)) {
    throw cannotTell(
      'This node sees no other member, or none reaches it.',
      'Wait until it has joined, or ask another node.',
    );
  }
  const reason = unknownReasonOf(snapshot);
  if (reason === undefined) return;
  const next = assumptionText(assumptionsOf(snapshot)) ?? 'See ml-server ring show.';
  throw cannotTell(`${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`, next);
}

/**
 * An instance that unregisters for its restart leaves a ring that looks healthy. Its data is missing meanwhile, and it
 * comes back in a state that serves nothing. Processes that only list themselves come back under other names.
 */
function refuseAbsent({ watch, ring, observed }: ClusterSnapshot, request: RestartRequest): void {
  const { rules } = ring;
  if (rules.strategy.value === 'list' && rules.partitions === undefined) return;
  const { returnsWithinMs = RETURNS_WITHIN_MS } = request;
  const isAwaited = ({ id, unixMs }: Departure): boolean =>
    !ring.stored.has(id) && Math.max(0, observed.unixMs - unixMs) < returnsWithinMs;
  const departures = [...ring.departures, ...tombstonesIn(watch.cluster.kv, ring.key)];
  const ids = [...new Set(departures.filter(isAwaited).map(({ id }) => id))];
  if (ids.length === 0) return;
  throw notSafe(
    `${named(ids)} left the ring less than ${returnsWithinMs / 1000} s ago, and may be restarting.`,
    'Wait for the return. After a scale-down, add --returns-within=0s (returnsWithinMs=0).',
  );
}

function targetsOf(
  { ring, observed: { inspection } }: ClusterSnapshot,
  target: string,
): readonly string[] {
  if (inspection.desc.has(target)) return [target];
  const ids = inspection.instances.filter(({ zone }) => zone === target).map(({ id }) => id);
  const { strategy, zones } = ring.rules;
  if (ids.length > 1 && strategy.value !== 'list' && !zones.value) {
    throw notSafe(
      `The ring ${ring.name} is not zone-aware, so a key can have several replicas in ${target}.`,
      'Restart one instance at a time.',
    );
  }
  if (ids.length > 0) return ids;
  if (inspection.instances.length === 0) {
    throw cannotTell(
      `The ring ${ring.name} has no instances on this node.`,
      'See ml-server ring show.',
    );
  }
  const meant = nearestIds(inspection.desc, target);
  const known = inspection.zones.filter((zone) => zone !== '');
  throw new ProblemError({
    status: 404,
    title: 'No such instance or zone',
    detail: `The ring ${ring.name} has no instance and no zone ${JSON.stringify(target)}.`,
    next:
      meant.length > 0
        ? `Did you mean ${meant.join(' or ')}?`
        : `Name an instance of ml-server ring show${known.length > 0 ? `, or one of the zones ${named(known)}` : ''}.`,
  });
}

/** Why an instance cannot be relied on for the length of a restart. */
function troubleOf(
  snapshot: ClusterSnapshot,
  instance: InstanceDesc,
  position: number,
  readiness: ReadonlyMap<string, Readiness> | undefined,
): string | undefined {
  const { id, state } = instance;
  const { inspection, unixMs } = snapshot.observed;
  if (snapshot.isDown(id)) return 'is down';
  if (!inspection.isFresh(position, unixMs) || isOverdue(snapshot.ring, instance, unixMs))
    return 'sends no heartbeats';
  if (state !== 'ACTIVE') return `is ${state}`;
  if (snapshot.mayBeDown(id)) return snapshot.evidence.has(id) ? 'is unconfirmed' : 'is suspected';
  if (readiness === undefined) return undefined;
  const answer = readiness.get(id);
  if (answer === undefined) return 'has only just appeared';
  return answer.type === 'ready' ? undefined : answer.text;
}

/** What fails at some point while `ids` restart and the `isOut` instances serve nothing. */
function failureOf(
  snapshot: ClusterSnapshot,
  ids: ReadonlySet<string>,
  isOut: IsDown,
): string | undefined {
  const { judged } = snapshot;
  const isDown: IsDown = (id) => ids.has(id) || isOut(id);
  const writesFail = (judgeWrites(judged, isDown) ?? 0) > 0 || failsWhileLeaving(snapshot, isDown);
  if (judgeQueries(judged, isDown) === false) return writesFail ? 'Writes and queries' : 'Queries';
  if (writesFail) return 'Writes';
  return healthyOf(judged, isDown).length === 0 ? 'All requests' : undefined;
}

/**
 * Some operations take one more replica for an instance that leaves or joins, which raises the quorum, and that replica
 * may be down too. Each instance that serves nothing may or may not be in such a state, so all combinations are tried.
 */
function failsWhileLeaving({ judged }: ClusterSnapshot, isDown: IsDown): boolean {
  const { rules, inspection, unixMs } = judged;
  if (!rules.drains || rules.operation.value !== 'Write' || rules.strategy.value !== 'quorum')
    return false;
  const down = inspection.instances.filter(({ id }) => isDown(id));
  if (down.length > MAX_COMBINED) return true;
  const up = inspection.instances.filter(({ id }) => !isDown(id));
  for (let leaving = 0; leaving < 2 ** down.length; leaving++) {
    const changed = down.map((one, at) =>
      one.with({ state: (leaving >> at) & 1 ? 'LEAVING' : 'ACTIVE' }),
    );
    if (changed.every(({ state }, at) => state === down[at]?.state)) continue;
    const then = {
      ...judged,
      inspection: inspect(RingDesc.of([...up, ...changed]), rules, unixMs),
    };
    if ((judgeWrites(then, isDown) ?? 0) > 0) return true;
  }
  return false;
}

function notSafe(detail: string, next: string): ProblemError {
  return new ProblemError({ status: 409, title: 'Not safe', detail, next });
}

function cannotTell(detail: string, next: string): ProblemError {
  return new ProblemError({ status: 503, title: 'Cannot tell', detail, next });
}
