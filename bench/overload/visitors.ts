import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Answer, LIMIT, type Shop } from './shop.ts';

/** Visitors who log in and out, redeem codes and guess passwords, each step at another replica, and check every answer. */
export class Visitors {
  wrong = 0;
  errors = 0;
  readonly #shop: Shop;
  readonly #latenciesMs: number[] = [];
  #first = 0;

  constructor(shop: Shop) {
    this.#shop = shop;
  }

  /** Starts a visit of each kind at that interval, and resolves when all have ended. */
  async run(forMs: number, intervalMs: number): Promise<this> {
    const visits: Promise<void>[] = [];
    for (const end = performance.now() + forMs; performance.now() < end; await sleep(intervalMs)) {
      const [id, at] = [randomUUID(), this.#first++];
      const started = [this.#logIn(id, at), this.#redeem(id, at), this.#guess(id, at)];
      visits.push(...started.map((visit) => this.#judge(visit)));
    }
    await Promise.all(visits);
    return this;
  }

  latencyMs(quantile: number): number {
    const sorted = this.#latenciesMs.toSorted((a, b) => a - b);
    return sorted[Math.floor(quantile * sorted.length)] ?? Number.NaN;
  }

  async #judge(isRight: Promise<boolean>): Promise<void> {
    try {
      if (!(await isRight)) this.wrong += 1;
    } catch (_counted) {
      this.errors += 1;
    }
  }

  async #logIn(id: string, at: number): Promise<boolean> {
    const { cookie } = await this.#get(at, `/login/${id}`);
    const before = await this.#get(at + 1, '/user', cookie);
    await this.#get(at + 2, '/logout', cookie);
    const after = await this.#get(at + 3, '/user', cookie);
    return before.body === id && after.body === '';
  }

  async #redeem(id: string, at: number): Promise<boolean> {
    await this.#get(at, `/issue/${id}`);
    return (await this.#count(this.#shop.replicas, at, `/redeem/${id}`, 'valid')) === 1;
  }

  async #guess(id: string, at: number): Promise<boolean> {
    const wave = (): Promise<number> => this.#count(LIMIT - 1, at, `/guess/${id}`, 'allowed');
    return (await wave()) + (await wave()) === LIMIT;
  }

  /** Sends so many requests at once, and counts the answers with that body. */
  async #count(length: number, first: number, path: string, wanted: string): Promise<number> {
    const answers = await Promise.all(
      Array.from({ length }, (_, at) => this.#get(first + at, path)),
    );
    return answers.filter(({ body }) => body === wanted).length;
  }

  async #get(replica: number, path: string, cookie?: string): Promise<Answer> {
    const from = performance.now();
    const answer = await this.#shop.get(replica, path, cookie);
    this.#latenciesMs.push(performance.now() - from);
    return answer;
  }
}
