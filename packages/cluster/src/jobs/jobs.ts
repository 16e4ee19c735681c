import { onAbort } from '@ml/runtime';
import { ClusterOptionsError } from '../errors.ts';
import { OnceService } from './once.ts';
import { checkOnceOptions } from './options.ts';
import type { Surroundings } from './surroundings.ts';
import type { AnyOnceOptions, JobRun, Once } from './types.ts';

/** The quorum stops waiting after 5 s by itself. This also covers a store that does not answer. */
const LEAVE_LIMIT_MS = 5500;

/** The jobs of a cluster, which do nothing until the program calls `once()`. */
export class Jobs {
  readonly #surroundings: Surroundings;
  /** Aborts when the cluster is closed, or this process has left the jobs to others. */
  readonly #stopped = new AbortController();
  #once: OnceService | undefined;

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings;
    onAbort(surroundings.signal, () => this.#stopped.abort());
  }

  /** Undefined before {@link start}. */
  get once(): Once | undefined {
    return this.#once;
  }

  /** @throws {ClusterOptionsError} */
  start(options: AnyOnceOptions): Once {
    if (this.#once !== undefined) {
      throw new ClusterOptionsError('once: it was called before; use its result for all jobs');
    }
    checkOnceOptions(options);
    const surroundings = { ...this.#surroundings, signal: this.#stopped.signal };
    this.#once = new OnceService(surroundings, options, () => this.#surroundings.signal.aborted);
    return this.#once;
  }

  /** The last run of each job, as far as this process knows. */
  lastRuns(): readonly JobRun[] {
    return this.#once?.lastRuns() ?? [];
  }

  /** Why runs cannot start now, with advice. */
  obstacle(): string | undefined {
    return this.#stopped.signal.aborted ? undefined : this.#once?.obstacle();
  }

  /** Hands over leadership and interrupted runs, within the limit. Never rejects. */
  async leave(limitMs: number): Promise<void> {
    const stop = (): void => this.#stopped.abort();
    const { timers } = this.#surroundings.runtime;
    using _limit = timers.after(Math.min(limitMs, LEAVE_LIMIT_MS), stop);
    if (!this.#stopped.signal.aborted) await this.#once?.leave();
    stop();
  }
}
