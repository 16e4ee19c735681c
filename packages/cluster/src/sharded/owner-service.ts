import { MlError, sleep } from '@ml/runtime';
import { MemberGoneError, RemoteError } from '../errors.ts';
import type { ClusterMember } from '../members/members.ts';
import type { RequestOptions } from '../messages/messages.ts';
import { Batches } from './batches.ts';
import type { StoreContext } from './host.ts';
import type { ShardPeers } from './shard-peers.ts';

/** Backoff between attempts while keys move, and for how long to try: longer than it takes to detect a lost machine. */
const MIN_RETRY_MS = 2;
const MAX_RETRY_MS = 50;
const RETRY_LIMIT_MS = 12_000;

/** An answer in a list of one. The empty list is a refusal: nothing was done, so ask again. */
export type Reply = readonly [] | readonly [unknown];
export const REFUSED: Reply = [];

export interface OwnerServiceOptions {
  readonly host: StoreContext;
  readonly peers: ShardPeers;
  /** The same in all members. */
  readonly topic: string;
  /** Sends requests in batches. Only for small requests without options, and a synchronous `reply`. */
  readonly isBatched?: boolean;
  /** Does what a member asks for. Called only for keys that this member owns. Must not throw. */
  readonly reply: (
    key: string,
    request: unknown,
    from: ClusterMember,
    now: number,
  ) => Reply | Promise<Reply>;
}

export interface AskOptions extends RequestOptions {
  /** Called before each retry. If it returns a promise, that is the result. */
  readonly instead?: () => Promise<unknown> | undefined;
}

/**
 * Requests about keys, each answered by the owner of its key. When the owner dies, the next one is asked: use it only for work
 * that has no effect beyond the memory of the owner.
 */
export class OwnerService {
  readonly #options: OwnerServiceOptions;
  readonly #batches: Batches | undefined;

  /** @throws {HandlerExistsError} when this member has such a service */
  constructor(options: OwnerServiceOptions) {
    this.#options = options;
    const { host, peers, topic, reply, isBatched } = options;
    const self = host.members.id;
    const serve = (key: string, request: unknown, from: ClusterMember): Reply | Promise<Reply> => {
      const now = peers.now();
      const isMine = peers.view.owners.first(key)?.id === self;
      return peers.admits(from.id) && isMine ? reply(key, request, from, now) : REFUSED;
    };
    host.messages.handle(topic, (data, from) => {
      const [key, request]: readonly unknown[] = Array.isArray(data) ? data : [];
      return typeof key === 'string' ? serve(key, request, from) : peers.onProbe(from);
    });
    this.#batches = isBatched ? new Batches(host, topic, serve) : undefined;
  }

  /**
   * The answer of the key's owner. Its type is trusted: the owner runs the same program.
   * @throws as {@link Retries.wait} and `Cluster.request`
   */
  async ask<T>(key: string, request: unknown, options?: AskOptions): Promise<T> {
    const { host, topic } = this.#options;
    let retries: Retries | undefined;
    for (;;) {
      let failure: unknown;
      try {
        const attempt = this.#attempt(key, request, options);
        const reply = attempt instanceof Promise ? await attempt : attempt;
        // Nothing arrives from other members as null.
        if (Array.isArray(reply) && reply.length > 0) return reply[0] ?? undefined;
      } catch (error) {
        failure = error;
      }
      retries ??= new Retries(host, topic);
      await retries.wait(failure);
      const other = options?.instead?.();
      if (other !== undefined) return (await other) as T;
    }
  }

  #attempt(key: string, request: unknown, options: RequestOptions | undefined): unknown {
    const { host, peers, topic, reply } = this.#options;
    // After leaving, what this member stores would be seen by nobody else.
    if (!host.members.isRunning && host.members.members.some(({ id }) => id !== host.members.id)) {
      return REFUSED;
    }
    const owner = peers.view.owners.first(key);
    if (owner?.id === host.members.id) return reply(key, request, host.members.self, peers.now());
    const member = owner && host.members.get(owner.id);
    if (member === undefined) return REFUSED;
    return this.#batches === undefined || peers.rebalance.passive.has(member.id)
      ? host.messages.request(member, topic, [key, request], options)
      : this.#batches.request(member, key, request);
  }
}

/** Paces the attempts of one operation. */
export class Retries {
  readonly #host: StoreContext;
  readonly #topic: string;
  readonly #giveUpAt: number;
  #waitMs = MIN_RETRY_MS;

  constructor(host: StoreContext, topic: string) {
    this.#host = host;
    this.#topic = topic;
    this.#giveUpAt = host.runtime.clock.now() + RETRY_LIMIT_MS;
  }

  /**
   * Waits for the next attempt. @param failure undefined for a refusal
   * @throws `failure`, unless a member was gone @throws {RemoteError} when the members do not settle in 12 s
   */
  async wait(failure: unknown): Promise<void> {
    const { runtime, members } = this.#host;
    if (failure !== undefined && !MlError.is(failure, 'ML_CLUSTER_MEMBER_GONE')) throw failure;
    if (!members.isRunning) throw failure ?? new MemberGoneError(members.id, this.#topic);
    if (runtime.clock.now() >= this.#giveUpAt) {
      throw new RemoteError(
        `the members have not agreed on the owners for ${JSON.stringify(this.#topic)} in ${RETRY_LIMIT_MS} ms; check that they can all reach each other`,
        { cause: failure },
      );
    }
    await sleep(runtime, this.#waitMs);
    this.#waitMs = Math.min(2 * this.#waitMs, MAX_RETRY_MS);
  }
}
