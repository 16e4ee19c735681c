import { Deferred, errorMessage, LimitedLog, MlError, type Runtime } from '@ml/runtime';
import {
  bodyOf,
  FRAME,
  messageFrame,
  partsOf,
  type ReceivedFrame,
  valueFrame,
} from '../connections/frames.ts';
import type { SendOutcome } from '../connections/outgoing.ts';
import { HandlerExistsError, MemberGoneError, QueueFullError, RemoteError } from '../errors.ts';
import type { ClusterMember } from '../members/members.ts';
import { DataWarnings } from './data-warnings.ts';
import type { MessageHandler, MulticastOptions, RequestOptions } from './messages.ts';
import type { MessageMetrics } from './metrics.ts';
import { PendingRequests } from './pending-requests.ts';

/** Longer error messages are truncated. */
const MAX_REASON_LENGTH = 10_000;
/** Requests of others that are being answered. More are refused. */
const MAX_REQUESTS = 10_000;
/** Messages and requests that wait for a handler after the start. When more come, none waits any longer. */
const MAX_AWAITING = 1000;
const LOG_INTERVAL_MS = 60_000;
/** Part of the wire format: a failure frame has no code, only this text. */
const NO_HANDLER = 'has no handler for';

export interface MessengerOptions {
  readonly runtime: Runtime;
  /** Sends a frame to another member. `topic`: that of a message. */
  readonly send: (to: string, frame: Uint8Array, topic?: string) => SendOutcome;
  /** Messages of a member did not arrive. */
  readonly onLost: (from: ClusterMember, count: number, topic: string | undefined) => void;
  readonly metrics: MessageMetrics;
}

/**
 * Messages and requests by topic: calls the handlers of this program, and matches answers with requests. What this member
 * sends to itself is encoded and decoded too, so that a handler sees the same value wherever it runs.
 */
export class Messenger {
  readonly #options: MessengerOptions;
  readonly #log: LimitedLog;
  readonly #handlers = new Map<string, MessageHandler>();
  /** Topics that others have used before this program has set their handlers. */
  readonly #awaited = new Map<string, Deferred<void>>();
  readonly #data: DataWarnings;
  readonly #pending: PendingRequests;
  /** How many messages and requests have waited for a handler. */
  #awaiting = 0;
  #isSettled: boolean = false;
  #lastNumber = 0;
  #runningRequests = 0;
  /** Handlers of this member's own requests, and of messages that came before {@link drain}. */
  #runningOthers = 0;
  #isDraining: boolean = false;
  #closed: boolean = false;

  constructor(options: MessengerOptions) {
    this.#options = options;
    this.#log = new LimitedLog(options.runtime, { intervalMs: LOG_INTERVAL_MS });
    this.#data = new DataWarnings(options.runtime);
    this.#pending = new PendingRequests(options.runtime);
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

  /** How many handlers a leaving member has to wait for. */
  get running(): number {
    return this.#runningRequests + this.#runningOthers;
  }

  /** Messages from now on do not count as {@link running}: broadcasts keep coming until this member has left. */
  drain(): void {
    this.#isDraining = true;
  }

  /** The program has had the time to set its handlers. Messages do not wait for one any more. */
  settle(): void {
    this.#isSettled = true;
    for (const handler of this.#awaited.values()) handler.resolve();
  }

  /** Sends one message to each of `members`. Returns to how many. */
  send(
    members: readonly string[],
    topic: string,
    data: unknown,
    options?: MulticastOptions,
  ): number {
    const lossTopic = options?.lossTopic ?? topic;
    const frame = messageFrame(
      topic,
      data,
      options?.isRoutine === true,
      this.#data.onLoss(lossTopic),
    );
    if (options?.self !== undefined) {
      // Strings arrive as they are, and cannot change meanwhile.
      const copy = isListOfStrings(data) ? data.slice() : partsOf(bodyOf(frame))[1];
      this.#takeSoon(options.self, topic, copy);
    }
    let sent = 0;
    for (const to of members) if (this.#send(to, frame, lossTopic) === 'sent') sent += 1;
    return sent;
  }

  /** A message of this member to itself. Its handler runs soon, but not within this call. */
  sendOwn(self: ClusterMember, topic: string, data: unknown): void {
    this.#takeSoon(self, topic, this.#data.copyOf(topic, data));
  }

  /** @throws synchronously if the request cannot be sent */
  request(to: string, topic: string, data: unknown, options?: RequestOptions): Promise<unknown> {
    if (this.#closed) throw new MemberGoneError(to, topic);
    const number = this.#nextNumber();
    const parts = data === undefined ? [number, topic] : [number, topic, data];
    const outcome = this.#send(to, valueFrame(FRAME.request, parts, this.#data.onLoss(topic)));
    if (outcome === 'gone') throw new MemberGoneError(to, topic);
    if (outcome === 'full') throw new QueueFullError(to);
    return this.#pending.add(number, to, topic, options);
  }

  /** A request of this member to itself. Its handler runs soon, but not within this call. */
  async requestOwn(
    self: ClusterMember,
    topic: string,
    data: unknown,
    options?: RequestOptions,
  ): Promise<unknown> {
    const copy = this.#data.copyOf(topic, data);
    const number = this.#nextNumber();
    const take = () => this.#pending.take(number, self.id);
    this.#runningOthers += 1;
    void Promise.resolve()
      .then(() => this.#call(topic, copy, self))
      .then((answer) => this.#data.copyOf(topic, answer))
      .then(
        (answer) => take()?.resolve(answer),
        (cause: unknown) => take()?.reject(new RemoteError(reasonOf(cause), { cause })),
      )
      .then(() => {
        this.#runningOthers -= 1;
        if (this.#closed) this.#pending.stopIfIdle();
      });
    return await this.#pending.add(number, self.id, topic, options);
  }

  /** Counts and logs the messages dropped for a departed member. */
  dropped(member: string, count: number): void {
    this.#options.metrics.dropped.inc(count);
    this.#log.warn(
      { member, count },
      'dropped the messages that waited for a member: it is gone',
      member,
    );
  }

  /** A member is gone: it answers no requests any more. */
  gone(id: string): void {
    this.#pending.abandon((to) => to === id);
  }

  /** This member has left or is closed: only its own handlers can still answer. */
  close(self: string): void {
    this.#closed = true;
    this.#pending.abandon((to) => to !== self);
  }

  /** A frame has arrived. */
  receive(from: ClusterMember, { type, body }: ReceivedFrame): void {
    if (type !== FRAME.lost) this.#options.metrics.received.inc();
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
        if (typeof first === 'string') this.#take(from, first, second);
        return;
      case FRAME.request:
        if (typeof first !== 'number' || typeof second !== 'string') return;
        void this.#answer(from, first, second, third);
        return;
      case FRAME.answer:
        if (typeof first === 'number') this.#pending.take(first, from.id)?.resolve(second);
        return;
      case FRAME.failure:
        if (typeof first !== 'number' || typeof second !== 'string') return;
        this.#pending.take(first, from.id)?.reject(new RemoteError(second));
        return;
      case FRAME.lost:
        if (typeof first !== 'number') return;
        this.#options.onLost(from, first, typeof second === 'string' ? second : undefined);
        return;
      default:
      // A newer member says something that this one does not know.
    }
  }

  #nextNumber(): number {
    this.#lastNumber = (this.#lastNumber + 1) % 2 ** 30;
    return this.#lastNumber;
  }

  #takeSoon(self: ClusterMember, topic: string, data: unknown): void {
    void Promise.resolve().then(() => this.#take(self, topic, data));
  }

  /** Handles a message. Not an async function: its promise would be a measurable part of a small message. */
  #take(from: ClusterMember, topic: string, data: unknown): void {
    const handler = this.#handlers.get(topic);
    if (handler !== undefined) this.#run(handler, from, topic, data);
    else void this.#takeLate(from, topic, data);
  }

  /** Never rejects. */
  async #takeLate(from: ClusterMember, topic: string, data: unknown): Promise<void> {
    const handler = await this.#lateHandler(topic);
    if (handler !== undefined) this.#run(handler, from, topic, data);
    else if (!isOptional(topic))
      this.#log.warn({ member: from.id, topic }, 'ignored a message without a handler', topic);
  }

  #run(handler: MessageHandler, from: ClusterMember, topic: string, data: unknown): void {
    const counted = this.#isDraining ? 0 : 1;
    this.#runningOthers += counted;
    try {
      const result = handler(data, from);
      if (isThenable(result)) {
        void Promise.resolve(result)
          .catch((err: unknown) => this.#logFailure(from, topic, err))
          .then(() => {
            this.#runningOthers -= counted;
          });
        return;
      }
    } catch (err) {
      this.#logFailure(from, topic, err);
    }
    this.#runningOthers -= counted;
  }

  #logFailure(from: ClusterMember, topic: string, err: unknown): void {
    this.#log.error({ member: from.id, topic, err }, 'the handler of a message failed', topic);
  }

  /** Handles a request. Never rejects. */
  async #answer(from: ClusterMember, number: number, topic: string, data: unknown): Promise<void> {
    let frame: Uint8Array;
    this.#runningRequests += 1;
    try {
      if (this.#runningRequests > MAX_REQUESTS) {
        throw new RemoteError('the member has too many requests in flight');
      }
      const result = this.#call(topic, data, from);
      const answer = isThenable(result) ? await result : result;
      const parts = answer === undefined ? [number] : [number, answer];
      frame = valueFrame(FRAME.answer, parts, this.#data.onLoss(topic));
    } catch (error) {
      frame = valueFrame(FRAME.failure, [number, reasonOf(error)]);
    }
    this.#runningRequests -= 1;
    this.#send(from.id, frame);
  }

  #send(to: string, frame: Uint8Array, topic?: string): SendOutcome {
    const { send, metrics } = this.#options;
    const outcome = send(to, frame, topic);
    if (outcome === 'sent') metrics.sent.inc();
    if (outcome === 'full') {
      metrics.dropped.inc();
      this.#log.warn({ member: to }, 'dropped a message: the member reads too slowly', to);
    }
    return outcome;
  }

  /** What the handler returns, which may be a promise. */
  #call(topic: string, data: unknown, from: ClusterMember): unknown {
    const handler = this.#handlers.get(topic);
    if (handler !== undefined) return handler(data, from);
    return this.#lateHandler(topic).then((late) => {
      if (late !== undefined) return late(data, from);
      throw new RemoteError(
        `the member ${NO_HANDLER} ${JSON.stringify(topic)}; call handle() in all processes`,
      );
    });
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
}

/** Whether a request has failed because the member has no handler for its topic. */
export function isUnhandled(error: unknown): boolean {
  return MlError.is(error, 'ML_CLUSTER_REMOTE') && error.message.includes(NO_HANDLER);
}

/**
 * Whether a topic belongs to a part of this package that not every process uses: only some have a Socket.IO server, for
 * example. Such parts tell the others when they start.
 */
function isOptional(topic: string): boolean {
  // A JavaScript caller can send itself a topic of any type.
  return String(topic).startsWith('@ml/');
}

function isListOfStrings(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === 'function';
}

function reasonOf(error: unknown): string {
  return errorMessage(error).slice(0, MAX_REASON_LENGTH);
}
