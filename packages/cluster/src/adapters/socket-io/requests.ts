import type { Timer, Timers } from '@ml/runtime';
import { type Message, type MessageData, TYPE } from './protocol.ts';

export interface Request {
  readonly nsp: string;
  /** The members that have to answer. */
  readonly to: readonly string[];
  readonly timeoutMs: number;
  /** The program has set the timeout, so it does not grow while members are busy. */
  readonly isExact?: boolean;
  readonly onResponse: (data: MessageData) => void;
  /** Called once: with 0 when each member has answered or is gone, else at the timeout with the number that are missing. */
  readonly onDone: (missing: number) => void;
  /** Takes acknowledgements of clients, which continue until the timeout. */
  readonly onAck?: (value: unknown) => void;
}

interface Pending extends Request {
  readonly missing: Set<string>;
  readonly timer: Timer;
}

/** Requests to several servers that wait for responses. */
export class Requests {
  readonly #timers: Timers;
  readonly #progressTimers: Timers;
  readonly #pending = new Map<string, Pending>();
  #count = 0;

  constructor(timers: Timers, progressTimers: Timers) {
    this.#progressTimers = progressTimers;
    this.#timers = timers;
  }

  /** Waits for responses to the request that `send` sends, which returns false if it cannot. */
  open(request: Request, send: (requestId: string) => boolean): void {
    this.#count += 1;
    const id = String(this.#count);
    if (request.to.length === 0 || !send(id)) {
      request.onDone(request.to.length);
      return;
    }
    const missing = new Set(request.to);
    const timers = request.isExact ? this.#timers : this.#progressTimers;
    const timer = timers.after(request.timeoutMs, () => {
      this.#pending.delete(id);
      if (missing.size > 0) request.onDone(missing.size);
    });
    this.#pending.set(id, { ...request, missing, timer });
  }

  respond({ type, data = {} }: Message, from: string): void {
    const { requestId = '' } = data;
    const request = this.#pending.get(requestId);
    if (type === TYPE.clientAck) request?.onAck?.(data.packet);
    else if (request?.missing.has(from)) {
      if (type !== TYPE.absent) request.onResponse(data);
      this.#settle(requestId, request, from);
    }
  }

  gone(member: string, nsp?: string): void {
    for (const [id, request] of this.#pending) {
      if (nsp === undefined || nsp === request.nsp) this.#settle(id, request, member);
    }
  }

  #settle(id: string, request: Pending, member: string): void {
    if (!request.missing.delete(member) || request.missing.size > 0) return;
    if (request.onAck === undefined) {
      request.timer[Symbol.dispose]();
      this.#pending.delete(id);
    }
    request.onDone(0);
  }
}
