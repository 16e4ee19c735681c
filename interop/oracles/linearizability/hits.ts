import type { Cluster } from '@ml/cluster';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import type { Random } from '@ml/runtime';
import { pick } from '../../../packages/cluster/test/support/changes.ts';
import type { Fleet, Process } from '../../../packages/cluster/test/support/fleet.ts';
import { Unanswered } from '../../../packages/cluster/test/support/unanswered.ts';
import type { Call } from './history.ts';

const KEYS = Array.from({ length: 12 }, (_, at) => `hits-${at}`);
/** Of all replicas on one key, failed ones included. Porcupine's search is exponential in their number. */
const MAX_OPEN_HITS = 6;
/** A backup has each answered hit after this long. */
const REPLICATED_S = 0.1;

interface Client {
  hit(key: string): Promise<number>;
  read(key: string): Promise<unknown>;
}

/**
 * Increments counters while an owner blocks between applying hits and answering them. No hit is answered just before the block,
 * so the calls must be linearizable although a backup takes over.
 */
export class Hits {
  readonly calls: Call[] = [];
  readonly #fleet: Fleet;
  readonly #random: Random;
  readonly #now: () => number;
  /** A rate limit, or the backups of a sharded map. */
  readonly #store: 'limit' | number;
  readonly #replicas = new Map<Process, Client & { readonly unanswered: Unanswered }>();
  readonly #open: Promise<unknown>[] = [];

  constructor(fleet: Fleet, random: Random, now: () => number) {
    this.#fleet = fleet;
    this.#random = random;
    this.#now = now;
    this.#store = pick(random, ['limit', 'limit', 0, 1, 2]);
  }

  /** Call it before the process creates a store. */
  open(process: Process): void {
    const unanswered = new Unanswered(process);
    this.#replicas.set(process, { unanswered, ...clientOf(process.cluster, this.#store) });
  }

  /** Hits come just before, during and after the block. Then each counter is read. */
  async run(victim: Process, seconds: number): Promise<void> {
    const fleet = this.#fleet;
    const others = fleet.living.filter((each) => each !== victim);
    this.#hit(fleet.living, 20);
    await fleet.runtime.settle(Promise.all(this.#open), { limitMs: 200_000 });
    await fleet.wait(REPLICATED_S);
    this.#replicas.get(victim)?.unanswered.blockAfter(this.#random.int(12));
    this.#hit(others, 30);
    while (!victim.isPaused) await fleet.wait(0.001);
    this.#hit([victim], 6);
    fleet.runtime.timers.after(seconds * 1000, () => victim.resume());
    for (let turn = 0; turn < 4 * (seconds + 3); turn += 1) {
      // biome-ignore lint/suspicious/noUnnecessaryConditions: the timer resumes it
      this.#hit(victim.isPaused ? others : fleet.living, 1);
      await fleet.wait(0.25);
    }
    await fleet.runtime.settle(Promise.all(this.#open), { limitMs: 200_000 });
    await fleet.wait(8);
    for (const key of KEYS) this.#record(victim, 'get', key);
    await fleet.runtime.settle(Promise.all(this.#open), { limitMs: 200_000 });
  }

  #hit(callers: readonly Process[], times: number): void {
    for (let count = 0; count < times; count += 1) {
      const key = pick(this.#random, KEYS);
      const open = this.calls.filter((call) => call.key === key && call.end === undefined);
      if (open.length < MAX_OPEN_HITS) this.#record(pick(this.#random, callers), 'increment', key);
    }
  }

  #record(process: Process, type: 'get' | 'increment', key: string): void {
    const client = this.#replicas.get(process);
    const call: Call = { type, key, value: process.name, start: this.#now() };
    const answer = type === 'get' ? client?.read(key) : client?.hit(key);
    const answered = answer?.then((result) => {
      call.end = this.#now();
      call.result = String(result ?? '');
    });
    this.calls.push(call);
    // A call may fail while its owner is blocked.
    this.#open.push(Promise.allSettled([answered]));
  }
}

function clientOf(cluster: Cluster, store: 'limit' | number): Client {
  if (store !== 'limit') {
    const map = cluster.shardedMap('hits', { backups: store });
    return { hit: async (key) => (await map.increment(key)).value, read: (key) => map.get(key) };
  }
  const limit = rateLimitStore(cluster);
  void limit.init?.({ windowMs: 3_600_000 });
  return {
    hit: async (key) => (await limit.increment(key)).totalHits,
    read: async (key) => (await limit.get?.(key))?.totalHits,
  };
}
