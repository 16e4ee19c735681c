import { parentPort, Worker } from 'node:worker_threads';
import { errorMessage, MlError } from '@ml/runtime';
import { Mailbox, onAbort } from '@ml/runtime/internal';
import { isUsage, SimUsageError } from './errors.ts';

/** A worker thread died. */
class SimWorkerError extends MlError<'ML_SIM_WORKER'> {
  /** `at`: the job that it had. */
  constructor(at: string, options: ErrorOptions) {
    const { cause } = options;
    const reason = errorMessage(cause);
    super('ML_SIM_WORKER', `a worker thread ended at ${at}: ${reason}`, options);
  }
}

/** Options of {@link runOnWorkers}. */
export interface WorkerPoolOptions<Job> {
  readonly workers: number;
  /** The module that the threads run. It calls {@link serveJobs}. */
  readonly script: URL;
  /** What all jobs have in common. */
  readonly workerData?: unknown;
  /** The name of a job in errors. */
  readonly name: (job: Job) => string;
  /** Called now and then with the virtual milliseconds that a job has reached. */
  readonly onProgress?: ((job: Job, nowMs: number) => void) | undefined;
  /** Ends the work. Jobs that are not finished are lost. */
  readonly signal?: AbortSignal | undefined;
}

type Reply<Result> =
  | { readonly type: 'progress'; readonly nowMs: number }
  | { readonly type: 'result'; readonly result: Result }
  | { readonly type: 'error'; readonly message: string; readonly isUsage: boolean };

/**
 * Runs jobs on worker threads, and yields each with its result when it is there. The first failure ends all jobs.
 * @throws {SimUsageError} when a job is impossible @throws {SimWorkerError} when it fails otherwise, or its thread dies
 */
export async function* runOnWorkers<Job, Result>(
  jobs: readonly Job[],
  options: WorkerPoolOptions<Job>,
): AsyncGenerator<readonly [Job, Result]> {
  await using pool = new WorkerPool<Job, Result>(options);
  const results = new Mailbox<readonly [Job, Result]>({ capacity: Math.max(1, jobs.length) });
  const queue = jobs.values();
  const feed = async (): Promise<void> => {
    for (const job of queue) results.push([job, await pool.run(job)]);
  };
  using _aborted = onAbort(options.signal, () => results.close());
  Promise.all(Array.from({ length: options.workers }, feed)).then(
    () => results.close(),
    (error: unknown) => results.fail(error),
  );
  yield* results;
}

/** Worker threads for jobs that are not all known at the start. A thread starts when a job needs it. */
export class WorkerPool<Job, Result> implements AsyncDisposable {
  readonly #options: Omit<WorkerPoolOptions<Job>, 'signal'>;
  readonly #workers: Worker[] = [];
  /** `undefined` stands for a thread that is yet to start, as in place of one that has failed. */
  readonly #idle: (Worker | undefined)[];
  readonly #waiting: ((worker: Worker | undefined) => void)[] = [];

  constructor(options: Omit<WorkerPoolOptions<Job>, 'signal'>) {
    this.#options = options;
    this.#idle = Array.from({ length: options.workers }, () => undefined);
  }

  /** Jobs start in the order of the calls. @throws as {@link runOnWorkers} */
  async run(job: Job): Promise<Result> {
    const free =
      this.#idle.length > 0
        ? this.#idle.pop()
        : await new Promise<Worker | undefined>((resolve) => this.#waiting.push(resolve));
    const worker = free ?? this.#start();
    let reusable: Worker | undefined;
    try {
      const result = await resultOf<Job, Result>(job, worker, this.#options);
      reusable = worker;
      return result;
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#idle.push(reusable);
      else next(reusable);
    }
  }

  /** Ends the threads. Jobs that have not finished never settle. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#idle.length = 0;
    this.#waiting.length = 0;
    await Promise.all(
      this.#workers.map((worker) =>
        worker.removeAllListeners('message').off('exit', onExit).terminate(),
      ),
    );
  }

  #start(): Worker {
    const { script, workerData } = this.#options;
    const worker = new Worker(script, { workerData }).on('exit', onExit);
    this.#workers.push(worker);
    return worker;
  }
}

/** A user's module can call `process.exit()`, which ends only its thread. */
function onExit(this: Worker, code: number): void {
  this.emit('error', `exit code ${code}`);
}

/** Makes this worker thread answer the jobs of a {@link WorkerPool}. Jobs and results are plain data. */
export function serveJobs<Job, Result>(
  run: (job: Job, onProgress: (nowMs: number) => void) => Promise<Result>,
): void {
  const send = (reply: Reply<Result>): void => parentPort?.postMessage(reply);
  parentPort?.on('message', (job: Job) => {
    run(job, (nowMs) => send({ type: 'progress', nowMs })).then(
      (result) => send({ type: 'result', result }),
      (error) => send({ type: 'error', message: errorMessage(error), isUsage: isUsage(error) }),
    );
  });
}

function resultOf<Job, Result>(
  job: Job,
  worker: Worker,
  { name, onProgress }: WorkerPoolOptions<Job>,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const fail = (cause: unknown): void => reject(new SimWorkerError(name(job), { cause }));
    worker.removeAllListeners('error').on('error', fail);
    worker.removeAllListeners('message').on('message', (reply: Reply<Result>) => {
      if (reply.type === 'progress') onProgress?.(job, reply.nowMs);
      else if (reply.type === 'result') resolve(reply.result);
      else if (reply.isUsage) reject(new SimUsageError(reply.message));
      else fail(reply.message);
    });
    worker.postMessage(job);
  });
}
