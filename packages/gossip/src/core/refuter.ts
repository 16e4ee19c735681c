import type { Accusation } from '../events.ts';
import type { CoreContext } from './context.ts';
import { MAX_INCARNATION } from './precedence.ts';
import { RateLimiter } from './rate-limiter.ts';
import type { TimerRow } from './timer-table.ts';

/**
 * The incarnation of this member. When others say that this member is suspect, dead or gone, this member takes a larger
 * incarnation and announces itself again. By default it does so up to five times in a burst, then once per probe
 * interval at most. G-35, G-36
 */
export class Refuter {
  readonly #context: CoreContext;
  readonly #limiter: RateLimiter;
  readonly #announce: (incarnation: number, accusation: Accusation) => void;
  #incarnation = 0;
  /** The accusation with the largest incarnation that is not refuted yet. */
  #worst: Accusation | undefined;
  #retry: TimerRow | undefined;

  /** `announce` tells the other members that this one is alive. */
  constructor(
    context: CoreContext,
    announce: (incarnation: number, accusation: Accusation) => void,
  ) {
    this.#context = context;
    this.#announce = announce;
    const { probeIntervalMs, limits } = context.config;
    this.#limiter = new RateLimiter({
      perS: 1000 / Math.max(1000, probeIntervalMs),
      burst: limits.refutationBurst,
    });
  }

  /** The incarnation for a new alive message: one more than before, or the same if it is already the largest one. */
  next(): number {
    this.#incarnation = Math.min(MAX_INCARNATION, this.#incarnation + 1);
    return this.#incarnation;
  }

  /**
   * Refutes a message that has a wrong state or wrong data for this member. The caller has checked that the message's
   * incarnation is not stale.
   */
  refute(now: number, accusation: Accusation): void {
    const { metrics } = this.#context;
    if (accusation.incarnation === MAX_INCARNATION) metrics.incarnationCeilings.inc();
    const isWorst = this.#worst === undefined || accusation.incarnation > this.#worst.incarnation;
    if (isWorst) this.#worst = accusation;
    if (this.#retry === undefined) this.#refuteOrWait(now);
  }

  #refuteOrWait(now: number): void {
    const { awareness, metrics, log, timers } = this.#context;
    const accusation = this.#worst;
    if (accusation === undefined) return;
    if (!this.#limiter.take(now)) {
      metrics.deferredRefutations.inc();
      log.info({}, 'refutations are rate limited: the next one is delayed');
      this.#retry = timers.set(now + Math.ceil(this.#limiter.waitMs(now)), (later) => {
        this.#retry = undefined;
        this.#refuteOrWait(later);
      });
      return;
    }
    this.#incarnation = Math.max(this.#incarnation, accusation.incarnation);
    this.#worst = undefined;
    awareness.change(1);
    metrics.refutations.inc();
    this.#announce(this.next(), accusation);
  }
}
