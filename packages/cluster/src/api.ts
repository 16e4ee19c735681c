import type { MemberlistKv } from '@ml/kv';
import type { ReadyOptions } from '@ml/runtime';
import type { StandardSchema } from './encoding/standard-schema.ts';
import type { ClusterStatus } from './health/status.ts';
import type { JobContext, Once, OnceOptions } from './jobs/types.ts';
import type { Locks, LocksOptions } from './locks/types.ts';
import type { ClusterMap } from './maps/cluster-map.ts';
import type { LeaveOptions } from './members/leave-options.ts';
import type { ClusterEvent, ClusterMember } from './members/members.ts';
import type { MessageHandler, RequestOptions, Subscription } from './messages/messages.ts';
import type { Topic, TopicSchema } from './messages/topic.ts';
import type { ShardedMap, ShardedMapOptions } from './sharded/types.ts';
import type { ShutdownOptions } from './shutdown/shutdown.ts';

/**
 * This process as a member of a cluster.
 *
 * A message can hold JSON values, bytes (which arrive as a `Buffer`) and dates, up to 16 MiB. `toJSON` is applied; a `Map`,
 * a `Set` or an `Error` is refused. The receiver gets a copy, even if it is this member.
 *
 * At the end of an `await using` block, the member leaves within 2 seconds, and closes. A service should call
 * {@link Cluster.shutdown}, which gives its jobs and its data more time.
 */
export interface Cluster extends AsyncDisposable {
  /** This member, as the others see it. */
  readonly self: ClusterMember;
  /** The address at which others join this member, such as `10.0.0.1:7946`. */
  readonly address: string;
  /**
   * The live members, this one included, sorted by id. A member that leaves or crashes is removed within half a second.
   * One that stops answering is removed after about 3 seconds in a small cluster, or about 30 with the detector
   * `grafana`.
   */
  readonly members: readonly ClusterMember[];
  /**
   * The key-value store that all members share. It is in memory only, and lives as long as one member does. Pass it to
   * `joinRing`.
   */
  readonly kv: MemberlistKv;
  /**
   * Membership changes and losses from now on. Up to 1024 events are buffered for a slow reader. Ends when the
   * cluster is closed.
   */
  events(options?: {
    readonly signal?: AbortSignal | undefined;
  }): AsyncIterableIterator<ClusterEvent>;

  /**
   * Registers the handler for a topic's messages and requests, until the result is disposed. Call it right after
   * `joinCluster()`, because others can already send to this member. Their messages are buffered for its first 2 seconds.
   * @throws {HandlerExistsError} when the topic has a handler
   */
  handle(topic: string, handler: MessageHandler): Disposable;
  /**
   * Sends a request and waits for its answer.
   * @throws {TimeoutError} when no answer came in time. The other member may still have done the work.
   * @throws {MemberGoneError} when the member is unknown, or leaves or dies before it has answered
   * @throws {RemoteError} when the member has no handler, or its handler failed
   * @throws {QueueFullError} @throws {MessageDataError}
   */
  request(
    to: ClusterMember,
    topic: string,
    data: unknown,
    options?: RequestOptions,
  ): Promise<unknown>;
  /**
   * Sends a message and never waits. Messages to one member arrive in order, each at most once, also across reconnects and
   * pauses. A message to this member goes to its own handler. False if it was dropped: the member's queue is full, or
   * it has left, crashed or been unreachable for a minute. A live receiver then gets a `dropped` event.
   * @throws {MessageDataError}
   */
  send(to: ClusterMember, topic: string, data: unknown): boolean;
  /** Sends a message to all other members, as {@link send} does. @throws {MessageDataError} */
  broadcast(topic: string, data: unknown): void;
  /**
   * Resolves when every live member has received all that was sent to it so far. Await it between the parts of a burst
   * that could exceed `memory.maxQueueBytes`. @throws {TimeoutError} after `timeoutMs`. If that is not set: after 30 s, or
   * later while a member is busy
   */
  flush(options?: RequestOptions): Promise<void>;
  /**
   * Adds a listener to a channel, and resolves when the other members know of it. A channel can have any number of
   * listeners in any members. Its name has at most 1024 characters, and is unrelated to the topics of {@link handle}.
   * @throws {ClusterOptionsError}
   */
  subscribe(channel: string, listener: MessageHandler): Promise<Subscription>;
  /**
   * Sends a message to all listeners of a channel, those of this member included. It travels only to members that
   * subscribe. Order and loss are those of {@link send}. @throws {MessageDataError} @throws {ClusterOptionsError}
   */
  publish(channel: string, data: unknown): void;
  /** The live members that have a listener on a channel, this one included. */
  subscribers(channel: string): readonly ClusterMember[];
  /**
   * A topic whose data is validated and typed by a schema of zod, valibot or another Standard Schema library. `answer` does
   * the same for the answers of requests.
   */
  topic<Input, Output = Input, AnswerInput = unknown, Answer = AnswerInput>(
    name: string,
    schema: TopicSchema<Input, Output>,
    answer?: TopicSchema<AnswerInput, Answer>,
  ): Topic<Input, Output, AnswerInput, Answer>;

  /**
   * The member that a key belongs to. All members agree on it once membership has converged. When a member joins or
   * leaves, only its own keys move. In a partition, both sides have an owner: good for caches and for routing. For
   * mutual exclusion use {@link locks}. Await {@link ready} first: until then, this member may know no other.
   */
  owner(key: string): ClusterMember;
  /** The owner, then the members that would take over the key, up to `count` in all. */
  owners(key: string, count: number): readonly ClusterMember[];
  /** Whether this member owns the key. */
  isMine(key: string): boolean;
  /**
   * Sends a request to the owner of a key. If that is this member, calls its own handler. All members need the handler,
   * because each owns some keys. @throws as {@link request}
   */
  ask(key: string, topic: string, data: unknown, options?: RequestOptions): Promise<unknown>;

  /**
   * A map of which every member has a copy. The last write of a key wins, and both sides of a partition accept writes. It
   * lives as long as one member does.
   */
  map(name: string): ClusterMap<unknown>;
  /** The same, with a type that nothing checks at run time. */
  map<T>(name: string): ClusterMap<T>;
  /** The same, but a Standard Schema (zod, valibot, …) validates each value before it is written. */
  map<T>(name: string, schema: StandardSchema<T>): ClusterMap<T>;

  /**
   * A map with atomic operations, whose keys are spread over the processes that call it with this name. Call it right after
   * `joinCluster()`. @throws {ClusterOptionsError}
   */
  shardedMap<T = unknown>(name: string, options?: ShardedMapOptions<T>): ShardedMap<T>;

  /**
   * Starts each scheduled run of a job in one process. An interrupted run starts again in another, unless `atMostOnce` is
   * set. Call it once, with the same options in all processes.
   * @throws {ClusterOptionsError}
   */
  once(options?: OnceOptions<[JobContext]>): Once;
  /** The same, for a `rerun` that takes no context. */
  once(options?: OnceOptions): Once;

  /**
   * Locks and leader election among the processes that call it. Call it right after `joinCluster()`, since they first have
   * to form a quorum. Later calls return the same object.
   * @throws {ClusterOptionsError} when an option is wrong, or differs from the first call's
   */
  locks(options?: LocksOptions): Locks;

  /**
   * Replaces this member's `meta` and gossips the change.
   * @throws {ClusterOptionsError} when it is too long
   */
  setMeta(meta: Readonly<Record<string, unknown>>): void;
  /**
   * Resolves when this member has joined its cluster or counts as the first, and has its copy of the maps. Reads of maps,
   * sharded maps, {@link ask} and routed requests wait for the join themselves, for up to `kv.joinWaitMs`.
   * @throws {NotReadyInTimeError} after `timeoutMs`, by default a minute; the message says what is missing
   * @throws {KvClosedError} if it leaves or closes first
   */
  ready(options?: ReadyOptions): Promise<void>;
  /** Whether this member is ready for traffic and the cluster is healthy, and if not, why. Cheap enough for every probe. */
  status(): ClusterStatus;
  /**
   * Stops gracefully, within 25 seconds by default: reports not ready, makes leaders step down, waits for running jobs,
   * drains `server` and calls `drain`, then calls {@link leave} and {@link close}. Call it on SIGTERM and SIGINT. A second call waits for the first.
   * @throws {ClusterOptionsError} when an option is wrong; nothing else makes it reject
   */
  shutdown(options?: ShutdownOptions): Promise<void>;
  /**
   * Hands this member's keys, counters and cached values to the others. Waits for its running handlers and queued messages,
   * and until a member that stays has all map items. The last member waits up to 15 seconds for replacements that DNS lists.
   * Then tells the others that it leaves. The port stays open until
   * {@link close}. A second call waits for the first.
   * @throws {ClusterOptionsError} when an option is wrong; nothing else makes it reject
   */
  leave(options?: LeaveOptions): Promise<void>;
  /** Stops immediately. Without {@link leave} this looks like a crash to the others. */
  close(): Promise<void>;
}
