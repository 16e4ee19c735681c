import type { JSX } from 'preact';
import { clock, grouped } from '../../src/contract/format.ts';
import type { TasksView } from '../../src/contract/schema/tasks.ts';
import {
  errorWords,
  keyWords,
  stateWords,
  taskCount,
  tasksHeadline,
  tasksVerdict,
  workerWords,
} from '../../src/contract/task-words.ts';
import { goTo, instanceLink, linkTo } from '../address.ts';
import { TASKS_PER_PAGE, tasks } from '../data/tasks.ts';
import { type Listed, listedIn } from '../model/missing.ts';
import { TASK_TONES } from '../model/tones.ts';
import { ActionBox } from '../parts/action-box.tsx';
import { IssueRow } from '../parts/issue-row.tsx';
import { Pill } from '../parts/pill.tsx';
import { Unanswered } from '../parts/unanswered.tsx';
import { Overview } from './overview.tsx';
import type { ViewProps } from './view.ts';

/** The overview of a ring with tasks shows who runs them. That of any other ring shows its replicas. */
export function TasksOrReplicas({ snapshot }: ViewProps): JSX.Element {
  const [view, problem] = [tasks.view.value, tasks.problem.value];
  if (tasks.isLoading.value) return <p class="waiting">Asking the members …</p>;
  if (tasks.isUnread.value) {
    return (
      <div class="grid">
        <Unanswered what="tasks" problem={problem} />
        <Overview snapshot={snapshot} />
      </div>
    );
  }
  if (view === undefined) return <Overview snapshot={snapshot} />;
  const verdict = problem === undefined ? tasksVerdict(view) : 'Unknown';
  const { action, issues } = snapshot.cluster;
  return (
    <div class="grid">
      <section class="card answer">
        <div class="row wrap">
          <Pill tone={TASK_TONES[verdict]}>{verdict}</Pill>
          <span class="small mute">
            {problem?.detail} The workers reported this at {clock(view.at)} UTC.
          </span>
        </div>
        <h1>{tasksHeadline(view)}</h1>
        {action !== undefined && <ActionBox action={action} />}
        <Workers workers={view.workers} missing={listedIn(snapshot).filter((one) => one.missing)} />
        {issues.map((issue) => (
          <IssueRow key={`${issue.kind} ${issue.ids[0]}`} issue={issue} />
        ))}
      </section>
      <TaskTable view={view} />
    </div>
  );
}

function Workers({
  workers,
  missing,
}: Pick<TasksView, 'workers'> & { readonly missing: readonly Listed[] }): JSX.Element {
  const absent = missing.filter(({ id }) => workers.every((worker) => worker.id !== id));
  const rows = [
    ...workers.map((worker) => ({ ...worker, words: workerWords(worker) })),
    ...absent.map(({ id }) => ({ id, states: undefined, words: 'missing: its keys have moved' })),
  ];
  const most = Math.max(1, ...workers.map(({ states = {} }) => taskCount(states)));
  return (
    <ul class="workers" aria-label="Workers">
      {rows.map((worker) => (
        <li key={worker.id}>
          <a class="mono link breakable" href={instanceLink(worker.id)}>
            {worker.id}
          </a>
          <span class="task-bar">
            {Object.entries(worker.states ?? {})
              .reverse()
              .map(([state, count]) => (
                <i key={state} data-task={state} style={{ width: `${(100 * count) / most}%` }} />
              ))}
          </span>
          <span class="small mute">{worker.words}</span>
        </li>
      ))}
    </ul>
  );
}

function TaskTable({ view }: { readonly view: TasksView }): JSX.Element {
  const [search, offset] = [tasks.search.value, tasks.offset.value];
  const end = offset + view.tasks.length;
  const linkOf = (task: string, skip = 0): string =>
    linkTo('', { task: task || undefined, skip: skip > 0 ? skip : undefined });
  return (
    <section class="card tasks">
      <div class="card-head">
        <h2>Tasks</h2>
        <input
          type="search"
          class="field mono"
          aria-label="Find a key, worker or state"
          placeholder="key, worker or state"
          spellcheck={false}
          value={search}
          onInput={(event) => goTo(linkOf(event.currentTarget.value), { replace: true })}
        />
      </div>
      <table>
        <thead>
          <tr>
            <th>Key</th>
            <th>Worker</th>
            <th>State</th>
            <th>Last error</th>
          </tr>
        </thead>
        <tbody>
          {view.tasks.map((task) => (
            <tr key={JSON.stringify([task.call, task.key, task.worker, task.state])}>
              <td class="mono">{keyWords(task)}</td>
              <td class="mono">{task.worker}</td>
              <td>
                <i data-task={task.duplicate ? 'duplicate' : task.state} /> {stateWords(task)}
              </td>
              <td class="mute">{errorWords(task)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="row pad small mute">
        {end > offset
          ? `${grouped(offset + 1)} to ${grouped(end)} of ${grouped(view.matches)}`
          : search === ''
            ? 'No worker reports a task.'
            : 'No task matches.'}
        {offset > 0 && (
          <a class="button" href={linkOf(search, offset - TASKS_PER_PAGE)}>
            Previous
          </a>
        )}
        {end < view.matches && (
          <a class="button" href={linkOf(search, end)}>
            Next
          </a>
        )}
      </p>
    </section>
  );
}
