import {
  abortReason,
  Deferred,
  errorMessage,
  LimitedLog,
  onAbort,
  type Runtime,
  timeoutSignal,
} from '@ml/runtime';
import { HandlerExistsError, MemberGoneError, QueueFullError, RemoteError } from '../errors.ts';
import type { ClusterMember } from '../members/members.ts';
import { FRAME, partsOf, type ReceivedFrame, valueFrame } from './frames.ts';
import type { MessageHandler, RequestOptions } from './messages.ts';
import type { MessageMetrics } from './metrics.ts';

const DEFAULT_TIMEOUT_MS = 5000;
/** Of longer error messages, only the beginning is sent. */
const MAX_REASON_LENGTH = 10_000;
/** Requests of others that are being answered. More are refused. */
const MAX_RUNNING = 10_000;
/** Messages and requests that wait for a handler after the start. When more come, none waits any longer. */
const MAX_AWAITING = 1000;
const LOG_INTERVAL_MS = 60_000;

export interface MessengerOptions {
  readonly runtime: Runtime;
  /** Sends a frame to a member. `gone`: there is no such member. `full`: too much waits for it already. */
  readonly send: (to: string, frame: Uint8Array) => 'sent' | 'gone' | 'full';
  readonly metrics: MessageMetrics;
}

/** A request of this member that has no answer yet. */
interface Pending {
  readonly to: string;
  readonly topic: string;
  readonly answer: Deferred<unknown>;
}

/** Messages and requests by topic: calls the handlers of this program, and matches answers with requests. */
export class Messenger {
  readonly #options: MessengerOptions;
  readonly #log: LimitedLog;
  readonly #handlers = new Map<string, MessageHandler>();
  /** Topics that others have used before this program has set their handlers. */
  readonly #awaited = new Map<string, Deferred<void>>();
  readonly #pending = new Map<number, Pending>();
  /** How many messages and requests have waited for a handler. */
  #awaiting = 0;
  #isSettled: boolean = false;
  #lastNumber = 0;
  #running = 0;
  #closed: boolean = false;

  constructor(options: MessengerOptions) {
    this.#options = options;
    this.#log = new LimitedLog(options.runtime, { intervalMs: LOG_INTERVAL_MS });
  }

  handle(topic: string, handler: MessageHandler): Disposable {
    if (this.#handlers.has(topic)) throw new HandlerExistsError(topic);
    this.#handlers.set(topic, handler);
    this.#awaited.get(topic)?.resolve();
    return {
      [Symbol.dispose]: () => {
        if (this.#handlers.get(topic) === handler) this.#handlers.delete(topic);
      },
    };
  }

  /** How many requests of others are being answered. */
  get running(): number {
    return this.#running;
  }

  /** The program has had the time to set its handlers. Messages do not wait for one any more. */
  settle(): void {
    this.#isSettled = true;
    for (const handler of this.#awaited.values()) handler.resolve();
  }

  /** Sends one message to each of `members`. Returns to how many. */
  send(members: readonly string[], topic: string, data: unknown): number {
    const frame = valueFrame(FRAME.message, parts([topic], data));
    let sent = 0;
    for (const to of members) if (this.#send(to, frame) === 'sent') sent += 1;
    return sent;
  }

  /** A message of this member to itself. Its handler runs soon, but not within this call. */
  sendOwn(self: ClusterMember, topic: string, data: unknown): void {
    void Promise.resolve().then(() => this.#take(self, topic, data));
  }

  async request(
    to: string,
    topic: string,
    data: unknown,
    options: RequestOptions = {},
  ): Promise<unknown> {
    if (this.#closed) throw new MemberGoneError(to, topic);
    const number = (this.#lastNumber + 1) >>> 0;
    const frame = valueFrame(FRAME.request, parts([number, topic], data));
    this.#lastNumber = number;
    const outcome = this.#send(to, frame);
    if (outcome === 'gone') throw new MemberGoneError(to, topic);
    if (outcome === 'full') throw new QueueFullError(to);
    const answer = new Deferred<unknown>();
    this.#pending.set(number, { to, topic, answer });
    try {
      return await this.#inTime(answer, `a request for ${JSON.stringify(topic)}`, options);
    } finally {
      this.#pending.delete(number);
    }
  }

  /** A request of this member to itself. */
  async requestOwn(
    self: ClusterMember,
    topic: string,
    data: unknown,
    options: RequestOptions = {},
  ): Promise<unknown> {
    const answer = new Deferred<unknown>();
    this.#call(topic, data, self).then(
      (value) => answer.resolve(value),
      (error: unknown) => answer.reject(new RemoteError(errorMessage(error), { cause: error })),
    );
    return await this.#inTime(answer, `a request for ${JSON.stringify(topic)}`, options);
  }

  /** So many messages waited for a member that is gone. */
  dropped(member: string, count: number): void {
    this.#options.metrics.dropped.inc(count);
    this.#log.warn(
      { member, count },
      'dropped the messages that waited for a member: it is gone',
      member,
    );
  }

  /** A member is gone: it answers no requests any more. */
  gone(name: string): void {
    for (const { to, topic, answer } of this.#pending.values()) {
      if (to === name) answer.reject(new MemberGoneError(to, topic));
    }
  }

  /** This member has left or is closed: it gets no answers any more. */
  close(): void {
    this.#closed = true;
    for (const { to, topic, answer } of this.#pending.values()) {
      answer.reject(new MemberGoneError(to, topic));
    }
  }

  /** A frame has arrived. */
  receive(from: ClusterMember, { type, body }: ReceivedFrame): void {
    this.#options.metrics.received.inc();
    let values: readonly unknown[];
    try {
      values = partsOf(body);
    } catch (err) {
      this.#log.warn({ member: from.id, err }, 'ignored a damaged message', from.id);
      return;
    }
    const [first, second, third] = values;
    switch (type) {
      case FRAME.message:
        void this.#take(from, String(first), second);
        return;
      case FRAME.request:
        void this.#answer(from, { number: Number(first), topic: String(second), data: third });
        return;
      case FRAME.answer:
        this.#pendingOf(from, first)?.answer.resolve(second);
        return;
      case FRAME.failure:
        this.#pendingOf(from, first)?.answer.reject(new RemoteError(String(second)));
        return;
      default:
      // A newer member says something that this one does not know.
    }
  }

  /** Only the member that was asked can answer. */
  #pendingOf(from: ClusterMember, number: unknown): Pending | undefined {
    const pending = this.#pending.get(Number(number));
    return pending?.to === from.id ? pending : undefined;
  }

  /** Handles a message. Never rejects. */
  async #take(from: ClusterMember, topic: string, data: unknown): Promise<void> {
    const handler = this.#handlers.get(topic) ?? (await this.#lateHandler(topic));
    if (handler === undefined) {
      if (isOptional(topic)) return;
      this.#log.warn({ member: from.id, topic }, 'ignored a message without a handler', topic);
      return;
    }
    try {
      await handler(data, from);
    } catch (err) {
      this.#log.error({ member: from.id, topic, err }, 'the handler of a message failed', topic);
    }
  }

  /** Handles a request. Never rejects. */
  async #answer(
    from: ClusterMember,
    { number, topic, data }: { number: number; topic: string; data: unknown },
  ): Promise<void> {
    let frame: Uint8Array;
    this.#running += 1;
    try {
      if (this.#running > MAX_RUNNING)
        throw new RemoteError('the member answers too many requests already');
      frame = valueFrame(FRAME.answer, parts([number], await this.#call(topic, data, from)));
    } catch (error) {
      const reason = errorMessage(error).slice(0, MAX_REASON_LENGTH);
      frame = valueFrame(FRAME.failure, [number, reason]);
    }
    this.#running -= 1;
    this.#send(from.id, frame);
  }

  #send(to: string, frame: Uint8Array): 'sent' | 'gone' | 'full' {
    const { send, metrics } = this.#options;
    const outcome = send(to, frame);
    if (outcome === 'sent') metrics.sent.inc();
    if (outcome === 'full') {
      metrics.dropped.inc();
      this.#log.warn({ member: to }, 'dropped a message: the member reads too slowly', to);
    }
    return outcome;
  }

  async #call(topic: string, data: unknown, from: ClusterMember): Promise<unknown> {
    const handler = this.#handlers.get(topic) ?? (await this.#lateHandler(topic));
    if (handler === undefined) {
      throw new RemoteError(
        `the member has no handler for ${JSON.stringify(topic)}; call handle() in all processes`,
      );
    }
    return await handler(data, from);
  }

  /** Waits for the handler of a topic, but only until {@link settle}. */
  async #lateHandler(topic: string): Promise<MessageHandler | undefined> {
    if (isOptional(topic)) return undefined;
    this.#awaiting += 1;
    if (this.#awaiting > MAX_AWAITING) this.settle();
    if (this.#isSettled) return undefined;
    const awaited = this.#awaited.get(topic) ?? new Deferred<void>();
    this.#awaited.set(topic, awaited);
    await awaited.promise;
    return this.#handlers.get(topic);
  }

  async #inTime(
    answer: Deferred<unknown>,
    what: string,
    { timeoutMs = DEFAULT_TIMEOUT_MS, signal }: RequestOptions,
  ): Promise<unknown> {
    using limit = timeoutSignal(this.#options.runtime, { limitMs: timeoutMs, what, signal });
    using _limit = onAbort(limit.signal, (fired) => answer.reject(abortReason(fired, what)));
    return await answer.promise;
  }
}

/**
 * Whether a topic belongs to a part of this package that not every process uses: only some have a Socket.IO server, for
 * example. Such parts tell the others when they start.
 */
function isOptional(topic: string): boolean {
  return topic.startsWith('@ml/');
}

/** Undefined data is left out, so that it arrives as undefined. */
function parts(head: readonly unknown[], data: unknown): readonly unknown[] {
  return data === undefined ? head : [...head, data];
}
