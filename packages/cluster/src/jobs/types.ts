import type { JobStore } from './store.ts';

/**
 * The argument of a job that declares a parameter. A parameter with a default value does not count, and keeps its default.
 */
export interface JobContext {
  /**
   * Aborts when this process should stop: its lease has ended, another process has taken the run over, or the cluster is
   * shutting down. A job that has read it and ends after the abort counts as interrupted.
   */
  readonly signal: AbortSignal;
  /** 1 for the first start of this run, and one more after each interruption. */
  readonly attempt: number;
  /** With a store: a fencing token, greater than that of every earlier claim. */
  readonly token?: number;
}

/** One scheduled run of a job, as {@link Once.history} reports it. */
export interface JobRun {
  readonly job: string;
  readonly due: Date;
  /** The id of the member that made the latest attempt. */
  readonly member: string;
  /** How many times the run was started. */
  readonly attempt: number;
  readonly startedAt: Date;
  /** Of the latest attempt. Absent unless the job has returned or thrown. */
  readonly durationMs?: number;
  /**
   * - `interrupted`: its process is gone, and it waits for another.
   * - `finished`: a node-cron task has ended. node-cron does not tell its coordinator whether the task threw.
   * - `skipped`: by `noOverlap`.
   * - `lost`: it did not complete, and will not be started again.
   */
  readonly outcome:
    | 'running'
    | 'interrupted'
    | 'succeeded'
    | 'finished'
    | 'failed'
    | 'skipped'
    | 'lost';
}

/**
 * Options of `Cluster.once`. Give all processes the same. Write `OnceOptions<[JobContext]>` if `rerun` takes the context.
 */
export interface OnceOptions<Context extends [] | [JobContext] = []> {
  /**
   * Jobs run only while more than half of this many processes are connected, even after a graceful scale-down. By default
   * there is no minimum, except that `atMostOnce` jobs need two processes at a cold start. Set 1 to run those in a single
   * process. Not with `store`.
   */
  readonly voters?: number | undefined;
  /**
   * Starts a run for which this process has no callback: a node-cron task that was interrupted or delayed, or an
   * interrupted job that no remaining process has passed to {@link Once.run}. By default, a process in which an inline
   * node-cron task was due runs that task, and the other such runs are lost.
   */
  readonly rerun?: ((job: string, due: Date, ...context: Context) => unknown) | undefined;
  /**
   * Jobs that must never start twice, even if runs are lost for it: `true` for all jobs, or their names. Default false.
   */
  readonly atMostOnce?: boolean | readonly string[] | undefined;
  /**
   * Jobs whose run is skipped while an earlier one is still going in any process: `true` for all jobs, or their names.
   * Default false.
   */
  readonly noOverlap?: boolean | readonly string[] | undefined;
  /**
   * How many times an interrupted run is started before it counts as lost, 1 to 100. A job that throws is not retried.
   * Default 3.
   */
  readonly maxAttempts?: number | undefined;
  /**
   * How long an unresponsive process keeps its runs, in milliseconds, from 2 seconds to 1 day. Set it above the longest
   * time for which a job blocks the event loop. Default 30,000.
   */
  readonly leaseMs?: number | undefined;
  /** Keeps the claims in a database instead of a quorum of the processes: `postgresStore` of `@ml/cluster/postgres`. */
  readonly store?: JobStore | undefined;
}

/** The options with either kind of `rerun`. */
export type AnyOnceOptions = OnceOptions<[JobContext]>;

/** Options of {@link Once.every}. */
export interface EveryOptions {
  /**
   * At the start, runs the latest due run if no process was running at its due time. A job that has never run waits for
   * its first due time. Needs a store. Default false.
   */
  readonly catchUp?: boolean | undefined;
}

/** The schedule of {@link Once.every} in this process. */
export interface JobSchedule extends Disposable {
  /** Claims no further runs. One that is in progress continues. */
  stop(): void;
}

/** Options of {@link Once.drain}. */
export interface DrainOptions {
  /** After this many milliseconds, aborts the signals of the running jobs and resolves. Default 0: no limit. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Starts each scheduled run of a job in one process of the cluster. It fits node-cron: `cron.setRunCoordinator(once)`.
 *
 * An interrupted run starts again elsewhere, so jobs must be idempotent unless `atMostOnce` is set. The clocks of the
 * processes may differ by up to a second.
 */
export interface Once {
  /** How many interrupted runs this process has taken over. */
  readonly restarts: number;
  /**
   * Runs a job, unless another process does. Call it in every process, with the same name and due time. Without a quorum
   * it waits for up to 5 minutes.
   *
   * Resolves to true when the job has run here, and to false as soon as it runs elsewhere or is skipped. If the other
   * process is interrupted, `run` can still be called here later. Rejects with the error of the job.
   * @param due when the run is due: the same in every process, and at most a minute ago.
   * @throws {NoMajorityError} @throws {JobStoreError} @throws {FireError}
   * @throws {AbortedError} when the cluster is closed
   */
  run(
    job: string,
    due: Date,
    run: (() => unknown) | ((context: JobContext) => unknown),
  ): Promise<boolean>;
  /** The same, for code that implements or wraps {@link Once} and passes no context. */
  run(job: string, due: Date, run: () => unknown): Promise<boolean>;
  /**
   * Runs a job in one process at each multiple of `intervalMs` since 1970: hourly runs are due on the hour, in UTC. Call it
   * in every process. An error of the job is logged. The schedule ends when the process drains.
   * @param intervalMs from 100 ms to 31 days
   * @param run gets `due`, the scheduled time. It is the same for each attempt, so it can serve as an idempotency key.
   * @throws {ClusterOptionsError} @throws {FireError} when the name is invalid
   */
  every(
    job: string,
    intervalMs: number,
    run: (context: JobContext & { readonly due: Date }) => unknown,
    options?: EveryOptions,
  ): JobSchedule;
  /**
   * For node-cron: whether the task of a key is to run here. Answers within 4 seconds; a run that is still undecided then
   * starts later: see {@link OnceOptions.rerun}.
   * @throws {NoMajorityError} @throws {JobStoreError} @throws {FireError}
   */
  shouldRun(key: string, ttlMs: number): Promise<boolean>;
  /** For node-cron: the task of a key has ended. */
  onComplete(key: string): void;
  /**
   * Stops claiming runs in this process, and waits for those in progress. Call it before `cluster.leave()`, or the others
   * start them again. @throws {ClusterOptionsError}
   */
  drain(options?: DrainOptions): Promise<void>;
  /**
   * The last ten runs of one job or of each job, from all processes, newest first. Without a store it is this process's
   * copy, which can lag by a few seconds. @throws {JobStoreError}
   */
  history(job?: string): Promise<readonly JobRun[]>;
  /**
   * Declares that a process has ended for good, when the cluster cannot prove it. Takes a member id or an address, as
   * listed by {@link NoMajorityError}, and applies to all connected members. If the process is in fact alive behind a
   * partition, `atMostOnce` jobs can run twice. It has no effect on a live member, and is not needed with a store.
   */
  forget(id: string): void;
}
