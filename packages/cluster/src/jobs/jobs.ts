import { onAbort } from '@ml/runtime/internal';
import { ClusterOptionsError } from '../errors.ts';
import type { FeatureContext } from '../peers/context.ts';
import type { Feature, HandoverTime, Problems } from '../peers/feature.ts';
import type { Schedule } from './names.ts';
import { OnceService } from './once.ts';
import { checkOnceOptions } from './options.ts';
import type { AnyOnceOptions, JobRun, Once } from './types.ts';

/** The quorum stops waiting after 5 s by itself. This also covers a store that does not answer. */
const LEAVE_LIMIT_MS = 5500;

/** The jobs of a cluster, which do nothing until the program calls `once()`. */
export class Jobs implements Feature {
  readonly #context: FeatureContext;
  /** Aborts when the cluster is closed, or this process has left the jobs to others. */
  readonly #stopped = new AbortController();
  #once: OnceService | undefined;

  constructor(context: FeatureContext) {
    this.#context = context;
    onAbort(context.signal, () => this.#stopped.abort());
  }

  /** @throws {ClusterOptionsError} */
  use(options: AnyOnceOptions): Once {
    if (this.#once !== undefined) {
      throw new ClusterOptionsError('once: it was called before; use its result for all jobs');
    }
    checkOnceOptions(options);
    const context = { ...this.#context, signal: this.#stopped.signal };
    this.#once = new OnceService(context, options, () => this.#context.signal.aborted);
    return this.#once;
  }

  /** The last run of each job, as far as this process knows. */
  lastRuns(): readonly JobRun[] {
    return this.#once?.lastRuns() ?? [];
  }

  schedules(): readonly Schedule[] {
    return this.#once?.schedules() ?? [];
  }

  problems(): Problems {
    return { jobs: this.#stopped.signal.aborted ? undefined : this.#once?.blockedReason() };
  }

  drain(timeoutMs: number): Promise<unknown> | undefined {
    return this.#once?.drain({ timeoutMs });
  }

  interrupt(): void {
    this.#once?.abort();
  }

  /** Hands over leadership and interrupted runs, within the limit. Never rejects. */
  async handOver({ stepMs, leftMs }: HandoverTime): Promise<void> {
    const stop = (): void => this.#stopped.abort();
    const { timers } = this.#context.runtime;
    using _limit = timers.after(Math.min(stepMs, leftMs(), LEAVE_LIMIT_MS), stop);
    if (!this.#stopped.signal.aborted) await this.#once?.leave();
    stop();
  }
}
