import { sleep } from '@ml/runtime';
import { LRUCache } from 'lru-cache';
import type { ClusterMember } from '../members/members.ts';
import { type OwnerHost, OwnerService } from './owner-service.ts';

/** How many keys to look at before other work gets its turn. */
const KEYS_PER_TURN = 500;
/** Members that were declared dead and may come back. */
const MAX_DEAD = 1000;

export interface OwnedValuesOptions<V extends object | string | number> {
  readonly cluster: OwnerHost;
  /** The same in all members. */
  readonly topic: string;
  /** When the values take more, those that were not used for the longest time are dropped. */
  readonly maxBytes: number;
  readonly sizeOf: (value: V, key: string) => number;
  /** Reads or changes the value of a key of this member. Must not throw. */
  readonly answer: (values: LRUCache<string, V>, key: string, request: unknown) => unknown;
}

/**
 * Values that live in the memory of the owner of their key, and nowhere else. When a key gets another owner, its value is
 * gone: an old value never comes back when its holder owns the key again.
 */
export class OwnedValues<V extends object | string | number> {
  /** Those that this member holds. */
  readonly own: LRUCache<string, V>;
  readonly #cluster: OwnerHost;
  readonly #forgetTopic: string;
  readonly #service: OwnerService;

  /** @throws {HandlerExistsError} when this member has such values */
  constructor({ cluster, topic, maxBytes, sizeOf, answer }: OwnedValuesOptions<V>) {
    this.#cluster = cluster;
    this.own = new LRUCache<string, V>({
      maxSize: maxBytes,
      sizeCalculation: sizeOf,
      perf: cluster.kv.runtime.clock,
      ttlResolution: 0,
    });
    this.#service = new OwnerService({
      cluster,
      topic,
      answer: (key, request) => answer(this.own, key, request),
      onStarted: () => void this.#dropForeign(),
    });
    this.#forgetTopic = `${topic}/forget`;
    cluster.handle(this.#forgetTopic, () => this.own.clear());
    void this.#watch();
  }

  /** What `answer` returns at the owner of the key. @throws as {@link OwnerService.ask} */
  async ask<T>(key: string, request: unknown): Promise<T> {
    return await this.#service.ask<T>(key, request);
  }

  /** Whether a member has such values. */
  async isAt(member: ClusterMember): Promise<boolean> {
    return await this.#service.isAt(member);
  }

  /** Drops values whose keys have got other owners, until the cluster is closed. */
  async #watch(): Promise<void> {
    const dead = new LRUCache<string, true>({ max: MAX_DEAD });
    for await (const event of this.#cluster.events()) {
      if (event.type === 'leave' && event.reason === 'dead') dead.set(event.member.id, true);
      if (event.type !== 'join' && event.type !== 'dropped') continue;
      // It was cut off or stood still and has not noticed that others owned its keys meanwhile.
      if (event.type === 'join' && dead.delete(event.member.id)) {
        this.#cluster.send(event.member, this.#forgetTopic, undefined);
      }
      await this.#dropForeign();
    }
  }

  async #dropForeign(): Promise<void> {
    for (const [at, key] of [...this.own.keys()].entries()) {
      if (at % KEYS_PER_TURN === KEYS_PER_TURN - 1) await sleep(this.#cluster.kv.runtime, 0);
      if (!(await this.#service.isMine(key))) this.own.delete(key);
    }
  }
}
