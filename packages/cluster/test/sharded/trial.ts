import { errorMessage, type Random, seededRandom, sleep } from '@ml/runtime';
import type { Store } from 'express-rate-limit';
import Keyv from 'keyv';
import { keyvStore } from '../../src/adapters/keyv.ts';
import { rateLimitStore } from '../../src/adapters/rate-limit.ts';
import { type Process, World } from '../support/world.ts';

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

interface Replica {
  readonly process: Process;
  readonly limit: Store;
  readonly cache: Keyv;
  /** Operations under way. */
  busy: number;
}

const CLIENTS = 4;
const KEYS_PER_CLIENT = 6;
const STEPS = 5;
/** An operation has failed in a partition. It may have taken effect. */
const CUT_OFF = 'cut off';

/** Runs clients against a changing cluster, and compares each answer with a plain model. */
export async function tryLife(life: Life, seed: number): Promise<Outcome> {
  const trial = new Trial(life, seed);
  return await trial.world.runtime.settle(trial.run(), { limitMs: 3_600_000 });
}

class Trial {
  readonly world: World;
  readonly #life: Life;
  readonly #random: Random;
  /** Those that the load balancer uses. */
  readonly #serving = new Set<Replica>();
  readonly #hits = new Map<string, number>();
  readonly #values = new Map<string, number | undefined | typeof CUT_OFF>();
  readonly #failures = new Map<string, number>();
  readonly #problems: string[] = [];
  #operations = 0;
  #partitions = 0;
  #isRunning: boolean = true;
  #isPaused: boolean = false;
  #isPartitioned: boolean = false;

  constructor(life: Life, seed: number) {
    this.world = new World(seed);
    this.#life = life;
    this.#random = seededRandom(seed);
  }

  async run(): Promise<Outcome> {
    await this.#scaleTo(1);
    await this.#scaleTo(1 + this.#random.int(4));
    const clients = Array.from({ length: CLIENTS }, (_, at) => this.#client(at));
    for (let step = 0; step < STEPS; step += 1) {
      await this.#wait(300);
      await this.#pick(this.#changes())();
    }
    this.#isRunning = false;
    await Promise.all(clients);
    for (const key of this.#hits.keys()) await this.#use((replica) => this.#hit(replica, key));
    for (const key of this.#values.keys()) await this.#use((replica) => this.#read(replica, key));
    return { problems: this.#problems, operations: this.#operations };
  }

  #changes(): readonly (() => Promise<unknown>)[] {
    const graceful = [
      () => this.#scaleTo(1 + this.#random.int(6)),
      () => this.#rollingDeploy(),
      () => this.#blueGreenDeploy(),
    ];
    const pauses = [() => this.#pause(), () => this.#breakLink()];
    const more = {
      graceful: [],
      pauses,
      faults: [...pauses, () => this.#partition(), () => this.#partition()],
      crashes: [() => this.#crash(), () => Promise.all([this.#start(), this.#crash()])],
    };
    return [...graceful, ...more[this.#life]];
  }

  async #scaleTo(count: number): Promise<void> {
    const surplus = this.#random.shuffle([...this.#serving]).slice(count);
    const missing = Math.max(0, count - this.#serving.size);
    await Promise.all([
      ...surplus.map((replica) => this.#stop(replica)),
      ...Array.from({ length: missing }, () => this.#start()),
    ]);
  }

  /** Each old replica stops while the next new one starts. */
  async #rollingDeploy(): Promise<void> {
    const old = [...this.#serving];
    await this.#start();
    for (const replica of old) {
      await Promise.all([this.#stop(replica), replica === old.at(-1) || this.#start()]);
    }
  }

  async #blueGreenDeploy(): Promise<void> {
    const old = [...this.#serving];
    await Promise.all(old.map(() => this.#start()));
    await Promise.all(old.map((replica) => this.#stop(replica)));
  }

  /** Requests of its own clients would time out, so it has none. */
  async #pause(): Promise<void> {
    if (this.#serving.size < 2) return;
    const replica = this.#pick([...this.#serving]);
    await this.#drain(replica);
    this.#isPaused = true;
    const frozen = replica.process.freeze();
    await this.#wait(8000);
    frozen[Symbol.dispose]();
    this.#serving.add(replica);
    await this.#untilComplete();
    this.#isPaused = false;
  }

  async #breakLink(): Promise<void> {
    if (this.#serving.size < 3) return;
    const hosts = this.#hosts();
    using _cut = this.world.network.partition(hosts.slice(0, 1), hosts.slice(1, 2));
    await this.#wait(5000);
  }

  async #partition(): Promise<void> {
    if (this.#serving.size < 2) return;
    const hosts = this.#hosts();
    const at = 1 + this.#random.int(hosts.length - 1);
    this.#isPartitioned = true;
    this.#partitions += 1;
    const cut = this.world.network.partition(hosts.slice(0, at), hosts.slice(at));
    await this.#wait(8000);
    cut[Symbol.dispose]();
    await this.#untilComplete();
    this.#isPartitioned = false;
  }

  async #crash(): Promise<void> {
    if (this.#serving.size < 2) return;
    const replica = this.#pick([...this.#serving]);
    await this.#drain(replica);
    await this.#wait(20);
    replica.process.kill();
    if (this.#random.int(2) === 0) this.world.network.kill(replica.process.host);
    await sleep(this.world.runtime, 4000);
  }

  /** Waits until all have known each other for as long as a suspicion takes. */
  async #untilComplete(): Promise<void> {
    for (let calmMs = 0; calmMs < 3000; calmMs += 100) {
      await sleep(this.world.runtime, 100);
      const sizes = [...this.#serving].map(({ process }) => process.cluster.members.length);
      if (sizes.some((size) => size !== this.#serving.size)) calmMs = 0;
    }
  }

  async #start(): Promise<void> {
    await this.#wait(20);
    const join = [...this.#serving].map(({ process }) => process.cluster.address);
    const process = await this.world.startOne('web', { join });
    await this.#wait(20);
    const limit = rateLimitStore(process.cluster);
    // Only the window is read.
    await limit.init?.({ windowMs: 3_600_000 } as never);
    const cache = new Keyv({ store: keyvStore(process.cluster), throwOnErrors: true });
    this.#serving.add({ process, limit, cache, busy: 0 });
  }

  async #stop(replica: Replica): Promise<void> {
    await this.#wait(20);
    await this.#drain(replica);
    await replica.process.cluster.leave();
    replica.process.kill();
  }

  async #drain(replica: Replica): Promise<void> {
    this.#serving.delete(replica);
    while (replica.busy > 0) await sleep(this.world.runtime, 1);
  }

  /** Each client has keys of its own and one operation under way, so the model knows the right answer. */
  async #client(number: number): Promise<void> {
    while (this.#isRunning) {
      const key = `key-${number}-${this.#random.int(KEYS_PER_CLIENT)}`;
      const operation = this.#pick([this.#hit, this.#hit, this.#read, this.#read, this.#write]);
      await this.#use((replica) => operation.call(this, replica, key));
      await this.#wait(this.#life === 'graceful' ? 20 : 100);
    }
  }

  async #use(operation: (replica: Replica) => Promise<void>): Promise<void> {
    const replica = this.#pick([...this.#serving]);
    replica.busy += 1;
    this.#operations += 1;
    await operation(replica).catch((error: unknown) => this.#report(errorMessage(error)));
    replica.busy -= 1;
  }

  async #hit({ limit }: Replica, key: string): Promise<void> {
    const totalHits = await this.#unlessCutOff(
      key,
      async () => (await limit.increment(key)).totalHits,
    );
    if (totalHits === CUT_OFF) return;
    const wanted = (this.#hits.get(key) ?? 0) + 1;
    this.#hits.set(key, wanted);
    const mayBeLow = this.#isPaused || this.#isPartitioned || this.#life === 'crashes';
    // A hit whose answer a partition has cut off counts on both sides. Each client has one under way.
    const surplus = this.#partitions + (this.#failures.get(key) ?? 0);
    const isRight = totalHits <= wanted + surplus && (mayBeLow || totalHits >= wanted);
    if (!isRight) this.#report(`${key} has ${totalHits} hits, not ${wanted}`);
  }

  async #write({ cache }: Replica, key: string): Promise<void> {
    const value = this.#random.int(3) === 0 ? undefined : this.#operations;
    this.#values.set(key, value);
    const write = () => (value === undefined ? cache.delete(key) : cache.set(key, value));
    if ((await this.#unlessCutOff(key, write)) === CUT_OFF) this.#values.set(key, CUT_OFF);
  }

  async #read({ cache }: Replica, key: string): Promise<void> {
    const wasPartitioned = this.#isPartitioned;
    const value = await this.#unlessCutOff(key, () => cache.get<number>(key));
    const wanted = this.#values.get(key);
    if (value === wanted || wanted === CUT_OFF || wasPartitioned || this.#isPartitioned) return;
    if (value !== undefined || this.#life === 'graceful')
      this.#report(`${key} is ${value}, not ${wanted}`);
  }

  async #unlessCutOff<T>(key: string, operation: () => Promise<T>): Promise<T | typeof CUT_OFF> {
    try {
      return await operation();
    } catch (error) {
      if (!this.#isPartitioned) throw error;
      this.#failures.set(key, (this.#failures.get(key) ?? 0) + 1);
      return CUT_OFF;
    }
  }

  #report(problem: string): void {
    this.#problems.push(`at ${Math.round(this.world.runtime.now)} ms: ${problem}`);
  }

  #hosts(): string[] {
    return this.#random.shuffle([...this.#serving].map(({ process }) => process.host));
  }

  #wait(maxMs: number): Promise<void> {
    return sleep(this.world.runtime, 1 + this.#random.int(maxMs));
  }

  #pick<T>(items: readonly T[]): T {
    // No list is empty.
    return items[this.#random.int(items.length)] as T;
  }
}
