import { errorMessage, MlError } from '@ml/runtime';
import { RemoteError } from '../errors.ts';
import type { ClusterMember } from '../members/members.ts';
import type { FeatureContext } from '../peers/context.ts';
import { REFUSED, type Reply } from './protocol.ts';
import { untilServed } from './retries.ts';
import type { ShardPeers } from './shard-peers.ts';

/** How long one piece of work can take. */
const WORK_LIMIT_MS = 60_000;

/** How a piece of work has ended. `gone`: its member is gone. */
type Outcome =
  | { readonly type: 'done' | 'gone' }
  | { readonly type: 'failed'; readonly reason: string };

/** Work that several members want done at the same time, and that one of them does for all. */
export class SharedWork {
  readonly #context: FeatureContext;
  readonly #peers: ShardPeers;
  readonly #topic: string;
  readonly #runTopic: string;
  /** Work that is being done somewhere, by its key. Kept by the owner of the key. */
  readonly #underWay = new Map<string, Promise<Outcome>>();
  /** Work that this member wants done, by number. */
  readonly #wanted = new Map<number, () => Promise<void>>();
  #lastNumber = 0;

  /** @throws {HandlerExistsError} when this member has such work */
  constructor(context: FeatureContext, peers: ShardPeers, topic: string) {
    const { messages, members } = context;
    this.#context = context;
    this.#peers = peers;
    this.#topic = topic;
    this.#runTopic = `${topic}/run`;
    messages.handle(this.#runTopic, (number) => this.#wanted.get(Number(number))?.());
    messages.handle(topic, (data, from) => {
      const [key, number]: readonly unknown[] = Array.isArray(data) ? data : [];
      const isMine = typeof key === 'string' && peers.view.owners.first(key)?.id === members.id;
      return isMine ? this.#join(key, number, from) : REFUSED;
    });
  }

  /**
   * Runs `work`, or waits for the member that is doing the same. If that one dies, another one starts again.
   * @throws what `work` throws; when it ran in another member, as a {@link RemoteError} @throws as {@link untilServed}
   */
  async run(key: string, work: () => Promise<void>): Promise<void> {
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    let running: Promise<void> | undefined;
    this.#wanted.set(number, () => {
      running ??= work();
      return running;
    });
    try {
      for (;;) {
        const outcome = await untilServed<Outcome>(this.#context, this.#topic, () =>
          this.#ask(key, number),
        );
        if (running !== undefined) return await running;
        if (outcome.type === 'done') return;
        if (outcome.type === 'failed') throw new RemoteError(outcome.reason);
      }
    } catch (error) {
      // This member may have left, or the owner of the key cannot be reached: its own work continues nevertheless.
      if (running === undefined) throw error;
      return await running;
    } finally {
      this.#wanted.delete(number);
    }
  }

  #ask(key: string, number: number): unknown {
    const { members, messages } = this.#context;
    const owner = members.get(this.#peers.view.owners.first(key)?.id ?? '');
    return (
      owner && messages.request(owner, this.#topic, [key, number], { timeoutMs: WORK_LIMIT_MS })
    );
  }

  /** Lets a member do the work, unless another one is at it, and waits until it is done. */
  async #join(key: string, number: unknown, from: ClusterMember): Promise<Reply> {
    let outcome = this.#underWay.get(key);
    if (outcome === undefined) {
      outcome = this.#runAt(from, number).finally(() => this.#underWay.delete(key));
      this.#underWay.set(key, outcome);
    }
    return [await outcome];
  }

  /** Never rejects. */
  async #runAt(member: ClusterMember, number: unknown): Promise<Outcome> {
    try {
      await this.#context.messages.request(member, this.#runTopic, number, {
        timeoutMs: WORK_LIMIT_MS,
      });
      return { type: 'done' };
    } catch (error) {
      if (MlError.is(error, 'ML_CLUSTER_MEMBER_GONE')) return { type: 'gone' };
      return { type: 'failed', reason: errorMessage(error) };
    }
  }
}
