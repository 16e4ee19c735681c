import type { Registerer } from '@ml/metrics';
import { abortReason, type Runtime, sleep } from '@ml/runtime';
import type { Transport } from '@ml/transport';
import type { ClusterMember } from '../members/members.ts';
import type { LeaveReason, Links, Membership } from '../members/membership.ts';
import type { Fate, Peer } from '../members/peer.ts';
import { MessageTransport } from './message-transport.ts';
import type { MessageHandler, Messages, RequestOptions } from './messages.ts';
import { Messenger } from './messenger.ts';
import { messageMetrics } from './metrics.ts';
import { describeRequest } from './pending-requests.ts';

/** How long messages wait for a handler that is set after the start. */
const HANDLER_LIMIT_MS = 2000;
/** How long a leaving member waits for the others to confirm that, and how often it looks whether its work is done. */
const ANNOUNCE_LIMIT_MS = 1000;
const FINISH_POLL_MS = 10;
/** The topic by which a member says that it is about to leave. */
const LEAVING_TOPIC = '@ml/leaving';

interface MessageServiceOptions {
  readonly runtime: Runtime;
  readonly transport: Transport;
  readonly label: string;
  readonly members: Membership;
  readonly metrics: Registerer;
  /** What an observer is told. */
  readonly report: () => unknown;
  /** Fires when the cluster is closed. */
  readonly signal: AbortSignal;
}

/** Delivers messages and requests: to this member's own handlers, or over the connection to another member. */
export class MessageService implements Messages, Links {
  /** The transport for gossip, which shares the connections. */
  readonly transport: MessageTransport;
  readonly #messenger: Messenger;
  readonly #options: MessageServiceOptions;
  #isLeaving: boolean = false;

  constructor(options: MessageServiceOptions) {
    const { runtime, label, members, metrics, signal } = options;
    this.#options = options;
    this.transport = new MessageTransport({
      inner: options.transport,
      runtime,
      label,
      self: () => members.peer,
      report: options.report,
      onFrame: (from, frame) => this.#messenger.receive(members.sender(from), frame),
      onEnded: (member, fate) => members.onFate(member, fate),
      onReturned: (member) => members.onReturned(member),
      onDropped: (member, count) => this.#messenger.dropped(member.name, count),
    });
    this.#messenger = new Messenger({
      runtime,
      send: (to, frame, topic) => this.transport.send(to, frame, topic),
      onLost: (from, count, topic) => members.onLost(from, count, topic),
      metrics: messageMetrics(metrics, () => this.transport.waitingBytes, signal),
    });
    this.handle(LEAVING_TOPIC, (_data, { id }) => members.part(id));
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
      if (options?.signal?.aborted) throw abortReason(options.signal, describeRequest(topic));
      return to.id === members.id
        ? this.#messenger.requestOwn(members.self, topic, data, options)
        : this.#messenger.request(to.id, topic, data, options);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  send(to: ClusterMember, topic: string, data: unknown): boolean {
    if (to.id !== this.#options.members.id) return this.#messenger.send([to.id], topic, data) === 1;
    this.#messenger.sendOwn(this.#options.members.self, topic, data);
    return true;
  }

  broadcast(topic: string, data: unknown): void {
    this.#messenger.send(this.transport.peers, topic, data);
  }

  connect(member: Peer): void {
    this.transport.connect(member);
    if (this.#isLeaving) this.#messenger.send([member.name], LEAVING_TOPIC, undefined);
  }

  fate(id: string): Fate | undefined {
    return this.transport.fate(id);
  }

  suspect(id: string, isSuspect: boolean): void {
    this.transport.suspect(id, isSuspect);
  }

  gone(id: string, reason: LeaveReason): void {
    if (reason === 'dead') this.transport.giveUp(id);
    else this.transport.forget(id);
    this.#messenger.gone(id);
  }

  /**
   * Gives up this member's keys, then waits for running handlers, for `isIdle` and for queued messages, but at most
   * `limitMs`. Never rejects.
   */
  async finish(limitMs: number, isIdle: () => boolean): Promise<void> {
    const { runtime, members, signal } = this.#options;
    const endsAt = runtime.clock.now() + limitMs;
    const until = async (isDone: () => boolean): Promise<boolean> => {
      while (!isDone() && !signal.aborted && runtime.clock.now() < endsAt) {
        await sleep(runtime, FINISH_POLL_MS);
      }
      return isDone() || signal.aborted;
    };
    this.#isLeaving = true;
    members.part(members.id);
    // Messages of one member arrive in order: after its answer, no request about a key of ours comes from it.
    const limits = { timeoutMs: Math.min(limitMs, ANNOUNCE_LIMIT_MS) };
    const announce = async (id: string): Promise<unknown> =>
      await this.#messenger.request(id, LEAVING_TOPIC, undefined, limits);
    await Promise.allSettled(this.transport.peers.map(announce));
    this.#messenger.drain();
    const isDone = await until(() => this.#messenger.running === 0 && isIdle());
    const isSent = await until(this.transport.mark());
    if (isDone && isSent) return;
    const { running } = this.#messenger;
    runtime.log.warn(
      { limitMs, runningHandlers: running, isHandedOver: isIdle(), isSent },
      'leaving before all work is done: give leave() a longer timeoutMs',
    );
  }

  close(): void {
    this.#messenger.close(this.#options.members.id);
  }
}
