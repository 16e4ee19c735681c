import { MlError, type Runtime, type Timer } from '@ml/runtime';
import type { JobSchedule } from './types.ts';

/** The timer is set again this often, so that it follows a wall clock that is stepped. */
const RECHECK_MS = 10_000;

interface IntervalOptions {
  readonly runtime: Runtime;
  readonly name: string;
  readonly intervalMs: number;
  /** Rejects with the job's error, or with one of ours that is logged already. */
  readonly run: (dueUnixMs: number) => Promise<unknown>;
  /** Called with the number of due times that passed during a blocked event loop or a jump of the clock. */
  readonly onSkipped: (count: number) => void;
  readonly onStop: () => void;
}

/** Calls `run` at each multiple of the interval since 1970, so that all processes agree on the due times. */
export class Interval implements JobSchedule {
  readonly #options: IntervalOptions;
  #lastDue: number;
  #timer: Timer | undefined;

  constructor(options: IntervalOptions) {
    this.#options = options;
    this.#lastDue = this.#latestDue();
    this.#wait();
  }

  get lastDue(): number {
    return this.#lastDue;
  }

  stop(): void {
    this.#timer?.[Symbol.dispose]();
    this.#options.onStop();
  }

  [Symbol.dispose](): void {
    this.stop();
  }

  /** Logs the failure of a run, since no caller awaits it. */
  report(running: Promise<unknown>): void {
    const { runtime, name } = this.#options;
    running.catch((err: unknown) => {
      const isOurs =
        MlError.is(err) && (err.code.startsWith('ML_ONCE_') || err.code === 'ML_ABORTED');
      runtime.log[isOurs ? 'debug' : 'error']({ job: name, err }, 'a job has failed');
    });
  }

  #latestDue(): number {
    const { runtime, intervalMs } = this.#options;
    return Math.floor(runtime.clock.unixMs() / intervalMs) * intervalMs;
  }

  /** Sets the timer for the next due time. After a pause or a jump of the clock, only the latest missed run starts. */
  #wait(): void {
    const { runtime, intervalMs, run, onSkipped } = this.#options;
    const leftMs = this.#lastDue + intervalMs - runtime.clock.unixMs();
    this.#timer = runtime.timers.after(
      Math.min(RECHECK_MS, intervalMs, Math.max(1, leftMs)),
      () => {
        const due = this.#latestDue();
        const isNew = due > this.#lastDue;
        const skipped = Math.round((due - this.#lastDue) / intervalMs) - 1;
        if (skipped > 0) onSkipped(skipped);
        this.#lastDue = due;
        this.#wait();
        if (isNew) this.report(run(due));
      },
    );
  }
}
