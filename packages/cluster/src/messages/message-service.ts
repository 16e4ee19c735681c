import type { Registerer } from '@ml/metrics';
import { abortReason, MlError, type Runtime, sleep, TimeoutError, untilAborted } from '@ml/runtime';
import type { Transport } from '@ml/transport';
import { MessageTransport } from '../connections/message-transport.ts';
import { ClusterOptionsError } from '../errors.ts';
import type { DialResult, Endpoint } from '../members/endpoint.ts';
import type { ClusterMember } from '../members/members.ts';
import type { LeaveReason, Links, Membership } from '../members/membership.ts';
import type { MessageHandler, MulticastOptions, RequestOptions } from './messages.ts';
import { Messenger } from './messenger.ts';
import { messageMetrics } from './metrics.ts';
import { describeRequest } from './pending-requests.ts';
import { TurnEnd } from './turn-end.ts';

/** How long messages wait for a handler that is set after the start. */
const HANDLER_LIMIT_MS = 2000;
/** How long a leaving member waits for the others to confirm that, and how often it looks whether its work is done. */
const ANNOUNCE_LIMIT_MS = 1000;
const FINISH_POLL_MS = 10;
/** The topic by which a member says that it is about to leave. */
const LEAVING_TOPIC = '@ml/leaving';
/** The data of its last message on that topic, which gets a little time even after the deadline. */
const FAREWELL = 'farewell';
/** It has no handler: the refusal comes after all earlier messages too. */
const FLUSH_TOPIC = '@ml/flush';
const FLUSH_LIMIT_MS = 30_000;
const MIN_FAREWELL_MS = 250;
const LEAVING_EARLY = 'leaving before all work is done: give leave() a longer timeoutMs';

interface MessageServiceOptions {
  readonly runtime: Runtime;
  readonly transport: Transport;
  readonly label: string;
  readonly members: Membership;
  readonly metrics: Registerer;
  readonly maxQueueBytes: number;
  /** What an observer is told. */
  readonly report: () => unknown;
  /** Aborts when the cluster is closed. */
  readonly signal: AbortSignal;
}

/** Delivers messages and requests: to this member's own handlers, or over the connection to another member. */
export class MessageService implements Links {
  /** The transport for gossip, which shares the connections. */
  readonly transport: MessageTransport;
  readonly turnEnd: TurnEnd;
  readonly #messenger: Messenger;
  readonly #options: MessageServiceOptions;
  /** The deadline of a leave that has begun. */
  #leavesAt: number | undefined;

  constructor(options: MessageServiceOptions) {
    const { runtime, label, members, metrics, signal } = options;
    this.#options = options;
    this.turnEnd = new TurnEnd(runtime.timers);
    this.transport = new MessageTransport({
      inner: options.transport,
      runtime,
      label,
      self: () => members.peer,
      report: options.report,
      maxQueueBytes: options.maxQueueBytes,
      onFrame: (from, frame) => this.#messenger.receive(members.sender(from), frame),
      onEnded: (member, dialResult) => members.onDialResult(member, dialResult),
      onReturned: (member) => members.onReturned(member),
      onUnannouncedPeer: (peer) => members.onUnannouncedPeer(peer),
      onDropped: (member, count) => this.#messenger.dropped(member.name, count),
    });
    this.#messenger = new Messenger({
      runtime,
      send: (to, frame, topic) => this.transport.send(to, frame, topic),
      onLost: (from, count, topic) => members.onLost(from, count, topic),
      metrics: messageMetrics(metrics, () => this.transport.waitingBytes, signal),
    });
    this.handle(LEAVING_TOPIC, (data, { id }) => members.part(id, data === FAREWELL));
  }

  /** Starts the time in which messages wait for their handler. */
  start(): void {
    const { runtime, signal } = this.#options;
    const settle = (): void => this.#messenger.settle();
    sleep(runtime, HANDLER_LIMIT_MS, { signal }).then(settle, settle);
  }

  handle(topic: string, handler: MessageHandler): Disposable {
    return this.#messenger.handle(topic, handler);
  }

  request(
    to: ClusterMember,
    topic: string,
    data: unknown,
    options?: RequestOptions,
  ): Promise<unknown> {
    const { members } = this.#options;
    // Not an async function: its extra promise is a measurable part of a request.
    try {
      checkReceiver('request', to);
      if (options?.signal?.aborted) throw abortReason(options.signal, describeRequest(topic));
      return to.id === members.id
        ? this.#messenger.requestOwn(members.self, topic, data, options)
        : this.#messenger.request(to.id, topic, data, options);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  send(to: ClusterMember, topic: string, data: unknown): boolean {
    checkReceiver('send', to);
    if (to.id !== this.#options.members.id) return this.#messenger.send([to.id], topic, data) === 1;
    this.#messenger.sendOwn(this.#options.members.self, topic, data);
    return true;
  }

  /** Sends to the other members with these ids, and encodes only once. */
  multicast(
    ids: readonly string[],
    topic: string,
    data: unknown,
    options?: MulticastOptions,
  ): void {
    this.#messenger.send(ids, topic, data, options);
  }

  broadcast(topic: string, data: unknown): void {
    this.multicast(this.transport.peers, topic, data);
  }

  /** Resolves when each member has all that was sent to it so far, or is gone. @throws {TimeoutError} */
  async flush({ timeoutMs = FLUSH_LIMIT_MS, signal }: RequestOptions = {}): Promise<void> {
    const what = 'waiting for the other members to read their messages';
    const limitMs = timeoutMs || Number.POSITIVE_INFINITY;
    const unconfirmed = await untilAborted(
      this.#askAll(FLUSH_TOPIC, undefined, limitMs),
      signal,
      what,
    );
    if (unconfirmed.length > 0)
      throw new TimeoutError(`${what} (${unconfirmed.join(', ')})`, limitMs);
  }

  connect(member: Endpoint): void {
    this.transport.connect(member);
    if (this.#leavesAt !== undefined) this.#messenger.send([member.name], LEAVING_TOPIC, undefined);
  }

  dialResult(id: string): DialResult | undefined {
    return this.transport.dialResult(id);
  }

  suspect(id: string, isSuspect: boolean): void {
    this.transport.suspect(id, isSuspect);
  }

  gone(id: string, reason: LeaveReason): void {
    if (reason === 'dead') this.transport.giveUp(id);
    else this.transport.forget(id);
    this.#messenger.gone(id);
  }

  /** Gives up this member's keys, then waits for running handlers. Never rejects. */
  async finish(limitMs: number): Promise<void> {
    const { runtime, members, signal } = this.#options;
    const endsAt = runtime.clock.now() + limitMs;
    this.#leavesAt = endsAt;
    members.part(members.id);
    // Messages of one member arrive in order: after its answer, no request about a key of ours comes from it.
    await this.#askAll(LEAVING_TOPIC, undefined, Math.min(limitMs, ANNOUNCE_LIMIT_MS));
    this.#messenger.drain();
    while (this.#messenger.running > 0 && !signal.aborted) {
      if (runtime.clock.now() >= endsAt) {
        runtime.log.warn({ runningHandlers: this.#messenger.running }, LEAVING_EARLY);
        return;
      }
      await sleep(runtime, FINISH_POLL_MS);
    }
  }

  /**
   * The last message, after {@link finish}. Its answers confirm that all earlier ones have arrived. It also reaches each
   * member before the process ends, which gossip does not. Never rejects.
   */
  async farewell(): Promise<void> {
    const { clock, log } = this.#options.runtime;
    const leftMs = (this.#leavesAt ?? 0) - clock.now();
    const unconfirmed = await this.#askAll(
      LEAVING_TOPIC,
      FAREWELL,
      Math.max(leftMs, MIN_FAREWELL_MS),
    );
    if (unconfirmed.length > 0) log.warn({ unconfirmed }, LEAVING_EARLY);
  }

  close(): void {
    this.#messenger.close(this.#options.members.id);
  }

  /** Returns the live members that have not answered in time. */
  async #askAll(topic: string, data: unknown, limitMs: number): Promise<readonly string[]> {
    const { runtime } = this.#options;
    const endsAt = runtime.clock.now() + limitMs;
    const tell = async (id: string): Promise<readonly string[]> => {
      for (let timeoutMs = limitMs; timeoutMs > 0; timeoutMs = endsAt - runtime.clock.now()) {
        try {
          await this.#messenger.request(id, topic, data, { timeoutMs });
          return [];
        } catch (error) {
          if (MlError.is(error, 'ML_TIMEOUT')) break;
          if (!MlError.is(error, 'ML_CLUSTER_QUEUE_FULL')) return [];
          await sleep(runtime, FINISH_POLL_MS);
        }
      }
      return [id];
    };
    return (await Promise.all(this.transport.peers.map(tell))).flat();
  }
}

/** An id or a name in place of the member would look like a member that is gone. */
function checkReceiver(method: string, to: ClusterMember | undefined): void {
  if (typeof to?.id === 'string') return;
  throw new ClusterOptionsError(
    `${method}: the receiver is not a member; pass an element of cluster.members, not its id or name`,
  );
}
