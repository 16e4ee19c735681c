import { errorMessage, MlError } from '@ml/runtime';
import { SimUsageError } from '../../errors.ts';
import { type Duration, integer, milliseconds, oneOf } from '../../world/program/options.ts';
import { firstDifference, release, type Simulation } from '../../world/program/simulation.ts';
import { drawSchedule, extraSteps, VERB_NAMES, type Verb } from './schedule.ts';
import { live } from './steps.ts';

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
  /** Default: all that suit the program, except `overload`. Steps with slow CPUs, faults of fakes and aimed kills are then added. */
  readonly verbs?: readonly Verb[];
  /** Time to recover after the last fault. Default `30s`. */
  readonly settle?: Duration;
  /** Runs the first seed twice, and fails if anything that the replicas send, write or log differs. Default true. */
  readonly repeat?: boolean;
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

/** Runs a property over random fault schedules, and shrinks a failure. */
export class Explorer {
  readonly seeds: readonly number[];
  readonly #property: Property;
  readonly #steps: number;
  readonly #verbs: readonly Verb[] | undefined;
  readonly #settleMs: number;
  readonly #draw: typeof drawSchedule;

  /** @throws {SimUsageError} */
  constructor(
    options: SearchOptions,
    property: Property,
    draw: typeof drawSchedule = drawSchedule,
  ) {
    this.#draw = draw;
    const first = integer('firstSeed', options.firstSeed ?? 1, 0, 1e14);
    const length = integer('seeds', options.seeds ?? 20, 1, 1e6);
    this.seeds = Array.from({ length }, (_, at) => first + at);
    this.#property = property;
    this.#steps = integer('steps', options.steps ?? 6, 1, 100);
    this.#verbs = options.verbs?.map((verb) => oneOf('a verb', verb, VERB_NAMES));
    if (this.#verbs?.length === 0)
      throw new SimUsageError('verbs is empty, so nothing would happen');
    this.#settleMs = milliseconds('settle', options.settle ?? '30s');
  }

  /** A seed's schedule with all its steps. */
  whole(seed: number): Replay {
    const length = this.#steps + (this.#verbs === undefined ? extraSteps(this.#steps) : 0);
    return { seed, kept: Array.from({ length }, (_, at) => at + 1) };
  }

  /**
   * The first seed that fails, with so few steps that none can be left out.
   * @param first the outcome of the first seed
   * @param rest the further seeds, in their order. Those that are known to pass can be left out.
   */
  async searchAfterFirst(
    first: Counterexample | undefined,
    rest: Iterable<number> | AsyncIterable<number> = this.seeds.slice(1),
  ): Promise<Counterexample | undefined> {
    let found = first;
    for await (const seed of found === undefined ? rest : []) {
      found = await this.run(this.whole(seed));
      if (found !== undefined) break;
    }
    return found && (await this.shrink(found));
  }

  /** @throws {SimUsageError} for a mistake in the property itself, which no seed is to blame for */
  async run(replay: Replay): Promise<Counterexample | undefined> {
    return (await this.#attempt(replay, false)).found;
  }

  /** As {@link run}, and describes where a second run first differs. A shrunk failure replays only if none does. */
  async runTwice(replay: Replay): Promise<{
    found: Counterexample | undefined;
    difference?: string | undefined;
    sim?: Simulation | undefined;
  }> {
    const { sim, found } = await this.#attempt(replay, true);
    const second = (await this.#attempt(replay, true)).sim;
    return { found, sim, difference: sim && second && firstDifference(sim, second) };
  }

  async #attempt({ seed, kept }: Replay, traces: boolean) {
    let sim: Simulation | undefined;
    let lived = false;
    const unreached = new Set<number>();
    const trial: Trial = {
      seed,
      live: async (given) => {
        if (sim !== undefined) throw new SimUsageError('live() was called twice in one run');
        sim = given;
        if (traces) sim.journal.tracePayloads();
        const steps = this.#draw(sim, seed, { verbs: this.#verbs, steps: this.#steps });
        const taken = steps.filter(({ number }) => kept.includes(number));
        await live(sim, tracked(taken, unreached), this.#settleMs);
        lived = true;
      },
    };
    const failure = (error: unknown) => ({
      sim,
      found: { seed, kept: kept.filter((number) => !unreached.has(number)), error, sim },
    });
    let result: unknown;
    try {
      result = await this.#property(trial);
    } catch (error) {
      if (MlError.is(error, 'ML_SIM_USAGE')) throw error;
      return failure(error);
    } finally {
      if (sim !== undefined) release(sim);
    }
    if (!lived) throw new SimUsageError('the property checked nothing: it must await live(sim)');
    return result === false
      ? failure(new Error('the property returned false'))
      : { sim, found: undefined };
  }

  /** Leaves out runs of steps, long ones first, as delta debugging does. */
  async shrink(found: Counterexample): Promise<Counterexample> {
    if (found.sim === undefined) return { ...found, kept: [] };
    let best = found;
    for (let size = best.kept.length; size > 0;) {
      const before = best;
      for (let at = 0; at < best.kept.length;) {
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

/** The steps, with the numbers of those that have not begun in `unreached`. A failure cannot depend on them. */
function* tracked<Step extends { readonly number: number }>(
  steps: readonly Step[],
  unreached: Set<number>,
): Generator<Step> {
  for (const { number } of steps) unreached.add(number);
  for (const step of steps) {
    unreached.delete(step.number);
    yield step;
  }
}

/** Keeps a shrink from drifting between a crash and a failed assertion. */
function kindOf(error: unknown): string {
  return errorMessage(error).includes(' crashed: ') ? 'crash' : 'assertion';
}
