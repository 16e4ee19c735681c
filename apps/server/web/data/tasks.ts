import { computed, effect, type ReadonlySignal, signal } from '@preact/signals';
import type { TasksView } from '../../src/contract/schema/tasks.ts';
import { address, chosenRing } from '../address.ts';
import { ApiError, needsToken, read } from './api.ts';
import { live } from './live.ts';

export const TASKS_PER_PAGE = 50;
const REFRESH_MS = 2000;

interface Answer {
  readonly ring: string;
  readonly view: TasksView | undefined;
  /** Why the last request has failed. */
  readonly problem?: string;
  readonly isLocked?: boolean;
}

const answer = signal<Answer | undefined>(undefined);
/** The ring to ask about. A Grafana product has no tasks. */
const ring = computed(() => {
  const cluster = live.snapshot.value?.cluster;
  return cluster?.product?.name === undefined ? cluster?.ring.name : undefined;
});
const current = computed(() => (answer.value?.ring === ring.value ? answer.value : undefined));

/** The tasks of the ring that is shown, with the search and the page of the address. */
export const tasks: {
  /** `undefined` for a ring without tasks. */
  readonly view: ReadonlySignal<TasksView | undefined>;
  readonly problem: ReadonlySignal<string | undefined>;
  /** Whether the node wants its admin token for them. */
  readonly isLocked: ReadonlySignal<boolean>;
  readonly isLoading: ReadonlySignal<boolean>;
  readonly search: ReadonlySignal<string>;
  readonly offset: ReadonlySignal<number>;
} = {
  view: computed(() => (current.value?.view?.hasTasks ? current.value.view : undefined)),
  problem: computed(() => current.value?.problem),
  isLocked: computed(() => current.value?.isLocked === true),
  isLoading: computed(() => ring.value !== undefined && current.value === undefined),
  search: computed(() => address.value.choices.get('task') ?? ''),
  offset: computed(() => Number(/^\d{1,9}$/.exec(address.value.choices.get('skip') ?? '') ?? 0)),
};

/** Keeps {@link tasks} current while the page is visible. Each request makes the node ask the workers. */
export function followTasks(): void {
  const isHidden = signal(document.hidden);
  document.addEventListener('visibilitychange', () => {
    isHidden.value = document.hidden;
  });
  effect(() => {
    const name = ring.value;
    if (name === undefined || isHidden.value) return;
    const [search, offset] = [tasks.search.value, tasks.offset.value];
    const query = { ring: chosenRing.peek(), search, offset, limit: TASKS_PER_PAGE };
    const stop = new AbortController();
    const load = async (): Promise<void> => {
      try {
        answer.value = { ring: name, view: await read<TasksView>('tasks', query, stop.signal) };
      } catch (error) {
        if (stop.signal.aborted) return;
        const problem = error instanceof ApiError ? error.message : 'The node does not answer.';
        answer.value = {
          ring: name,
          view: current.peek()?.view,
          problem,
          isLocked: needsToken(error),
        };
      }
      setTimeout(() => void load(), REFRESH_MS);
    };
    void load();
    return () => stop.abort();
  });
}
