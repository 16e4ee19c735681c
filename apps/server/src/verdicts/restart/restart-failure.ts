import { RingDesc } from '@ml/ring/model';
import type { Needs } from '../../products/facts.ts';
import { inspect } from '../../watch/ring-watch.ts';
import {
  healthyOf,
  type IsDown,
  judgeKeys,
  judgeQueries,
  judgeWrites,
  voterMargin,
} from '../judgement.ts';
import type { ClusterSnapshot } from '../snapshot.ts';
import { missingOf } from '../unavailable.ts';

/** With more instances out of a ring that extends, the gate stays closed: each combination builds a ring. */
const MAX_COMBINED = 4;

/** What fails at some point while the `isDown` instances of a ring restart or serve nothing. */
export function failureOf(
  snapshot: ClusterSnapshot,
  needs: Needs,
  isDown: IsDown,
): string | undefined {
  const { judged } = snapshot;
  const lacksVoters = voterMargin(judged, isDown, missingOf(snapshot).length) < 0;
  const writesFail =
    (lacksVoters && needs.voters?.blocksWrites === true) ||
    (Boolean(needs.writes) &&
      ((judgeWrites(judged, isDown) ?? 0) > 0 || failsWhileLeaving(snapshot, isDown)));
  const queriesFail =
    lacksVoters || (needs.queries !== undefined && judgeQueries(judged, isDown) === false);
  if (queriesFail) return writesFail ? 'Writes and queries' : 'Queries';
  if (writesFail) return 'Writes';
  return healthyOf(judged, isDown).length === 0 ? 'All requests' : undefined;
}

/**
 * Whether a key would have fewer than a majority of its replicas without the `isDown` instances. A lookup in one of our
 * own rings needs only one replica, but a quorum write or read needs a majority. R-52
 */
export function losesMajority({ judged }: ClusterSnapshot, isDown: IsDown): boolean {
  const { rules, inspection, unixMs } = judged;
  if (rules.isForeign || rules.strategy.value !== 'any') return false;
  const strict = { ...rules, strategy: { ...rules.strategy, value: 'quorum' as const } };
  const then = { ...judged, rules: strict, inspection: inspect(inspection.desc, strict, unixMs) };
  return judgeKeys(then, isDown).keys[0] > 0;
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
