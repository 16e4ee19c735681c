import { errorMessage } from '@ml/runtime';
import type { Store } from 'express-rate-limit';
import Keyv from 'keyv';
import { keyvStore } from '../../src/adapters/keyv.ts';
import { rateLimitStore } from '../../src/adapters/rate-limit.ts';
import type { Process } from '../support/world.ts';
import { ChangingCluster } from './changing-cluster.ts';

/**
 * What happens to the cluster, and what must hold:
 *
 * - `graceful`: deploys and scaling. Each hit gets the next number, and each read the last write.
 * - `pauses`: also pauses and broken links. The same, except that a read may miss, and counts are low during a pause.
 * - `faults`: also partitions. An isolated member may fail requests. Afterwards no hit is missing, and no read gives anything but the last write.
 * - `crashes`: deploys and crashes. No count is too high, and no read gives anything but the last write.
 */
export type Life = 'graceful' | 'pauses' | 'faults' | 'crashes';

export interface Outcome {
  readonly problems: readonly string[];
  readonly operations: number;
}

interface Stores {
  readonly limit: Store;
  readonly cache: Keyv;
}

const CLIENTS = 4;
const KEYS_PER_CLIENT = 6;
const STEPS = 5;
/** An operation has failed in a partition. It may have taken effect. */
const CUT_OFF = 'cut off';

/** Runs clients against a changing cluster, and compares each answer with a plain model. */
export async function tryLife(life: Life, seed: number): Promise<Outcome> {
  const trial = new Trial(life, seed);
  return await trial.cluster.world.runtime.settle(trial.run(), { limitMs: 3_600_000 });
}

async function openStores({ cluster }: Process): Promise<Stores> {
  const limit = rateLimitStore(cluster);
  // Only the window is read.
  await limit.init?.({ windowMs: 3_600_000 } as never);
  return { limit, cache: new Keyv({ store: keyvStore(cluster), throwOnErrors: true }) };
}

class Trial {
  readonly cluster: ChangingCluster<Stores>;
  readonly #life: Life;
  readonly #hits = new Map<string, number>();
  readonly #values = new Map<string, number | undefined | typeof CUT_OFF>();
  readonly #failures = new Map<string, number>();
  readonly #problems: string[] = [];
  #operations = 0;
  #isRunning: boolean = true;

  constructor(life: Life, seed: number) {
    this.cluster = new ChangingCluster(seed, openStores);
    this.#life = life;
  }

  async run(): Promise<Outcome> {
    await this.cluster.scaleTo(1);
    await this.cluster.scaleTo(1 + this.cluster.random.int(4));
    const clients = Array.from({ length: CLIENTS }, (_, at) => this.#client(at));
    for (let step = 0; step < STEPS; step += 1) {
      await this.cluster.wait(300);
      await this.cluster.pick(this.#changes())();
    }
    this.#isRunning = false;
    await Promise.all(clients);
    for (const key of this.#hits.keys()) await this.#use((stores) => this.#hit(stores, key));
    for (const key of this.#values.keys()) await this.#use((stores) => this.#read(stores, key));
    return { problems: this.#problems, operations: this.#operations };
  }

  #changes(): readonly (() => Promise<unknown>)[] {
    const graceful = [
      () => this.cluster.scaleTo(1 + this.cluster.random.int(6)),
      () => this.cluster.rollingDeploy(),
      () => this.cluster.blueGreenDeploy(),
    ];
    const pauses = [() => this.cluster.pause(), () => this.cluster.breakLink()];
    const more = {
      graceful: [],
      pauses,
      faults: [...pauses, () => this.cluster.partition(), () => this.cluster.partition()],
      crashes: [
        () => this.cluster.crash(),
        () => Promise.all([this.cluster.start(), this.cluster.crash()]),
      ],
    };
    return [...graceful, ...more[this.#life]];
  }

  /** Each client has keys of its own and one operation under way, so the model knows the right answer. */
  async #client(number: number): Promise<void> {
    while (this.#isRunning) {
      const key = `key-${number}-${this.cluster.random.int(KEYS_PER_CLIENT)}`;
      const operation = this.cluster.pick([
        this.#hit,
        this.#hit,
        this.#read,
        this.#read,
        this.#write,
      ]);
      await this.#use((stores) => operation.call(this, stores, key));
      await this.cluster.wait(this.#life === 'graceful' ? 20 : 100);
    }
  }

  async #use(operation: (stores: Stores) => Promise<void>): Promise<void> {
    this.#operations += 1;
    await this.cluster.use(operation).catch((error: unknown) => this.#report(errorMessage(error)));
  }

  async #hit({ limit }: Stores, key: string): Promise<void> {
    const totalHits = await this.#unlessCutOff(
      key,
      async () => (await limit.increment(key)).totalHits,
    );
    if (totalHits === CUT_OFF) return;
    const wanted = (this.#hits.get(key) ?? 0) + 1;
    this.#hits.set(key, wanted);
    const mayBeLow =
      this.cluster.isPaused || this.cluster.isPartitioned || this.#life === 'crashes';
    // A hit whose answer a partition has cut off counts on both sides. Each client has one under way.
    const surplus = this.cluster.partitions + (this.#failures.get(key) ?? 0);
    const isRight = totalHits <= wanted + surplus && (mayBeLow || totalHits >= wanted);
    if (!isRight) this.#report(`${key} has ${totalHits} hits, not ${wanted}`);
  }

  async #write({ cache }: Stores, key: string): Promise<void> {
    const value = this.cluster.random.int(3) === 0 ? undefined : this.#operations;
    this.#values.set(key, value);
    const write = () => (value === undefined ? cache.delete(key) : cache.set(key, value));
    if ((await this.#unlessCutOff(key, write)) === CUT_OFF) this.#values.set(key, CUT_OFF);
  }

  async #read({ cache }: Stores, key: string): Promise<void> {
    const wasPartitioned = this.cluster.isPartitioned;
    const value = await this.#unlessCutOff(key, () => cache.get<number>(key));
    const wanted = this.#values.get(key);
    if (value === wanted || wanted === CUT_OFF || wasPartitioned || this.cluster.isPartitioned)
      return;
    if (value !== undefined || this.#life === 'graceful')
      this.#report(`${key} is ${value}, not ${wanted}`);
  }

  async #unlessCutOff<T>(key: string, operation: () => Promise<T>): Promise<T | typeof CUT_OFF> {
    try {
      return await operation();
    } catch (error) {
      if (!this.cluster.isPartitioned) throw error;
      this.#failures.set(key, (this.#failures.get(key) ?? 0) + 1);
      return CUT_OFF;
    }
  }

  #report(problem: string): void {
    this.#problems.push(`at ${Math.round(this.cluster.world.runtime.now)} ms: ${problem}`);
  }
}
