import type { TaskReport } from '@ml/kv/internal';
import type { TasksView, TaskView } from '../contract/schema/tasks.ts';
import { compareNames } from './plan/names.ts';

const NOT_STARTED = ['waiting', 'unserved'];
/** The states that need attention, the least urgent first. */
const URGENCY = ['stopping', 'waiting', 'unserved', 'failing'];

/**
 * Joins the workers' reports. An instance that has no task in them and has not answered is unknown. It is dead instead if its
 * heartbeat has expired, and the reports account for all keys.
 */
export function summarize(
  reports: readonly TaskReport[],
  instances: readonly {
    readonly id: string;
    readonly hasAnswered: boolean;
    readonly hasExpired: boolean;
  }[],
): Omit<TasksView, 'at' | 'hasTasks' | 'down'> {
  const calls = [...Map.groupBy(reports, ({ call }) => call).values()].map(summarizeCall);
  const urgency = ({ duplicate, state }: TaskView): number =>
    duplicate ? URGENCY.length : URGENCY.indexOf(state);
  const tasks = calls
    .flatMap((call) => call.tasks)
    .sort(
      (a, b) =>
        urgency(b) - urgency(a) || compareNames(a.key, b.key) || compareNames(a.worker, b.worker),
    );
  const byWorker = Map.groupBy(tasks, ({ worker }) => worker);
  const total = (field: 'duplicateKeys' | 'unassignedKeys'): number =>
    calls.reduce((sum, call) => sum + call[field], 0);
  const hasAllKeys = calls.length > 0 && total('unassignedKeys') === 0;
  const [unknown, dead] = [new Set<string>(), new Set<string>()];
  for (const { id, hasAnswered, hasExpired } of instances)
    if (!(hasAnswered || byWorker.has(id))) (hasExpired && hasAllKeys ? dead : unknown).add(id);
  const ids = [...reports.map(({ instance }) => instance), ...instances.map(({ id }) => id)];
  const workers = [...new Set(ids)].sort(compareNames).map((id) => ({
    id,
    states: unknown.has(id) ? undefined : statesOf(byWorker.get(id) ?? []),
    ...(dead.has(id) && { dead: true }),
  }));
  return {
    states: statesOf(tasks),
    duplicateKeys: total('duplicateKeys'),
    unassignedKeys: unknown.size === 0 ? total('unassignedKeys') : undefined,
    workers,
    matches: tasks.length,
    tasks,
  };
}

/** The tasks whose key or worker contains `search`, or whose state it names, in any case. */
export function pageOf(
  view: TasksView,
  {
    search,
    offset,
    limit,
  }: { readonly search: string; readonly offset: number; readonly limit: number },
): TasksView {
  const wanted = search.trim().toLowerCase();
  const has = (text: string): boolean => text.toLowerCase().includes(wanted);
  // The whole name of worker-1 must not also find worker-10.
  const isWorker = view.workers.some(({ id }) => id.toLowerCase() === wanted);
  const hasName = (worker: string): boolean =>
    isWorker ? worker.toLowerCase() === wanted : has(worker);
  const found = view.tasks
    .filter(({ key, worker, state }) => has(key) || hasName(worker) || state === wanted)
    .sort((a, b) => Number(b.key === search) - Number(a.key === search));
  return { ...view, matches: found.length, tasks: found.slice(offset, offset + limit) };
}

function summarizeCall(reports: readonly TaskReport[]): {
  readonly tasks: readonly TaskView[];
  readonly duplicateKeys: number;
  readonly unassignedKeys: number;
} {
  const all = reports.flatMap(({ instance, call, tasks }) =>
    tasks.map((task) => ({ call, worker: instance, ...task })),
  );
  const byKey = Map.groupBy(all, ({ key }) => key);
  const duplicates = new Set<string>();
  for (const [key, tasks] of byKey)
    if (tasks.filter(({ state }) => !NOT_STARTED.includes(state)).length > 1) duplicates.add(key);
  return {
    tasks: all.map((task) => ({ duplicate: duplicates.has(task.key), ...task })),
    duplicateKeys: duplicates.size,
    unassignedKeys: Math.max(0, ...reports.map(({ keyCount }) => keyCount - byKey.size)),
  };
}

function statesOf(tasks: readonly TaskView[]): TasksView['states'] {
  const groups = Map.groupBy(tasks, ({ state }) => state);
  return Object.fromEntries(Array.from(groups, ([state, { length }]) => [state, length]));
}
