import { count, keyShare, percent } from '../../src/contract/format.ts';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import type { TasksView } from '../../src/contract/schema/tasks.ts';
import { taskCount } from '../../src/contract/task-words.ts';
import { type RingPlan, zonesOf } from '../../src/verdicts/plan/ring-plan.ts';
import type { Change, Outcome } from '../../src/verdicts/plan/what-if.ts';
import { keyUse } from '../../src/verdicts/ring-words.ts';

const VISIBLE = 1e-6;

/** The answer to "what if". A failure comes first, then tasks, then data. @param ofTasks from {@link movedTasks} */
export function outcomeWords(
  change: Change,
  { coverage: [lost, , all], moved }: Outcome,
  { ring, keys: [lostNow, , allNow] }: Pick<ClusterView, 'ring' | 'keys'>,
  ofTasks: string | undefined,
): { readonly headline: string; readonly detail: string; readonly isBad: boolean } {
  const use = keyUse(ring);
  const isLoss = change.type === 'lose';
  const ofData = isLoss
    ? 'Nothing moves: the ring waits for a zone to come back'
    : `${percent(moved)} of the data moves`;
  if (lost > (isLoss ? 0 : lostNow) + VISIBLE) {
    const headline = `${keyShare(lost)} of the keys could not be ${use}`;
    return { headline, detail: `${ofTasks ?? ofData}.`, isBad: true };
  }
  if (ofTasks !== undefined)
    return { headline: ofTasks, detail: 'Every key keeps a worker.', isBad: false };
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

/** How many tasks a change moves, in a sentence without its full stop. */
export function movedTasks(change: Change, plan: RingPlan, workers: TasksView['workers']): string {
  const sum = (some: TasksView['workers']): number =>
    some.reduce((total, { states = {} }) => total + taskCount(states), 0);
  const all = count(sum(workers), 'task');
  const { holders } = plan;
  if (change.type === 'add' || change.type === 'zone') {
    const added =
      change.type === 'add' ? change.count : Math.round(holders.length / zonesOf(plan).length);
    return `About ${Math.round((sum(workers) * added) / (holders.length + added))} of ${all} move`;
  }
  const gone = holders.filter(({ id, zone }) =>
    change.type === 'remove' ? id === change.id : zone === change.zone,
  );
  const leaving = workers.filter(({ id }) => gone.some((one) => one.id === id));
  if (leaving.some(({ states }) => states === undefined))
    return 'An unknown number of tasks moves, since a worker does not answer';
  return `${sum(leaving)} of ${all} ${sum(leaving) === 1 ? 'moves' : 'move'} to other workers`;
}
