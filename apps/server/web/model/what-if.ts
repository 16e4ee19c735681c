import { count, keyShare, percent } from '../../src/contract/format.ts';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import type { TaskForecast } from '../../src/contract/schema/tasks.ts';
import type { Change, Outcome } from '../../src/verdicts/plan/what-if.ts';
import { keyUse } from '../../src/verdicts/ring-words.ts';

const VISIBLE = 1e-6;

export interface OutcomeWords {
  readonly headline: string;
  readonly detail: string;
  readonly isBad: boolean;
}

/** The answer to "what if" for a ring's data. A failure comes first. */
export function outcomeWords(
  change: Change,
  { coverage: [lost, , all], moved }: Outcome,
  { ring, keys: [lostNow, , allNow] }: Pick<ClusterView, 'ring' | 'keys'>,
): OutcomeWords {
  const use = keyUse(ring);
  const isLoss = change.type === 'lose';
  const ofData = isLoss
    ? 'Nothing moves: the ring waits for a zone to come back'
    : `${percent(moved)} of the data moves`;
  if (lost > (isLoss ? 0 : lostNow) + VISIBLE) {
    const headline = `${keyShare(lost)} of the keys could not be ${use}`;
    return { headline, detail: `${ofData}.`, isBad: true };
  }
  if (isLoss)
    return { headline: `Every key could still be ${use}`, detail: `${ofData}.`, isBad: false };
  const detail =
    lost < lostNow - VISIBLE
      ? `${keyShare(lostNow - lost)} of the keys could be ${use} again.`
      : `Every key that can be ${use} now still could be.`;
  const headline =
    moved < VISIBLE && all < allNow - VISIBLE
      ? `${keyShare(allNow - all)} of the keys would lose a replica, which no instance can take over`
      : ofData;
  return { headline, detail, isBad: false };
}

/** The answer to "what if" for a ring with tasks. */
export function forecastWords(
  change: Change,
  { workers, tasks, moved, unserved, isExact }: TaskForecast,
): OutcomeWords {
  if (workers === 0)
    return { headline: 'No worker would be left', detail: 'Every task would stop.', isBad: true };
  const isAddition = change.type === 'add' || change.type === 'zone';
  const hedge = isExact ? '' : isAddition ? 'About ' : 'At least ';
  const moves =
    isExact && moved === 0
      ? 'No task moves'
      : `${hedge}${moved} of ${count(tasks, 'task')} ${moved === 1 ? 'moves' : 'move'}${isAddition ? '' : ' to other workers'}`;
  if (unserved > 0) {
    const headline = `${hedge}${count(unserved, 'key')} would not run`;
    return {
      headline,
      detail: `The workers have no room for them, by maxTasks. ${moves}.`,
      isBad: true,
    };
  }
  const detail = isExact
    ? 'Every key keeps a worker.'
    : isAddition
      ? 'That is an average: the exact number depends on the ids and tokens of the new workers.'
      : 'More may move or stop: the console cannot reproduce where the tasks run now. A worker may be silent, be of an older release, or have other options.';
  return { headline: moves, detail, isBad: false };
}
