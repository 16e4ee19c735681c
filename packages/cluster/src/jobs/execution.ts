import { AbortedError } from '@ml/runtime';
import type { Outcome, Run } from './core/run.ts';
import type { JobContext } from './types.ts';

/** A job of `run()`, `every()`, `rerun` or node-cron. */
export type Job = (context: JobContext) => unknown;

/** One attempt at a run in this process. */
export class Execution {
  readonly run: Run;
  readonly context: JobContext;
  /** Made when the job first reads its signal. */
  #controller: AbortController | undefined;
  #reason: AbortedError | undefined;

  constructor(run: Run) {
    const { attempt, token } = run;
    const signal = (): AbortSignal => {
      this.#controller ??= new AbortController();
      if (this.#reason !== undefined) this.#controller.abort(this.#reason);
      return this.#controller.signal;
    };
    this.run = run;
    this.context = {
      get signal(): AbortSignal {
        return signal();
      },
      attempt,
      ...(token !== undefined && { token }),
    };
  }

  /** Tells the job to stop. False if it was told before. */
  abort(why: string): boolean {
    if (this.#reason !== undefined) return false;
    this.#reason = new AbortedError(`the job ${this.run.job}, because ${why},`);
    this.#controller?.abort(this.#reason);
    return true;
  }

  /** A job that ends after an abort may have stopped early, unless it never looked at its signal. */
  outcome(ownOutcome: Outcome): Outcome {
    return this.#controller?.signal.aborted === true ? 'interrupted' : ownOutcome;
  }
}
