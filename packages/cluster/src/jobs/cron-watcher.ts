import type { Clock } from '@ml/runtime';
import { keyOf, type RunId } from './core/run.ts';
import type { Job } from './execution.ts';
import {
  type Child,
  type CronTask,
  delaysCancelledByStop,
  executorOf,
  isScheduled,
  type TaskEvent,
} from './node-cron-tasks.ts';
import type { Runner } from './runner.ts';

/** A run of a background task that has not been reported as complete. */
interface BackgroundRun extends RunId {
  readonly child: Child;
  /** The latest time at which the task's random delay ends. The child process does not report the real one. */
  delayEndsBy: number;
  /** node-cron can kill the child between the end of a task and `onComplete`. */
  hasEnded: boolean;
}

/**
 * Ends the runs for which node-cron never calls `onComplete`: the task was stopped during its random delay, or the child
 * process of a background task is gone.
 */
export class CronWatcher {
  readonly #clock: Clock;
  readonly #runner: Runner;
  /** Tasks and children that have our listeners. */
  readonly #watched = new WeakSet<CronTask | Child>();
  readonly #background = new Map<string, BackgroundRun>();

  constructor(clock: Clock, runner: Runner) {
    this.#clock = clock;
    this.#runner = runner;
  }

  /** Call it before node-cron learns of the grant. @param tasks those with the name of the job */
  watch(id: RunId, tasks: readonly CronTask[]): void {
    for (const task of tasks.filter((each) => this.#isNew(each))) {
      if ('forkProcess' in task) this.#watchBackground(task);
      else this.#watchInline(task);
    }
    if (tasks.length === 0 || !tasks.every((task) => 'forkProcess' in task)) return;
    const child = tasks.find(({ forkProcess }) => forkProcess?.connected)?.forkProcess;
    if (child === undefined) {
      this.#runner.abandon(id);
      return;
    }
    const run = { child, delayEndsBy: Number.POSITIVE_INFINITY, hasEnded: false, ...id };
    this.#background.set(keyOf(id), run);
    if (this.#isNew(child)) child.on('disconnect', () => this.#onDisconnect(child));
  }

  /**
   * Returns a job that starts an interrupted or delayed run through its node-cron task. Undefined unless exactly one
   * scheduled task has the job's name.
   */
  rerun(id: RunId, tasks: readonly CronTask[]): Job | undefined {
    const [task, ...others] = tasks.filter(isScheduled);
    if (task === undefined || others.length > 0) return undefined;
    const execute = executorOf(task, new Date(id.at));
    return execute && (() => (isScheduled(task) ? execute() : this.#runner.abandon(id)));
  }

  complete(id: RunId): void {
    this.#background.delete(keyOf(id));
    this.#runner.end(id, 'finished');
  }

  #watchInline(task: CronTask): void {
    const cancelled = delaysCancelledByStop(task);
    if (cancelled === 'none') return;
    const isDelayed = ({ execution }: TaskEvent): boolean => !execution?.startedAt;
    let events: readonly TaskEvent[] = [];
    task.on('execution:started', (event) => {
      if (event.execution?.reason !== 'scheduled') return;
      events = cancelled === 'all' ? [...events.filter(isDelayed), event] : [event];
    });
    task.on('task:stopped', () => {
      for (const event of events.filter(isDelayed)) this.#runner.abandon(idOf(task, event));
      events = [];
    });
  }

  #watchBackground(task: CronTask): void {
    const runOf = (event: TaskEvent): BackgroundRun | undefined =>
      this.#background.get(keyOf(idOf(task, event)));
    task.on('execution:started', (event) => {
      const run = runOf(event);
      if (run) run.delayEndsBy = this.#clock.now() + (task.options?.maxRandomDelay ?? 0);
    });
    for (const name of ['execution:finished', 'execution:failed']) {
      task.on(name, (event) => {
        const run = runOf(event);
        if (run) run.hasEnded = true;
      });
    }
    task.on('task:stopped', () => {
      if (!task.options?.maxRandomDelay) return;
      // A run within its random delay may have been cancelled or may be running, so stop waiting for it. It starts
      // again only if its child process ends.
      for (const run of this.#background.values())
        if (run.job === task.name && this.#clock.now() < run.delayEndsBy) this.#runner.release(run);
    });
  }

  #onDisconnect(child: Child): void {
    for (const [key, run] of this.#background) {
      if (run.child !== child) continue;
      this.#background.delete(key);
      if (run.hasEnded) this.#runner.end(run, 'finished');
      else this.#runner.abandon(run);
    }
  }

  #isNew(emitter: CronTask | Child): boolean {
    const isNew = !this.#watched.has(emitter);
    this.#watched.add(emitter);
    return isNew;
  }
}

function idOf({ name }: CronTask, { date }: TaskEvent): RunId {
  return { job: name, at: Number(date) };
}
