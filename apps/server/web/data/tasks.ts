import { computed, effect, type ReadonlySignal, signal } from '@preact/signals';
import type { Problem } from '../../src/contract/schema/common.ts';
import type { TasksView } from '../../src/contract/schema/tasks.ts';
import { address, chosenRing, goTo, linkTo } from '../address.ts';
import { adminToken, needsToken, problemIn, read } from './api.ts';
import { live } from './live.ts';

export const TASKS_PER_PAGE = 50;
const REFRESH_MS = 2000;

interface Answer {
  readonly ring: string;
  readonly view: TasksView | undefined;
  /** Why the last request has failed. */
  readonly problem?: Problem;
}

const answer = signal<Answer | undefined>(undefined);
/** The ring to ask about. Only programs have tasks. */
const ring = computed(() => {
  const cluster = live.isChosen.value ? live.snapshot.value?.cluster : undefined;
  return cluster?.mayHaveTasks ? cluster.ring.name : undefined;
});
const current = computed(() => (answer.value?.ring === ring.value ? answer.value : undefined));

/** The tasks of the ring that is shown, with the search and the page of the address. */
export const tasks: {
  /** `undefined` for a ring without tasks. */
  readonly view: ReadonlySignal<TasksView | undefined>;
  readonly problem: ReadonlySignal<Problem | undefined>;
  /** The ring may have tasks, but the node has not shown them. No page then calls the workers healthy. */
  readonly isUnread: ReadonlySignal<boolean>;
  readonly isLoading: ReadonlySignal<boolean>;
  readonly search: ReadonlySignal<string>;
  readonly offset: ReadonlySignal<number>;
} = {
  view: computed(() => (current.value?.view?.hasTasks ? current.value.view : undefined)),
  problem: computed(() => current.value?.problem),
  isUnread: computed(
    () => current.value?.problem !== undefined && current.value.view === undefined,
  ),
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
    // Reading the token starts a new request as soon as it is entered.
    void adminToken.value;
    const stop = new AbortController();
    const load = async (): Promise<void> => {
      try {
        const view = await read<TasksView>('tasks', query, stop.signal);
        answer.value = { ring: name, view };
        if (offset > 0 && offset >= view.matches) showLastPage(view.matches);
      } catch (error) {
        if (stop.signal.aborted) return;
        const problem = problemIn(error);
        const view = needsToken(problem) ? undefined : current.peek()?.view;
        answer.value = { ring: name, view, problem };
      }
      setTimeout(() => void load(), REFRESH_MS);
    };
    void load();
    return () => stop.abort();
  });
}

/** The list has shrunk below the page that is shown. */
function showLastPage(matches: number): void {
  const { path, choices } = address.peek();
  const skip = Math.floor(Math.max(0, matches - 1) / TASKS_PER_PAGE) * TASKS_PER_PAGE || undefined;
  goTo(linkTo(path.join('/'), { ...Object.fromEntries(choices), skip }), { replace: true });
}
