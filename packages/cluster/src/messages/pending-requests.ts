import { type Runtime, TimeoutError, type Timer } from '@ml/runtime';
import { abortReason, onAbort } from '@ml/runtime/internal';
import { MemberGoneError } from '../errors.ts';
import type { TimeoutClock } from '../liveness/timers.ts';
import type { FeatureRequestOptions } from './messages.ts';

const DEFAULT_TIMEOUT_MS = 5000;
/** Timeouts that are due within this time share one pass over the requests. */
const SWEEP_GAP_MS = 5;

/** A request that has no answer yet. */
export interface Pending {
  readonly to: string;
  readonly topic: string;
  readonly timeoutMs: number;
  /**
   * By `Health.clock`, which slows while members are busy, if the timeout is a default. Otherwise by the monotonic
   * clock.
   */
  readonly deadline: number;
  readonly isDefault: boolean;
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: unknown) => void;
  abortLink?: Disposable;
}

/** The requests of this member by number, with their timeouts. One timer serves all: one for each costs more than a request. */
export class PendingRequests {
  readonly #runtime: Runtime;
  readonly #progress: TimeoutClock;
  readonly #pending = new Map<number, Pending>();
  #timer: Timer | undefined;

  constructor(runtime: Runtime, progress: TimeoutClock) {
    this.#runtime = runtime;
    this.#progress = progress;
  }

  get size(): number {
    return this.#pending.size;
  }

  /** Waits for the answer. @throws {TimeoutError} @throws the reason of the signal */
  add(
    number: number,
    to: string,
    topic: string,
    options?: FeatureRequestOptions,
  ): Promise<unknown> {
    const given = options?.timeoutMs;
    const isDefault = given === undefined;
    const timeoutMs = given ?? options?.defaultTimeoutMs ?? DEFAULT_TIMEOUT_MS;
    const limitMs = timeoutMs > 0 ? timeoutMs : Infinity;
    const now = this.#runtime.clock.now();
    const deadline = (isDefault ? this.#progress.now(now) : now) + limitMs;
    return new Promise((resolve, reject) => {
      const pending: Pending = { to, topic, timeoutMs, deadline, isDefault, resolve, reject };
      this.#pending.set(number, pending);
      this.#wakeAt(now + limitMs);
      if (options?.signal === undefined) return;
      pending.abortLink = onAbort(options.signal, (fired) => {
        this.take(number, to)?.reject(abortReason(fired, describeRequest(topic)));
      });
    });
  }

  /** Removes a request for settling it. Only the member that was asked can answer. */
  take(number: number, from: string): Pending | undefined {
    const pending = this.#pending.get(number);
    if (pending?.to !== from) return undefined;
    this.#pending.delete(number);
    pending.abortLink?.[Symbol.dispose]();
    return pending;
  }

  /** Rejects the requests to the members that are gone. */
  abandon(isGone: (id: string) => boolean): void {
    for (const [number, { to, topic }] of this.#pending) {
      if (isGone(to)) this.take(number, to)?.reject(new MemberGoneError(to, topic));
    }
    this.stopIfIdle();
  }

  /** Cancels the timer if no request needs it, so that it keeps no process alive. */
  stopIfIdle(): void {
    if (this.#pending.size > 0) return;
    this.#timer?.[Symbol.dispose]();
    this.#timer = undefined;
  }

  #wakeAt(deadline: number): void {
    if (deadline >= (this.#timer?.deadline ?? Infinity)) return;
    const { clock, timers } = this.#runtime;
    this.#timer?.[Symbol.dispose]();
    this.#timer = timers.after(deadline - clock.now(), () => {
      // After a blocked event loop, timers run before the answers that have arrived meanwhile are read.
      this.#timer = this.#pending.size > 0 ? timers.after(0, () => this.#sweep()) : undefined;
    });
  }

  #sweep(): void {
    const now = this.#runtime.clock.now();
    const progress = this.#progress.now(now);
    let next = Infinity;
    this.#timer = undefined;
    for (const [number, { to, topic, timeoutMs, deadline, isDefault }] of this.#pending) {
      const leftMs = isDefault ? this.#progress.sleepMs(deadline - progress) : deadline - now;
      if (leftMs > 0) next = Math.min(next, now + leftMs);
      else this.take(number, to)?.reject(new TimeoutError(describeRequest(topic), timeoutMs));
    }
    this.#wakeAt(Math.max(next, now + SWEEP_GAP_MS));
  }
}

export function describeRequest(topic: string): string {
  return `a request for ${JSON.stringify(topic)}`;
}
