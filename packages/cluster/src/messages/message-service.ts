import type { Registerer } from '@ml/metrics';
import { type Runtime, sleep, throwIfAborted } from '@ml/runtime';
import type { Transport } from '@ml/transport';
import type { ClusterMember } from '../members/members.ts';
import type { LeaveReason, Links, Membership } from '../members/membership.ts';
import type { Peer } from '../members/peer.ts';
import { MessageTransport } from './message-transport.ts';
import type { MessageHandler, Messages, RequestOptions } from './messages.ts';
import { Messenger } from './messenger.ts';
import { messageMetrics } from './metrics.ts';

/** How long messages wait for a handler that is set after the start. */
const HANDLER_LIMIT_MS = 2000;
/** How long leaving waits until requests are answered and messages are sent, and how often it looks. */
const FINISH_LIMIT_MS = 1000;
const FINISH_POLL_MS = 10;
/** The topic by which a member says that it is about to leave. */
const LEAVING_TOPIC = '@ml/leaving';

interface MessageServiceOptions {
  readonly runtime: Runtime;
  readonly transport: Transport;
  readonly label: string;
  readonly members: Membership;
  readonly metrics: Registerer;
  /** Fires when the cluster is closed. */
  readonly signal: AbortSignal;
}

/** Delivers messages and requests: to this member's own handlers, or over the connection to another member. */
export class MessageService implements Messages, Links {
  /** The transport for gossip, which shares the connections. */
  readonly transport: MessageTransport;
  readonly #messenger: Messenger;
  readonly #options: MessageServiceOptions;

  constructor(options: MessageServiceOptions) {
    const { runtime, label, members, metrics, signal } = options;
    this.#options = options;
    this.transport = new MessageTransport({
      inner: options.transport,
      runtime,
      label,
      self: () => members.peer,
      onFrame: (from, frame) => this.#messenger.receive(members.sender(from), frame),
      onEnded: (member) => members.onEnded(member),
      onReturned: (member) => members.onReturned(member),
      onDropped: (member, count) => this.#messenger.dropped(member.name, count),
    });
    this.#messenger = new Messenger({
      runtime,
      send: (to, frame) => this.transport.send(to, frame),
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

  async request(
    to: ClusterMember,
    topic: string,
    data: unknown,
    options?: RequestOptions,
  ): Promise<unknown> {
    throwIfAborted(options?.signal, `a request for ${JSON.stringify(topic)}`);
    return to.id === this.#options.members.id
      ? await this.#messenger.requestOwn(this.#options.members.self, topic, data, options)
      : await this.#messenger.request(to.id, topic, data, options);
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
  }

  suspect(id: string, isSuspect: boolean): void {
    this.transport.suspect(id, isSuspect);
  }

  gone(id: string, reason: LeaveReason): void {
    if (reason === 'dead') this.transport.giveUp(id);
    else this.transport.forget(id);
    this.#messenger.gone(id);
  }

  /** Gives up this member's keys, then waits for running handlers and queued messages. */
  async finish(): Promise<void> {
    const { runtime, members } = this.#options;
    const endsAt = runtime.clock.now() + FINISH_LIMIT_MS;
    members.part(members.id);
    // Messages of one member arrive in order: after its answer, no request about a key of ours comes from it.
    const others = this.transport.peers.map((id) =>
      this.#messenger.request(id, LEAVING_TOPIC, undefined, { timeoutMs: FINISH_LIMIT_MS }),
    );
    await Promise.allSettled(others);
    while (this.#messenger.running > 0 || this.transport.waitingBytes > 0) {
      if (runtime.clock.now() >= endsAt) break;
      await sleep(runtime, FINISH_POLL_MS);
    }
  }

  close(): void {
    this.#messenger.close();
  }
}
