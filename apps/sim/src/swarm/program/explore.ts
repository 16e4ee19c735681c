import { errorMessage, MlError, seededRandom } from '@ml/runtime';
import { SimUsageError } from '../../errors.ts';
import { type Duration, integer, milliseconds, oneOf } from '../../world/program/options.ts';
import type { Simulation } from '../../world/program/simulation.ts';
import { live, randomLife, VERBS, type Verb, verbsFor } from './life.ts';

/** What a property gets for one run. */
export interface Trial {
  /** Pass it to `simulate()`. */
  readonly seed: number;
  /** Applies this run's random fault schedule, heals everything and lets the cluster settle. Call it once. */
  live(sim: Simulation): Promise<void>;
}

/** Sets up a simulation, calls `live`, and throws if something is wrong. It must depend on nothing but its trial. */
export type Property = (trial: Trial) => unknown;

/** Options of `search`. */
export interface SearchOptions {
  /** How many seeds to try. Default 20. */
  readonly seeds?: number;
  /** Default 1. */
  readonly firstSeed?: number;
  /** Steps in each fault schedule, from 1 to 100. Default 6. */
  readonly steps?: number;
  /** Default: all that suit the program's peer discovery. */
  readonly verbs?: readonly Verb[];
  /** Time to recover after the last fault. Default `30s`. */
  readonly settle?: Duration;
}

/** One run of a search: a seed, and the positions of the steps that are taken, from 1. */
export interface Replay {
  readonly seed: number;
  readonly kept: readonly number[];
}

/** A run in which the property did not hold. */
export interface Counterexample extends Replay {
  readonly error: unknown;
  /** Undefined if it failed before `live`. */
  readonly sim: Simulation | undefined;
}

/** A replay as one word: `17:2,5`. */
export function replayText({ seed, kept }: Replay): string {
  return `${seed}:${kept.join(',')}`;
}

/** @throws {SimUsageError} if the text is not from {@link replayText} */
export function parseReplay(what: string, text: string): Replay {
  const [, seed, kept = ''] = /^(\d{1,15}):((?:\d+,)*\d+)?$/.exec(text) ?? [];
  if (seed !== undefined)
    return { seed: Number(seed), kept: kept.split(',').filter(Boolean).map(Number) };
  throw new SimUsageError(
    `${what} is ${JSON.stringify(text)}; use a seed and steps as a search prints them, such as 17:2,5`,
  );
}

/** Runs a property over random production lives, and shrinks a failure. */
export class Explorer {
  readonly seeds: readonly number[];
  readonly #property: Property;
  readonly #steps: number;
  readonly #verbs: readonly Verb[] | undefined;
  readonly #settleMs: number;

  /** @throws {SimUsageError} */
  constructor(options: SearchOptions, property: Property) {
    const first = integer('firstSeed', options.firstSeed ?? 1, 0, 1e14);
    const length = integer('seeds', options.seeds ?? 20, 1, 1e6);
    this.seeds = Array.from({ length }, (_, at) => first + at);
    this.#property = property;
    this.#steps = integer('steps', options.steps ?? 6, 1, 100);
    this.#verbs = options.verbs?.map((verb) => oneOf('a verb', verb, VERBS));
    if (this.#verbs?.length === 0)
      throw new SimUsageError('verbs is empty, so nothing would happen');
    this.#settleMs = milliseconds('settle', options.settle ?? '30s');
  }

  /** A seed's life with all its steps. */
  whole(seed: number): Replay {
    return { seed, kept: Array.from({ length: this.#steps }, (_, at) => at + 1) };
  }

  /** The first seed that fails, with so few steps that none can be left out. */
  async search(): Promise<Counterexample | undefined> {
    for (const seed of this.seeds) {
      const found = await this.run(this.whole(seed));
      if (found !== undefined) return await this.#shrink(found);
    }
    return undefined;
  }

  /** @throws {SimUsageError} for a mistake in the property itself, which no seed is to blame for */
  async run(replay: Replay): Promise<Counterexample | undefined> {
    const { seed, kept } = replay;
    let sim: Simulation | undefined;
    let lived = false;
    const trial: Trial = {
      seed,
      live: async (given) => {
        if (sim !== undefined) throw new SimUsageError('live() was called twice in one run');
        sim = given;
        const verbs = this.#verbs ?? verbsFor(sim);
        const wanted = { verbs, steps: this.#steps, replicas: Math.max(sim.size, 1) };
        const steps = randomLife(seededRandom(seed).fork('life'), wanted);
        await live(
          sim,
          steps.filter((_, at) => kept.includes(at + 1)),
          this.#settleMs,
        );
        lived = true;
      },
    };
    let result: unknown;
    try {
      result = await this.#property(trial);
    } catch (error) {
      if (MlError.is(error, 'ML_SIM_USAGE')) throw error;
      return { ...replay, error, sim };
    }
    if (!lived) throw new SimUsageError('the property checked nothing: it must await live(sim)');
    if (result !== false) return undefined;
    return { ...replay, error: new Error('the property returned false'), sim };
  }

  /** Leaves out runs of steps, long ones first, as delta debugging does. */
  async #shrink(found: Counterexample): Promise<Counterexample> {
    if (found.sim === undefined) return { ...found, kept: [] };
    let best = found;
    for (let size = best.kept.length; size > 0; ) {
      const before = best;
      for (let at = 0; at < best.kept.length; ) {
        const smaller = await this.run({ seed: best.seed, kept: best.kept.toSpliced(at, size) });
        if (smaller !== undefined && kindOf(smaller.error) === kindOf(found.error)) best = smaller;
        else at += size;
      }
      // Leaving out one step can make an earlier one needless.
      if (size > 1 || best === before) size = Math.floor(size / 2);
    }
    return best;
  }
}

/** Keeps a shrink from drifting between a crash and a failed assertion. */
function kindOf(error: unknown): string {
  return errorMessage(error).includes(' crashed: ') ? 'crash' : 'assertion';
}
