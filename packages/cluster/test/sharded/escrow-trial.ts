import { errorMessage } from '@ml/runtime';
import type { Store } from 'express-rate-limit';
import { rateLimitStore } from '../../src/adapters/rate-limit.ts';
import type { Process } from '../support/world.ts';
import { ChangingCluster } from './changing-cluster.ts';

/** Each has deploys and scaling. In `turning-on`, the first replicas count without escrow. */
export const ESCROW_LIVES = ['graceful', 'turning-on', 'slow', 'crashes'] as const;
type Life = (typeof ESCROW_LIVES)[number];

const LIMIT = 40;
const CLIENTS = 3;
const CALLERS = 8;
const STEPS = 4;
/** The hits that a crash can lose or count twice: 50 ms until a settlement, and 100 ms until the backup has it. */
const CRASH_MS = 150;

export interface EscrowOutcome {
  readonly problems: readonly string[];
  readonly hits: number;
}

/** Many callers hit a few keys across their limit while the cluster changes. Exactly the limit has to be allowed. */
export async function tryEscrow(life: Life, seed: number): Promise<EscrowOutcome> {
  const trial = new EscrowTrial(life, seed);
  return await trial.cluster.world.runtime.settle(trial.run(), { limitMs: 600_000 });
}

class EscrowTrial {
  readonly cluster: ChangingCluster<Store>;
  readonly #life: Life;
  readonly #problems: string[] = [];
  #usesEscrow: boolean;
  #isRunning: boolean = true;
  #hits = 0;

  constructor(life: Life, seed: number) {
    this.cluster = new ChangingCluster(seed, (process) => this.#open(process), { latencyMs: 0.2 });
    this.cluster.clockRates = [0.995, 1.005];
    this.#life = life;
    this.#usesEscrow = life !== 'turning-on';
  }

  async run(): Promise<EscrowOutcome> {
    const { cluster } = this;
    await cluster.scaleTo(1);
    await cluster.scaleTo(2 + cluster.random.int(4));
    await cluster.wait(2000);
    const clients = Array.from({ length: CLIENTS }, (_, at) => this.#client(at));
    await cluster.wait(1000);
    this.#usesEscrow = true;
    if (this.#life === 'turning-on') await cluster.rollingDeploy();
    for (let step = 0; step < STEPS; step += 1) {
      await cluster.wait(1500);
      await cluster.pick(this.#changes())();
    }
    this.#isRunning = false;
    await Promise.all(clients);
    return { problems: this.#problems, hits: this.#hits };
  }

  #changes(): readonly (() => Promise<unknown>)[] {
    const { cluster } = this;
    const graceful = [
      () => cluster.scaleTo(1 + cluster.random.int(6)),
      () => cluster.pick([cluster.rollingDeploy, cluster.blueGreenDeploy]).call(cluster),
    ];
    if (this.#life === 'crashes') return [...graceful, () => cluster.crash()];
    if (this.#life !== 'slow') return graceful;
    return [cluster.pick(graceful), () => cluster.block(), () => cluster.stallLink()];
  }

  async #open({ cluster }: Process): Promise<Store> {
    const store = rateLimitStore(cluster, { escrow: this.#usesEscrow });
    await store.init?.({ windowMs: 3_600_000, limit: LIMIT } as never);
    return store;
  }

  /** Uses up one key after the other. Some are reset and used again. */
  async #client(number: number): Promise<void> {
    const { cluster } = this;
    try {
      for (let count = 0; this.#isRunning;) {
        const key = `key-${number}-${count}`;
        const isReset = this.#life !== 'crashes' && cluster.random.int(3) === 0;
        await this.#hitUntil(key, isReset ? cluster.random.int(2 * LIMIT) : 1.5 * LIMIT);
        if (isReset) await cluster.use(async (store) => await store.resetKey(key));
        else count += 1;
      }
    } catch (error) {
      this.#problems.push(errorMessage(error));
    }
  }

  async #hitUntil(key: string, total: number): Promise<void> {
    const { cluster } = this;
    const { runtime } = cluster.world;
    const maxThinkMs = cluster.pick([2, 30, 600]);
    const startedAt: number[] = [];
    const slack = (): number =>
      startedAt.filter((at) => cluster.crashedAt.some((crash) => Math.abs(crash - at) <= CRASH_MS))
        .length;
    let allowed = 0;
    const caller = async (): Promise<void> => {
      while (startedAt.length < total) {
        startedAt.push(runtime.now);
        const { totalHits } = await cluster.use(async (store) => await store.increment(key));
        this.#hits += 1;
        if (totalHits <= LIMIT) allowed += 1;
        else if (startedAt.length + slack() <= LIMIT)
          this.#problems.push(`${key} was denied after ${startedAt.length} hits`);
        await cluster.wait(maxThinkMs);
      }
    };
    await Promise.all(Array.from({ length: CALLERS }, caller));
    if (Math.abs(allowed - Math.min(LIMIT, total)) > slack())
      this.#problems.push(`${key}: ${allowed} of ${total} hits allowed by ${runtime.now} ms`);
  }
}
