import { formatAddress } from '@ml/transport/internal';
import { ProblemError } from '../../contract/problem.ts';
import type { SafeToRestart } from '../../contract/schema/restart.ts';
import { STATELESS } from '../../products/components.ts';
import { httpPorts } from '../../watch/http-ports.ts';
import { currentLast } from '../../watch/member-snapshots.ts';
import type { AskReady } from '../../watch/ready-probe.ts';
import { componentsOf, isRunning, neededComponents, podOf } from '../components.ts';
import { onlyInUse } from '../in-use.ts';
import { productView } from '../product-view.ts';
import { askEach, type Readiness } from '../readiness.ts';
import { failureReasons, named, productFails, sentence } from '../ring-words.ts';
import { allRings, type ClusterSnapshot } from '../snapshot.ts';
import { cannotTell, failsAlready, IF_UNREACHABLE, notSafe } from './restart-problems.ts';
import { possibleOutage } from './restart-uncertainty.ts';

/** The part of a question to the restart gate that needs no ring. */
export interface RinglessRequest {
  /** An instance, or else a zone. */
  readonly target: string;
  /** Does not wait until the others are ready and in use. */
  readonly skipReady?: boolean | undefined;
  readonly onlyRing?: boolean | undefined;
  /** How many instances the target's ring or component must have. */
  readonly replicas?: number | undefined;
  readonly maxUnavailable?: number | undefined;
}

/**
 * The restart gate for a stateless process that gossips, but is in no ring of its component, such as a querier. Undefined for other targets.
 * @throws {ProblemError} 409 if it is not safe, 503 if this node cannot tell
 */
export async function checkRingless(
  snapshot: ClusterSnapshot,
  { target, skipReady, onlyRing, replicas = 0, maxUnavailable = 1 }: RinglessRequest,
  askReady: AskReady,
): Promise<SafeToRestart | undefined> {
  const ofRings = snapshot.watch.rings
    .filter(({ stored }) => stored.has(target))
    .map(({ rules }) => rules.component);
  const found = [...componentsOf(snapshot)].find(
    ([name, all]) =>
      STATELESS.includes(name) &&
      !ofRings.includes(name) &&
      all.some((one) => podOf(one) === target),
  );
  if (found === undefined) return undefined;
  const [component, members] = found;
  const open = { ring: component, ids: [target] };
  const running = members.filter(isRunning).sort(currentLast);
  const pods = running.map((one) => ({ id: podOf(one), addr: formatAddress(one.member.address) }));
  const { watch, ring } = snapshot;
  const { http } = (watch.dataRing ?? ring).rules;
  const answers = skipReady
    ? new Map(running.map((one) => [podOf(one), one.state === 'alive' ? READY : SUSPECTED]))
    : await askEach(
        { http, portOf: httpPorts(watch.knowledge, watch.rings) },
        pods,
        pods,
        askReady,
      );
  const own = answers.get(target);
  // It serves nothing, and the restart may be the cure.
  if (own === undefined || own.type === 'notReady') return open;

  const inUse = skipReady ? answers : onlyInUse(snapshot, component, answers);
  const others = [...inUse].filter(([id]) => id !== target);
  const troubles = others.flatMap(([id, one]) => (one.type === 'ready' ? [] : `${id} ${one.text}`));
  const ready = others.length - troubles.length;
  const missing = Math.max(0, replicas - answers.size);
  const isNeeded = (['writes', 'queries'] as const).some((path) =>
    neededComponents(watch.knowledge.product, path).includes(component),
  );
  const isLast = isNeeded && ready === 0;
  if (!isLast && troubles.length + missing < maxUnavailable) {
    refuseWhileFailing(snapshot, { onlyRing, skipReady });
    return skipReady ? open : { ready, ...open };
  }

  const reasons = named([
    ...troubles,
    ...(missing > 0 ? [`${missing} of ${replicas} missing`] : []),
  ]);
  if (!skipReady && others.length > 0 && others.every(([, { type }]) => type === 'unknown'))
    throw new ProblemError(cannotTell(`This node cannot ask /ready: ${reasons}.`, IF_UNREACHABLE));
  const lead = isLast
    ? `Requests would fail without ${target}`
    : `At most ${maxUnavailable} may be unavailable, ${target} included`;
  throw new ProblemError(
    notSafe(
      `${lead}: ${reasons || `it is the only ${component}`}.`,
      `Wait until another ${component} is ready, or add one.`,
    ),
  );
}

/** @throws {ProblemError} while writes or queries fail or may fail, unless the caller accepts that */
export function refuseWhileFailing(
  snapshot: ClusterSnapshot,
  { onlyRing, skipReady }: Pick<RinglessRequest, 'onlyRing' | 'skipReady'>,
): void {
  if (onlyRing) return;
  const product = productView(snapshot.watch, allRings(snapshot), { skipReady });
  if (productFails(product)) throw new ProblemError(failsAlready(failureReasons(product)));
  const possible = skipReady ? undefined : possibleOutage(product);
  if (possible) throw new ProblemError(cannotTell(sentence(possible.reason), possible.next));
}

const READY: Readiness = { type: 'ready' };
const SUSPECTED: Readiness = { type: 'unknown', text: 'is suspected' };
