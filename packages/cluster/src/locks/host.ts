import type { FeatureContext } from '../peers/context.ts';
import type { Feature, HandoverTime, Problems } from '../peers/feature.ts';
import { LockService } from './locks.ts';
import type { Locks, LocksOptions } from './types.ts';

/**
 * The least time for releasing locks in a shutdown, even if handlers have used up its timeout. Otherwise the next
 * holder would wait for the lease to end.
 */
const MIN_HANDOVER_MS = 250;

/** The locks of a member, which do nothing until the program calls `locks()`. */
export class LockHost implements Feature {
  readonly #context: FeatureContext;
  #service: LockService | undefined;
  #hasLeft: boolean = false;

  constructor(context: FeatureContext) {
    this.#context = context;
  }

  /** @throws {ClusterOptionsError} */
  use(options: LocksOptions | undefined): Locks {
    if (this.#service === undefined) {
      this.#service = new LockService(this.#context, options ?? {});
      if (this.#hasLeft) void this.#service.leave(0);
    } else if (options !== undefined) this.#service.checkSame(options);
    return this.#service;
  }

  problems(): Problems {
    return { locks: this.#service?.blockedReason() };
  }

  drain(): Promise<void> | undefined {
    return this.#service?.drain();
  }

  interrupt(): void {
    void this.drain();
  }

  async handOver({ stepMs, leftMs, handlersDone }: HandoverTime): Promise<void> {
    // Running handlers may hold locks, and may take more.
    await handlersDone;
    this.#hasLeft = true;
    await this.#service?.leave(Math.min(stepMs, Math.max(MIN_HANDOVER_MS, leftMs())));
  }
}
