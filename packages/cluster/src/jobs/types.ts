/** How {@link Once} decides. All processes need the same options. */
export interface OnceOptions {
  /**
   * A job runs only where more than half of this number of processes agree, or more than half of all if there are more.
   * Set it to the number of processes that you usually run, and to 1 for a single one. Default 3: two have to be there.
   */
  readonly voters?: number;
  /**
   * Starts a job of node-cron again, because the process that ran it is gone. Called on one of the others, with the name of
   * the job and the time when it was due. Default: only jobs of {@link Once.run} are started again.
   */
  readonly rerun?: (job: string, fire: Date) => unknown;
  /**
   * Jobs that are never started again when their process is gone: they must not run twice, even if some then do not run
   * to their end. `true` for all jobs, or the names of some. Default false.
   */
  readonly atMostOnce?: boolean | readonly string[];
  /**
   * Jobs of which a fire is skipped while an earlier run goes on in any process. `true` for all jobs, or the names of some.
   * Default false.
   */
  readonly noOverlap?: boolean | readonly string[];
}

/**
 * Runs each fire of a job in one process of the cluster. It fits node-cron: `cron.setRunCoordinator(once)`.
 *
 * The clocks of the processes may differ by up to a second. A run that was interrupted is started again elsewhere, so a
 * job has to bear that, unless `atMostOnce` is set.
 */
export interface Once {
  /** How many runs this process has started because another one was gone in the middle of them. */
  readonly restarts: number;
  /**
   * Runs a job, unless another process does. Call it in every process, with the same name and the same time.
   *
   * Resolves to true when the job has run here, and to false as soon as it runs elsewhere. If that process is gone before
   * the end, `run` can still be called here later.
   * @param fire when the job is due: the same in every process, and at most a minute ago.
   * @throws {NoMajorityError} when too few processes can be reached @throws {FireError}
   * @throws {AbortedError} when the cluster is closed
   */
  run(job: string, fire: Date, run: () => unknown): Promise<boolean>;
  /**
   * For node-cron. Whether the task of a key is to run here.
   * @throws {NoMajorityError} when too few processes can be reached @throws {FireError}
   */
  shouldRun(key: string, ttlMs: number): Promise<boolean>;
  /** For node-cron. The task of a key has ended. */
  onComplete(key: string): void;
  /**
   * Starts no more jobs in this process, and waits for those that run. Call it before `cluster.leave()`, or the others run
   * these jobs again.
   */
  drain(): Promise<void>;
  /**
   * Says that the process of a member has ended for good, when the cluster cannot know that: its machine is lost. Only
   * needed with `atMostOnce`, when so many members are lost at once that the rest is no majority. {@link NoMajorityError}
   * has the ids.
   */
  forget(id: string): void;
}
