import type { StoreContext } from './host.ts';
import { ShardedStore } from './sharded-store.ts';

/** About how many bytes a counter takes in addition to its key. */
const COUNTER_BYTES = 150;

/** The hits of a key, and the milliseconds until its window ends: clocks of machines differ. */
export type Count = readonly [hits: number, leftMs: number];

/** Fixed-window counters, each at the owner of its key. After a partition the hits of both sides are added. */
export class Counters {
  readonly #values: ShardedStore<number>;
  /** The same object each time, so that a batch holds it once. */
  #increment: readonly ['increment', number] = ['increment', 0];

  /** @throws {HandlerExistsError} when this member has counters of that name */
  constructor(host: StoreContext, name: string, maxBytes: number) {
    this.#values = new ShardedStore<number>({
      host,
      name,
      maxBytes,
      isBatched: true,
      sizeOf: (_hits, key) => COUNTER_BYTES + key.length,
      isValue: (hits) => Number.isSafeInteger(hits) && Number(hits) >= 0,
      answer: (key, request, now) => this.#answer(key, request, now),
      answerAll: () => this.#values.table.clear(),
      merge: (here, arrived) => {
        here.value += arrived.value;
        // The window began with the earlier first hit.
        here.expiresAt = Math.min(here.expiresAt, arrived.expiresAt);
      },
    });
  }

  get(key: string): Promise<Count | undefined> {
    return this.#values.ask(key, ['get']);
  }

  /** The first hit begins the window. */
  increment(key: string, windowMs: number): Promise<Count> {
    if (this.#increment[1] !== windowMs) this.#increment = ['increment', windowMs];
    return this.#values.ask(key, this.#increment);
  }

  async decrement(key: string): Promise<void> {
    await this.#values.ask(key, ['decrement']);
  }

  async reset(key: string): Promise<void> {
    await this.#values.ask(key, ['reset']);
  }

  async resetAll(): Promise<void> {
    await this.#values.askAll('reset');
  }

  #answer(key: string, [action, windowMs]: readonly unknown[], now: number): Count | undefined {
    const { table } = this.#values;
    if (action === 'reset') table.take(key, now);
    let counter = table.get(key, now);
    if (action === 'increment') {
      if (counter === undefined) {
        counter = { value: 0, expiresAt: now + Number(windowMs) };
        table.set(key, counter);
      }
      counter.value += 1;
    }
    if (action === 'decrement' && counter !== undefined && counter.value > 0) counter.value -= 1;
    return counter && [counter.value, Math.ceil(counter.expiresAt - now)];
  }
}
