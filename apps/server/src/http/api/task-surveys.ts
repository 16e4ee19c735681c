import type { TaskReport } from '@ml/kv/internal';
import { portOf } from '@ml/kv/internal';
import { sleep } from '@ml/runtime';
import { formatAddress } from '@ml/transport/internal';
import { downIn } from '../../contract/down.ts';
import type { TaskForecast, TasksView } from '../../contract/schema/tasks.ts';
import { isMemberOf } from '../../member/member-name.ts';
import { identityOf } from '../../member/shared-settings.ts';
import { issuesOf } from '../../verdicts/issues.ts';
import type { Change } from '../../verdicts/plan/what-if.ts';
import { snapshotOf } from '../../verdicts/snapshot.ts';
import { forecastTasks } from '../../verdicts/task-forecast.ts';
import { summarize } from '../../verdicts/task-summary.ts';
import type { ClusterWatch } from '../../watch/cluster-watch.ts';
import type { RingWatch } from '../../watch/ring-watch.ts';

/** However many people look, the workers are asked no sooner than this after their last answers. */
const FRESH_MS = 1000;
/** A forecast lets the event loop run after this many lookups. */
const TURN_BUDGET = 20_000;

interface Answers {
  readonly reports: readonly TaskReport[];
  readonly view: TasksView;
}

interface Survey {
  readonly answers: Promise<Answers>;
  freshUntil: number;
}

/** Asks the workers of a ring for their tasks. It has no timer, so it sends nothing while nobody looks. */
export class TaskSurveys {
  readonly #watch: ClusterWatch;
  readonly #surveys = new WeakMap<RingWatch, Survey>();
  /** A ring whose workers have all stopped answering must not look like one without tasks. */
  readonly #withTasks = new WeakSet<RingWatch>();

  constructor(watch: ClusterWatch) {
    this.#watch = watch;
  }

  /** All tasks of the ring, as one page. */
  async of(ring: RingWatch): Promise<TasksView> {
    return (await this.#answersOf(ring)).view;
  }

  /** What a change of the ring would do to its tasks. */
  async forecast(ring: RingWatch, change: Change): Promise<TaskForecast> {
    const { runtime } = this.#watch.kv;
    const { reports, view } = await this.#answersOf(ring);
    const steps = forecastTasks(reports, { ring, change, unixMs: view.at, down: view.down ?? [] });
    for (let spent = 0; ;) {
      const step = steps.next();
      if (step.done) return step.value;
      spent += step.value;
      if (spent < TURN_BUDGET) continue;
      spent = 0;
      await sleep(runtime, 1);
    }
  }

  #answersOf(ring: RingWatch): Promise<Answers> {
    const { clock } = this.#watch.kv.runtime;
    const last = this.#surveys.get(ring);
    if (last !== undefined && clock.now() < last.freshUntil) return last.answers;
    const answers = this.#ask(ring).finally(() => {
      survey.freshUntil = clock.now() + FRESH_MS;
    });
    const survey: Survey = { answers, freshUntil: Number.POSITIVE_INFINITY };
    this.#surveys.set(ring, survey);
    return answers;
  }

  /** Asks members and not only instances, because a worker that drains has left the ring. */
  async #ask(ring: RingWatch): Promise<Answers> {
    const { memberlist, runtime, joinState } = this.#watch.kv;
    const port = portOf(this.#watch.kv);
    const { isolation } = port.joining;
    const members = memberlist?.members() ?? [];
    const answers = await Promise.all(
      // ml-server runs no tasks, so one that is down need not delay the answer.
      members.map(async (one) => (identityOf(one) ? [] : await port.tasks.list(one, ring.key))),
    );
    const reports = answers.flatMap((answer) => answer ?? []);
    if (reports.length > 0) this.#withTasks.add(ring);
    const at = runtime.clock.unixMs();
    this.#watch.see(ring.key);
    const addrs = members.map(({ address }) => formatAddress(address));
    const { inspection } = ring.now(at);
    const instances = inspection.instances.map(({ id, addr }, position) => {
      // The processes of one host have one name by default, so an answer may be that of a sidecar.
      const own = members.flatMap(({ name }, index) =>
        isMemberOf(name, id) || addrs[index] === addr ? [answers[index]] : [],
      );
      const hasAnswered =
        own.length > 0 ? !own.includes(undefined) : reports.some(({ instance }) => instance === id);
      return { id, hasAnswered, hasExpired: !inspection.isFresh(position, at) };
    });
    const isIsolated =
      joinState.type === 'unknown' || (joinState.type === 'alone' && isolation !== undefined);
    const notJoined = isIsolated ? joinState.reason : undefined;
    const down = downIn(issuesOf(snapshotOf(this.#watch, ring, ring.now(at))));
    const hasTasks = this.#withTasks.has(ring);
    return { reports, view: { at, notJoined, hasTasks, down, ...summarize(reports, instances) } };
  }
}
