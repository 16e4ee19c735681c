/** What the console and the command say about tasks. */
import { count, grouped } from './format.ts';
import type { TasksView, TaskView } from './schema/tasks.ts';

export function taskCount(states: TasksView['states']): number {
  return Object.values(states).reduce((sum, tasks) => sum + tasks, 0);
}

/** `24 tasks on 3 workers, 1 failing` */
export function tasksHeadline({
  states,
  workers,
  down = [],
  duplicateKeys,
  unassignedKeys,
}: TasksView): string {
  const unknown = workers.filter((worker) => worker.states === undefined).length;
  const dead = workers.filter((worker) => worker.dead).length;
  const missing = down.filter((id) => workers.every((worker) => worker.id !== id)).length;
  if (workers.length === 0) return 'No worker runs';
  if (unknown === workers.length) return 'No worker answers';
  return [
    `${count(taskCount(states), 'task')} on ${count(workers.length - unknown - dead, 'worker')}`,
    ...['failing', 'unserved', 'waiting', 'stopping'].map(
      (state) => states[state] && `${grouped(states[state])} ${state}`,
    ),
    duplicateKeys && `${count(duplicateKeys, 'key')} with two tasks`,
    unassignedKeys && `${count(unassignedKeys, 'key')} without a task`,
    unknown && `${count(unknown, 'worker')} unknown`,
    dead && `${count(dead, 'worker')} dead`,
    missing && `${count(missing, 'worker')} missing`,
  ]
    .filter(Boolean)
    .join(', ');
}

export function tasksVerdict({
  states,
  workers,
  down = [],
  duplicateKeys,
  unassignedKeys,
  hasTasks,
  notJoined,
}: TasksView): 'Failing' | 'Unknown' | 'Overlapping' | 'Degraded' | 'Moving' | 'Healthy' {
  if (hasTasks && workers.length === 0 && notJoined === undefined) return 'Failing';
  if (states['failing'] || states['unserved'] || unassignedKeys) return 'Failing';
  if (unassignedKeys === undefined || workers.length === 0) return 'Unknown';
  if (duplicateKeys > 0) return 'Overlapping';
  if (down.length > 0) return 'Degraded';
  return states['waiting'] || states['stopping'] ? 'Moving' : 'Healthy';
}

/** `1 failing, 7 running` */
export function workerWords({ states, dead }: TasksView['workers'][number]): string {
  if (dead) return 'dead: its keys have moved';
  if (states === undefined) return 'unknown: it does not answer';
  const parts = Object.entries(states).map(([state, tasks]) => `${grouped(tasks)} ${state}`);
  return parts.join(', ') || 'no tasks';
}

export function keyWords({ key, call }: TaskView): string {
  return call === '' ? key : `${key} (${call})`;
}

export function stateWords({ state, waitingFor, duplicate }: TaskView): string {
  const awaited = waitingFor.length > 0 ? ` for ${waitingFor.join(', ')}` : '';
  return `${state}${awaited}${duplicate ? ', two tasks' : ''}`;
}

export function errorWords({ lastError, failures }: TaskView): string {
  return failures > 1 ? `${lastError} (${count(failures, 'failure')})` : lastError;
}
