import type { Member } from '@ml/gossip';
import type { KvEvent, MemberlistKv } from '@ml/kv';
import { noMetrics } from '@ml/metrics';
import {
  EventReaders,
  LimitedLog,
  type ReadyOptions,
  sleep,
  throwIfAborted,
  withoutUndefined,
} from '@ml/runtime';
import { formatAddress } from '@ml/transport';
import type {
  Cluster,
  ClusterEvent,
  ClusterMember,
  MessageHandler,
  RequestOptions,
} from './api.ts';
import { type ClusterOptions, type Cluster as Node, prepareCluster } from './base/cluster-node.ts';
import { type ClusterMap, mapCodec, SharedMap } from './maps/cluster-map.ts';
import { type Detector, detectors } from './members/detector.ts';
import { ClusterOptionsError } from './errors.ts';
import { encodeMemberData } from './members/member-data.ts';
import { MessageTransport } from './messages/message-transport.ts';
import { Messenger } from './messages/messenger.ts';
import { messageMetrics } from './messages/metrics.ts';
import type { Peer } from './members/peer.ts';
import { startOnce } from './jobs/once.ts';
import type { Once, OnceOptions } from './jobs/types.ts';
import { clusterMember, hasMessages, Roster } from './members/roster.ts';
import type { StandardSchema } from './standard-schema.ts';

/** How many events can wait for one reader. */
const EVENT_CAPACITY = 1024;
/** Between two log lines about one member that is not ours. */
const FOREIGN_LOG_INTERVAL_MS = 600_000;
/**
 * Time between attempts to join the addresses in `join` that are not members now. When the only one of them starts again,
 * it knows nobody until then.
 */
const REJOIN_INTERVAL_MS = 10_000;
/** How often to exchange states with a member that has returned, and the time between. */
const RETURN_ATTEMPTS = 5;
const RETURN_INTERVAL_MS = 500;
/** How long messages wait for a handler that is set after the start. */
const HANDLER_LIMIT_MS = 2000;
/** How long leaving waits until requests are answered and messages are sent, and how often it looks. */
const FINISH_LIMIT_MS = 1000;
const FINISH_POLL_MS = 10;
/** The topic by which a member says that it is about to leave. */
const LEAVING_TOPIC = '@ml/leaving';

/** What {@link openCluster} needs. */
export interface OpenClusterOptions
  extends Omit<ClusterOptions, 'meta' | 'onEvent' | 'randomizeName' | 'startAfterFirstAnswer'> {
  /** Data about this member for the others. At most 510 bytes as MessagePack. Default: none. */
  readonly meta?: Readonly<Record<string, unknown>>;
  /** Default `fast`. */
  readonly detector?: Detector;
  /** Gives up the start. */
  readonly signal?: AbortSignal;
}

/**
 * Makes a member as `joinCluster` does, but with any transport and any clock: for simulations and tests.
 * @throws {ClusterOptionsError} and as `startCluster`
 */
export async function openCluster(options: OpenClusterOptions): Promise<Cluster> {
  const cluster = new OpenCluster(options);
  await cluster.start(options);
  return cluster;
}

/** A member of a cluster for programs: gossip, the shared store and messages. */
class OpenCluster implements Cluster {
  readonly #node: Node;
  readonly #transport: MessageTransport;
  readonly #messenger: Messenger;
  #once: Once | undefined;
  readonly #detector: Detector;
  readonly #foreignLog: LimitedLog;
  readonly #events = new EventReaders<ClusterEvent>({
    capacity: EVENT_CAPACITY,
    gap: (count) => ({ type: 'dropped', count }),
  });
  /** Fires when the cluster is closed. */
  readonly #closed = new AbortController();
  #meta: Uint8Array;
  /** Undefined when something has changed since it was made. */
  #cachedRoster: Roster | undefined;
  /** Ids of members that are about to leave. They own no keys any more. */
  readonly #parting = new Set<string>();
  #leaving: Promise<void> | undefined;

  constructor(options: OpenClusterOptions) {
    const { runtime, transport, detector = 'fast', meta = {}, gossip = {} } = options;
    this.#detector = detector;
    this.#foreignLog = new LimitedLog(runtime, { intervalMs: FOREIGN_LOG_INTERVAL_MS });
    this.#meta = encodeMemberData(meta);
    this.#transport = new MessageTransport({
      inner: transport,
      runtime,
      label: gossip.label ?? '',
      self: () => this.#peer,
      onFrame: (from, frame) => {
        // A message can be faster than the gossip about its sender.
        const member = this.#roster.get(from.name) ?? clusterMember(from);
        this.#messenger.receive(member, frame);
      },
      onEnded: (member) => this.#onEnded(member),
      onReturned: (member) => void this.#onReturned(member),
      onDropped: (member, count) => this.#messenger.dropped(member.name, count),
    });
    const { detector: _, ...base } = options;
    this.#node = prepareCluster({
      ...base,
      transport: this.#transport,
      rejoinMissingIntervalMs: options.rejoinMissingIntervalMs ?? REJOIN_INTERVAL_MS,
      gossip: { ...detectors[detector], ...withoutUndefined(gossip) },
      codecs: [mapCodec(), ...(options.codecs ?? [])],
      randomizeName: true,
      startAfterFirstAnswer: true,
      meta: () => this.#meta,
      onEvent: (event) => this.#onEvent(event),
    });
    const waitingBytes = (): number => this.#transport.waitingBytes;
    this.#messenger = new Messenger({
      runtime,
      send: (to, frame) => this.#transport.send(to, frame),
      metrics: messageMetrics(options.metrics ?? noMetrics, waitingBytes, this.#closed.signal),
    });
    this.handle(LEAVING_TOPIC, (_data, { id }) => this.#part(id));
    void this.kv.ended().then(() => {
      this.#closed.abort();
      this.#events.close();
      this.#messenger.close();
    });
  }

  async start(options: { readonly signal?: AbortSignal }): Promise<void> {
    await this.#node.start(options);
    const settle = (): void => this.#messenger.settle();
    sleep(this.kv.runtime, HANDLER_LIMIT_MS, { signal: this.#closed.signal }).then(settle, settle);
  }

  get kv(): MemberlistKv {
    return this.#node.kv;
  }

  get self(): ClusterMember {
    return this.#roster.get(this.kv.name) ?? clusterMember(this.#peer);
  }

  get address(): string {
    return formatAddress(this.#transport.advertised);
  }

  get members(): readonly ClusterMember[] {
    return this.#roster.members;
  }

  events(options: { readonly signal?: AbortSignal } = {}): AsyncIterableIterator<ClusterEvent> {
    return this.#events.read(options.signal);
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
    return to.id === this.kv.name
      ? await this.#messenger.requestOwn(this.self, topic, data, options)
      : await this.#messenger.request(to.id, topic, data, options);
  }

  send(to: ClusterMember, topic: string, data: unknown): boolean {
    if (to.id !== this.kv.name) return this.#messenger.send([to.id], topic, data) === 1;
    this.#messenger.sendOwn(this.self, topic, data);
    return true;
  }

  broadcast(topic: string, data: unknown): void {
    this.#messenger.send(this.#transport.peers, topic, data);
  }

  owner(key: string): ClusterMember {
    return this.#roster.owners.first(key) ?? this.self;
  }

  owners(key: string, count: number): readonly ClusterMember[] {
    return this.#roster.owners.inOrder(key).slice(0, count);
  }

  isMine(key: string): boolean {
    return this.owner(key).id === this.kv.name;
  }

  async ask(key: string, topic: string, data: unknown, options?: RequestOptions): Promise<unknown> {
    return await this.request(this.owner(key), topic, data, options);
  }

  map<T>(name: string, schema?: StandardSchema<T>): ClusterMap<T> {
    const client = this.kv.client(mapCodec<T>());
    return new SharedMap({ name, schema, client, clock: this.kv.runtime.clock });
  }

  once(options: OnceOptions = {}): Once {
    if (this.#once !== undefined) {
      throw new ClusterOptionsError('once: it was called before; use its result for all jobs');
    }
    const { runtime } = this.kv;
    this.#once = startOnce(this, options, { runtime, signal: this.#closed.signal });
    return this.#once;
  }

  setMeta(meta: Readonly<Record<string, unknown>>): void {
    this.#meta = encodeMemberData(meta);
    // Only closing the cluster can end it early.
    this.kv.memberlist?.updateMeta({ timeoutMs: 0 }).catch(() => {});
  }

  async ready(options?: ReadyOptions): Promise<void> {
    await this.#node.ready(options);
  }

  leave(): Promise<void> {
    this.#leaving ??= this.#leave();
    return this.#leaving;
  }

  async close(): Promise<void> {
    await this.#node.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #leave(): Promise<void> {
    const { runtime } = this.kv;
    const endsAt = runtime.clock.now() + FINISH_LIMIT_MS;
    this.#part(this.kv.name);
    // Messages of one member arrive in order: after its answer, no request about a key of ours comes from it.
    const others = this.#transport.peers.map((id) =>
      this.#messenger.request(id, LEAVING_TOPIC, undefined, { timeoutMs: FINISH_LIMIT_MS }),
    );
    await Promise.allSettled(others);
    while (this.#messenger.running > 0 || this.#transport.waitingBytes > 0) {
      if (runtime.clock.now() >= endsAt) break;
      await sleep(runtime, FINISH_POLL_MS);
    }
    await this.#node.leave();
    this.#messenger.close();
  }

  #part(id: string): void {
    this.#parting.add(id);
    this.#cachedRoster = undefined;
  }

  get #roster(): Roster {
    this.#cachedRoster ??= new Roster(this.#node.members(), this.#parting);
    return this.#cachedRoster;
  }

  /** This member, as it introduces itself to others. */
  get #peer(): Peer {
    return { name: this.kv.name, address: this.#transport.advertised, meta: this.#meta };
  }

  #onEvent(event: KvEvent): void {
    this.#cachedRoster = undefined;
    if (!('member' in event) || event.member.name === this.kv.name) return;
    const { member } = event;
    switch (event.type) {
      case 'joined':
        if (hasMessages(member)) this.#transport.connect(member);
        else this.#warnOfForeign(member);
        this.kv.runtime.log.info(
          { member: member.name, address: formatAddress(member.address) },
          'member joined',
        );
        this.#events.publish({ type: 'join', member: clusterMember(member) });
        return;
      case 'updated':
        this.#events.publish({ type: 'update', member: clusterMember(member) });
        return;
      case 'suspected':
      case 'refuted':
        this.#transport.suspect(member.name, event.type === 'suspected');
        return;
      case 'left':
        this.kv.runtime.log.info({ member: member.name }, 'member left');
        this.#gone(member, 'left');
        return;
      case 'died':
        this.#gone(member, event.by === this.kv.name ? 'ended' : 'dead');
        return;
      default:
    }
  }

  /** The process of a member has ended without leaving the cluster. Gossip may have noticed before. */
  #onEnded(member: Peer): void {
    if (this.#roster.get(member.name) === undefined) this.#gone(member, 'ended');
    else if (this.#detector === 'fast') this.kv.memberlist?.declareDead(member.name);
  }

  /**
   * A member was cut off or stood still. It becomes a member again by an exchange of states; when both sides have to refute
   * their deaths first, the next one brings that. Never rejects.
   */
  async #onReturned({ name, address }: Peer): Promise<void> {
    try {
      for (let time = 0; time < RETURN_ATTEMPTS; time += 1) {
        await this.kv.memberlist?.join([formatAddress(address)]);
        await sleep(this.kv.runtime, RETURN_INTERVAL_MS, { signal: this.#closed.signal });
        if (this.#roster.get(name) !== undefined) return;
      }
    } catch (err) {
      this.kv.runtime.log.debug({ member: name, err }, 'a member that had returned is gone again');
    }
  }

  #gone(member: Peer, reason: 'left' | 'ended' | 'dead'): void {
    if (reason === 'dead') this.#transport.giveUp(member.name);
    else this.#transport.forget(member.name);
    this.#messenger.gone(member.name);
    this.#parting.delete(member.name);
    this.#events.publish({ type: 'leave', member: clusterMember(member), reason });
  }

  #warnOfForeign({ name, address }: Member): void {
    if (this.#detector !== 'fast') return;
    this.#foreignLog.error(
      { member: name, address: formatAddress(address) },
      'a member of other software is in this cluster, and will be declared dead although it lives: give joinCluster the option detector: "grafana", or another label if that member does not belong here',
      name,
    );
  }
}
