import { seconds } from '../../../format.ts';
import { internalsOf, type Simulation } from '../../../world/program/simulation.ts';
import { Connectivity } from './connectivity.ts';
import { hasRing, type RingView, sampleRings } from './ring-sample.ts';
import { sampleTasks, type TaskGroup } from './task-sample.ts';

const SAMPLE_MS = 500;

/** The state of a simulation at one instant. */
export interface Sample {
  readonly network: Connectivity;
  readonly rings: readonly (readonly RingView[])[];
  readonly tasks: readonly TaskGroup[];
}

/** Something that a guarantee is about, such as one member's view of another. */
export interface Finding {
  /** Says what is wrong if `isWrong`. It also identifies the finding from one sample to the next. */
  readonly text: string;
  readonly isWrong: boolean;
  /** For how long it may be wrong without a break. */
  readonly limitMs: number;
  /** Whether it must stay right once it has been, for as long as the rule reports it. */
  readonly staysRight?: boolean;
  /** Whether it has ended and come back since the last sample, so that its history is forgotten. */
  readonly isNew?: boolean;
}

/** One guarantee. */
export interface Rule {
  readonly text: string;
  judge(sample: Sample): Iterable<Finding>;
}

/** A finding that was wrong for longer than its limit. */
export interface Violation {
  readonly text: string;
  readonly sinceMs: number;
}

interface History {
  readonly wrongSinceMs: number | undefined;
  readonly wasRight: boolean;
}

/** Judges rules at every sample of a simulation, from now on. It sends nothing, so the run stays the same. */
export class GuaranteeWatch {
  /** The first of each rule. */
  readonly violations: Map<Rule, Violation> = new Map();
  /** Whether any replica has called `joinRing()`. */
  hasRings: boolean = false;
  /** Whether any has called `runPerKey()`. */
  hasTasks: boolean = false;
  /** Whether any has given it the option `handover`. */
  hasHandover: boolean = false;
  readonly #histories = new Map<Rule, ReadonlyMap<string, History>>();

  /** @param needsRing whether to begin only when a replica has a ring, since a sample takes time for each pair of replicas */
  constructor(sim: Simulation, rules: readonly Rule[], needsRing: boolean = true) {
    const { world, fleet } = internalsOf(sim);
    const network = new Connectivity(world, fleet);
    sim.every(SAMPLE_MS, async () => {
      this.hasRings ||= hasRing(sim);
      if (needsRing && !this.hasRings) return;
      network.update();
      const rings = await sampleRings(network.processes);
      const tasks = rings.flatMap(sampleTasks);
      this.hasTasks ||= tasks.length > 0;
      this.hasHandover ||= tasks.some(({ workers }) =>
        workers.some(({ call }) => call?.options.handover),
      );
      for (const rule of rules) this.#judge(rule, { network, rings, tasks }, sim.now);
    });
  }

  #judge(rule: Rule, sample: Sample, now: number): void {
    if (this.violations.has(rule)) return;
    const before = this.#histories.get(rule);
    const histories = new Map<string, History>();
    for (const { text, isWrong, limitMs, staysRight = false, isNew } of rule.judge(sample)) {
      const history = isNew ? undefined : before?.get(text);
      const { wrongSinceMs: sinceMs = now, wasRight = false } = history ?? {};
      histories.set(text, {
        wrongSinceMs: isWrong ? sinceMs : undefined,
        wasRight: wasRight || !isWrong,
      });
      if (!isWrong || (now - sinceMs < limitMs && !(staysRight && wasRight))) continue;
      const when =
        now > sinceMs
          ? `from ${seconds(sinceMs)} on, for ${seconds(now - sinceMs)} or more`
          : `at ${seconds(now)}`;
      this.violations.set(rule, { text: `${text} ${when}`, sinceMs });
      return;
    }
    this.#histories.set(rule, histories);
  }
}
