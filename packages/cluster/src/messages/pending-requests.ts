import { abortReason, onAbort, type Runtime, TimeoutError, type Timer } from '@ml/runtime';
import { MemberGoneError } from '../errors.ts';
import type { RequestOptions } from './messages.ts';

const DEFAULT_TIMEOUT_MS = 5000;
/** Timeouts that are due within this time share one pass over the requests. */
const SWEEP_GAP_MS = 5;

/** A request that has no answer yet. */
export interface Pending {
  readonly to: string;
  readonly topic: string;
  readonly timeoutMs: number;
  readonly deadline: number;
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: unknown) => void;
  abortLink?: Disposable;
}

/** The requests of this member by number, with their timeouts. One timer serves all: one for each costs more than a request. */
export class PendingRequests {
  readonly #runtime: Runtime;
  readonly #pending = new Map<number, Pending>();
  #timer: Timer | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Waits for the answer. @throws {TimeoutError} @throws the reason of the signal */
  add(number: number, to: string, topic: string, options?: RequestOptions): Promise<unknown> {
    // JavaScript callers pass strings from the environment.
    const timeoutMs = Number(options?.timeoutMs ?? DEFAULT_TIMEOUT_MS);
    const deadline = timeoutMs > 0 ? this.#runtime.clock.now() + timeoutMs : Infinity;
    return new Promise((resolve, reject) => {
      const pending: Pending = { to, topic, timeoutMs, deadline, resolve, reject };
      this.#pending.set(number, pending);
      this.#wakeAt(deadline);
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
    let next = Infinity;
    this.#timer = undefined;
    for (const [number, { to, topic, timeoutMs, deadline }] of this.#pending) {
      if (deadline > now) next = Math.min(next, deadline);
      else this.take(number, to)?.reject(new TimeoutError(describeRequest(topic), timeoutMs));
    }
    this.#wakeAt(Math.max(next, now + SWEEP_GAP_MS));
  }
}

export function describeRequest(topic: string): string {
  return `a request for ${JSON.stringify(topic)}`;
}
