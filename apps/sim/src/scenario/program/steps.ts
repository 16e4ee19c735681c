import { type Random, withoutUndefined } from '@ml/runtime';
import { SimUsageError } from '../../errors.ts';
import { drawCount, drawProblem, type Place, parseSelector } from '../../faults/select.ts';
import { type Draw, sidesOf } from '../../faults/sides.ts';
import type { Selector, TimelineEntry } from '../../faults/timeline.ts';
import type { Replica } from '../../world/program/replica.ts';
import type { LastingFault, Simulation } from '../../world/program/simulation.ts';

/** An entry of the timeline that has begun. */
export interface Step {
  /** Its work that takes virtual time. */
  readonly work?: Promise<unknown>;
  /** Ends it, when its `for` is over. */
  readonly undo?: () => unknown;
  /** Whether it is in force until it is undone. */
  readonly lasts?: boolean;
}

/** Translates the entries of a timeline into the verbs of a {@link Simulation}. */
export class Steps {
  readonly #sim: Simulation;
  readonly #random: Random;
  readonly #pathOf: (file: string) => string;

  constructor(sim: Simulation, random: Random, pathOf: (file: string) => string) {
    this.#sim = sim;
    this.#random = random;
    this.#pathOf = pathOf;
  }

  /** @throws {SimUsageError} if the entry affects no replica */
  begin(entry: TimelineEntry): Step {
    return this.#onProcesses(entry) ?? this.#onNetwork(entry) ?? this.#onFleet(entry);
  }

  #onProcesses(entry: TimelineEntry): Step | undefined {
    const sim = this.#sim;
    const { kill, stop, start, restart, pause, clock_skew: skew, crash_loop: loop } = entry;
    const each = (texts: Selector, verb: (replica: Replica) => unknown, pool = sim.replicas) => {
      const replicas = this.#select(texts, pool);
      return { replicas, work: Promise.all(replicas.map(verb)) };
    };
    const startAgain = (replicas: readonly Replica[]): Promise<unknown> =>
      Promise.all(
        this.#down()
          .filter((each) => replicas.includes(each))
          .map((each) => sim.start(each)),
      );
    const victims = kill ?? restart?.nodes;
    if (victims !== undefined) {
      const { replicas } = each(victims, (replica) => sim.kill(replica));
      return { undo: () => startAgain(replicas) };
    }
    if (stop !== undefined) {
      const { replicas, work } = each(stop, (replica) => sim.stop(replica));
      return { work, undo: () => work.then(() => startAgain(replicas)) };
    }
    if (start !== undefined) return each(start, (replica) => sim.start(replica), this.#down());
    if (pause !== undefined)
      return each(pause, (replica) => sim.blockEventLoop(replica, entry.for ?? 0));
    if (skew !== undefined) {
      const { replicas } = each(
        skew.nodes,
        (replica) => sim.stepClock(replica, skew.by),
        sim.machines,
      );
      return {
        undo: () =>
          sim.machines
            .filter((each) => replicas.includes(each))
            .map((each) => sim.stepClock(each, -skew.by)),
      };
    }
    return (
      loop &&
      each(loop.nodes, (replica) =>
        sim.crashLoop(replica, given({ times: loop.crashes, upFor: loop.up_for })),
      )
    );
  }

  #onNetwork({
    partition,
    block,
    break_link: link,
    break_dns: dns,
    mode = 'drop',
  }: TimelineEntry): Step | undefined {
    const sim = this.#sim;
    if (dns !== undefined) return lasting([sim.breakDns(dns)]);
    const ends = block ?? link;
    const groups = partition ?? (ends && [ends.from, ends.to]);
    if (groups === undefined) return undefined;
    const sides = this.#sides(groups);
    const rest = groups.findIndex((texts) => texts.includes('rest'));
    const options = { mode: block === undefined ? mode : 'one-way' } as const;
    // A partition from the rest also covers the replicas that start later.
    if (rest >= 0 && (block === undefined || rest === 1)) {
      return lasting(
        sides.filter((_, side) => side !== rest).map((side) => sim.partition(side, options)),
      );
    }
    return lasting(
      sides.flatMap((side, index) =>
        sides.slice(index + 1).map((other) => sim.breakLink(side, other, options)),
      ),
    );
  }

  #onFleet({ deploy, blue_green: blueGreen, scale, replace_machine: lost }: TimelineEntry): Step {
    const sim = this.#sim;
    const file = (deploy ?? blueGreen)?.program;
    const program = file && this.#pathOf(file);
    if (deploy !== undefined) {
      const { in_place: inPlace, ...options } = deploy;
      return { work: sim.deploy(given({ ...options, inPlace, program })) };
    }
    if (blueGreen !== undefined) return { work: sim.blueGreen(given({ ...blueGreen, program })) };
    if (scale !== undefined)
      return { work: sim.scale(sim.machines.length + scale.add - scale.remove) };
    if (lost === undefined) return {};
    const replicas = this.#select(lost.nodes, sim.machines);
    return {
      work: Promise.all(
        replicas.map((each) => sim.replaceMachine(each, given({ after: lost.after }))),
      ),
    };
  }

  #down(): readonly Replica[] {
    return this.#sim.machines.filter(({ state }) => state === 'down');
  }

  #select(texts: Selector, pool: readonly Replica[]): readonly Replica[] {
    const sideOf = sidesOf([texts], this.#drawFrom(pool));
    const selected = pool.filter((replica) => sideOf(placeOf(replica)) === 0);
    if (selected.length > 0) return selected;
    throw new SimUsageError(
      `it can only apply to ${pool.map(({ name }) => name).join(', ') || 'nobody'}`,
    );
  }

  #sides(groups: readonly Selector[]): readonly (readonly Replica[])[] {
    const { machines, replicas } = this.#sim;
    const sideOf = sidesOf(groups, this.#drawFrom(replicas));
    return groups.map((texts, side) => {
      const members = machines.filter((replica) => sideOf(placeOf(replica)) === side);
      if (members.some(({ state }) => state === 'running')) return members;
      throw new SimUsageError(`no replica runs on the side ${JSON.stringify(texts.join(', '))}`);
    });
  }

  #drawFrom(pool: readonly Replica[]): Draw {
    return (text, taken) => {
      const selector = parseSelector(text);
      const free = pool.map(placeOf).filter((place) => !taken(place));
      const problem = drawProblem(text, (selector.type === 'share' ? pool : free).length);
      if (problem !== undefined) throw new SimUsageError(problem);
      const count = drawCount(selector, pool.length);
      return count === undefined ? undefined : this.#random.shuffle(free).slice(0, count);
    };
  }
}

function placeOf({ name }: Replica): Place {
  return { name, zone: '', cluster: 'main' };
}

function lasting(faults: readonly LastingFault[]): Step {
  return { lasts: true, undo: () => faults.map((fault) => fault.heal()) };
}

/** Options without the keys that the scenario leaves out. */
export function given<T extends object>(options: T): { [Key in keyof T]?: NonNullable<T[Key]> } {
  // The compiler does not know that the undefined values are gone.
  return withoutUndefined(options) as { [Key in keyof T]?: NonNullable<T[Key]> };
}
