import type { MemberlistKv } from '@ml/kv';
import { MlError, sleep } from '@ml/runtime';
import { RemoteError } from '../errors.ts';
import type { ClusterMember, Members } from '../members/members.ts';
import type { Messages, RequestOptions } from '../messages/messages.ts';

/** What values with an owner need of a cluster. */
export interface OwnerHost extends Members, Messages {
  readonly kv: Pick<MemberlistKv, 'runtime' | 'state'>;
}

/** Time between attempts to reach the owner of a key while members come and go, and for how long to try. */
const RETRY_INTERVAL_MS = 50;
const RETRY_LIMIT_MS = 3000;

export interface OwnerServiceOptions {
  readonly cluster: OwnerHost;
  /** The same in all members. */
  readonly topic: string;
  /** Does what a member asks for. Called only for keys that this member owns. Must not throw. */
  readonly answer: (key: string, request: unknown, from: ClusterMember) => unknown;
  /** Another member has got the service, and with it some keys. */
  readonly onStarted?: () => void;
}

/**
 * Requests about keys, each answered by the owner of its key. Only members with this service own keys. When the owner dies,
 * the next one is asked: use it only for work that has no effect beyond the memory of the owner.
 */
export class OwnerService {
  readonly #options: OwnerServiceOptions;
  /** Whether other members have this service, by id. */
  readonly #known = new Map<string, Promise<boolean>>();

  /** @throws {HandlerExistsError} when this member has such a service */
  constructor(options: OwnerServiceOptions) {
    this.#options = options;
    const { cluster, topic, answer, onStarted } = options;
    cluster.handle(topic, async (data, from) => {
      // Only members with this service use the topic.
      this.#known.set(from.id, Promise.resolve(true));
      if (data === undefined) onStarted?.();
      const [key, request]: readonly unknown[] = Array.isArray(data) ? data : [];
      // Members that learn of a newcomer at different times have different owners for a moment. The empty answer says so.
      if (typeof key !== 'string' || !(await this.isMine(key))) return [];
      return [await answer(key, request, from)];
    });
    // The others may have found out that this member did not have the service yet.
    cluster.broadcast(topic, undefined);
    void this.#watch();
  }

  /** Whether this member owns the key. */
  async isMine(key: string): Promise<boolean> {
    return (await this.#owner(key)).id === this.#options.cluster.self.id;
  }

  /** Whether a member has this service. Asks it the first time. */
  async isAt(member: ClusterMember): Promise<boolean> {
    if (member.id === this.#options.cluster.self.id) return true;
    const known = this.#known.get(member.id) ?? this.#find(member);
    this.#known.set(member.id, known);
    return await known;
  }

  /**
   * What `answer` returns at the owner of the key. Its type is trusted: the owner runs the same program.
   * @throws {RemoteError} when members do not agree about the owner for 3 s
   * @throws as `Cluster.ask`
   */
  async ask<T>(key: string, request: unknown, options?: RequestOptions): Promise<T> {
    const { cluster, topic } = this.#options;
    const { runtime } = cluster.kv;
    const giveUpAt = runtime.clock.now() + RETRY_LIMIT_MS;
    for (;;) {
      let failure: unknown;
      try {
        const owner = await this.#owner(key);
        const answer = await cluster.request(owner, topic, [key, request], options);
        // Nothing arrives from other members as null.
        if (Array.isArray(answer) && answer.length > 0) return answer[0] ?? undefined;
        // One of them may have missed that a member has got the service.
        this.#known.clear();
        failure = new RemoteError(`members do not agree about the owner of ${JSON.stringify(key)}`);
      } catch (error) {
        if (!isPassing(error)) throw error;
        failure = error;
      }
      const isOver = runtime.clock.now() >= giveUpAt || cluster.kv.state.type !== 'running';
      if (isOver) throw failure;
      await sleep(runtime, RETRY_INTERVAL_MS);
    }
  }

  async #owner(key: string): Promise<ClusterMember> {
    const { cluster } = this.#options;
    // Nearly always enough, and with a hundred members 30 times as fast as putting all in order.
    const first = cluster.owner(key);
    if (await this.isAt(first)) return first;
    for (const member of cluster.owners(key, Number.POSITIVE_INFINITY)) {
      if (await this.isAt(member)) return member;
    }
    return cluster.self;
  }

  async #find(member: ClusterMember): Promise<boolean> {
    const { cluster, topic } = this.#options;
    try {
      await cluster.request(member, topic, []);
      return true;
    } catch (error) {
      if (MlError.is(error, 'ML_CLUSTER_REMOTE')) return false;
      // It is gone or stands still. The next request finds out more.
      this.#known.delete(member.id);
      return true;
    }
  }

  /** Forgets members that are gone. One that comes back can have the service since. */
  async #watch(): Promise<void> {
    for await (const event of this.#options.cluster.events()) {
      if (event.type === 'leave') this.#known.delete(event.member.id);
      if (event.type === 'dropped') this.#known.clear();
    }
  }
}

/** The owner is gone, or it stood still when it was asked for the service, and does not have it. */
function isPassing(error: unknown): boolean {
  return MlError.is(error, 'ML_CLUSTER_MEMBER_GONE') || MlError.is(error, 'ML_CLUSTER_REMOTE');
}
