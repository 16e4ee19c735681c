import { WorkerPool } from '../../node-worker-pool.ts';
import type { SimulateOptions } from '../../world/program/options.ts';
import type { RunPlan } from './checks.ts';
import type { SeedNotes } from './seed-notes.ts';

/** The setup of a search, as plain data for a thread. */
export interface LookaheadSetup {
  readonly options: SimulateOptions;
  readonly plan: Omit<RunPlan, 'own' | 'onProgress'>;
  /** The file of `--check`. */
  readonly check: string | undefined;
}

/** A seed that has passed on a thread. */
export interface PassedSeed extends SeedNotes {
  /** What the user's check has printed. */
  readonly output: readonly (readonly ['stdout' | 'stderr', string | Uint8Array])[];
}

/**
 * Runs the seeds of a search on worker threads, ahead of the calling thread. The caller still goes through all seeds in their
 * order, and skips only those that have passed. So the number of threads changes neither the result nor the order of the output.
 */
export class Lookahead implements AsyncDisposable {
  readonly #seeds: readonly number[];
  readonly #pool: WorkerPool<number, PassedSeed | undefined>;
  /** The seeds that no thread has begun, the next one last. */
  readonly #open: number[];
  readonly #results = new Map<number, Promise<PassedSeed | undefined>>();

  /**
   * @param seeds those after the first, which the caller runs meanwhile. The last one is left to the caller too, for its report.
   * @param workers the number of threads besides the caller's
   */
  constructor(seeds: readonly number[], workerData: LookaheadSetup, workers: number) {
    const script = new URL('./node-lookahead-worker.js', import.meta.url);
    this.#seeds = seeds;
    this.#open = seeds.slice(0, -1).reverse();
    this.#pool = new WorkerPool({ workers, script, workerData, name: (seed) => `seed ${seed}` });
    for (let started = 0; started < workers; started++) void this.#feed();
  }

  /** Yields the seeds that the caller must run, and calls `onPassed` in place of the others. */
  async *remaining(onPassed: (seed: PassedSeed) => void): AsyncGenerator<number> {
    for (const seed of this.#seeds) {
      if (this.#open.at(-1) === seed) this.#open.pop();
      const passed = await this.#results.get(seed);
      this.#results.delete(seed);
      if (passed === undefined) yield seed;
      else onPassed(passed);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool[Symbol.asyncDispose]();
  }

  async #feed(): Promise<void> {
    for (;;) {
      // The next seed is left to the caller, which would otherwise have to wait for it.
      const [seed] = this.#open.splice(-2, 1);
      if (seed === undefined) return;
      const result = this.#pool.run(seed).catch((_theCallerMeetsItToo) => undefined);
      this.#results.set(seed, result);
      if ((await result) === undefined) return;
    }
  }
}
