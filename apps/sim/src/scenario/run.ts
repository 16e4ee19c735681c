import { warnUnknownOptions } from '@ml/runtime';
import type { Verdict } from '../checks/assertion.ts';
import type { Findings, KeptEvent, Sample, Totals } from '../checks/findings.ts';
import { Observer } from '../checks/observer.ts';
import type { Faults } from '../faults/faults.ts';
import { described } from '../faults/timeline.ts';
import { seconds } from '../format.ts';
import type { SimCluster } from '../world/cluster.ts';
import type { SimNode } from '../world/member.ts';
import type { NodeTraffic } from '../world/traced-transport.ts';
import { ScenarioCluster } from './cluster.ts';
import type { Scenario } from './scenario.ts';
import { WORKLOAD_CODECS, Workload } from './workload.ts';

/** The progress of a run. */
export interface Progress {
  readonly nowMs: number;
  readonly endMs: number;
  readonly live: number;
  readonly nodes: number;
  readonly events: number;
}

/** Virtual milliseconds between two calls of `onProgress`, if no sample is taken before. */
const PROGRESS_EVERY_MS = 2000;

/** Options of {@link runScenario}. */
export interface RunScenarioOptions {
  /** Ends the run early. The result is about the part that was run. */
  readonly signal?: AbortSignal;
  /** Called after each sample, and at least every two virtual seconds. */
  readonly onProgress?: (progress: Progress) => void;
  /** Called with the cluster before it starts, to observe it. */
  readonly onCluster?: (cluster: SimCluster) => void;
  /** @deprecated No longer needed: remove it. */
  readonly checkPlain?: boolean;
}

/** The results of one node. */
export interface NodeResult {
  readonly name: string;
  readonly state: string;
  readonly zone: string;
  readonly cluster: string;
  readonly lives: number;
  readonly members: number;
  readonly traffic: Readonly<NodeTraffic>;
}

/** The result of a run. The same scenario and seed give the same result. */
export interface RunResult {
  readonly scenario: string;
  readonly description: string;
  readonly seed: number;
  /** Whether the run reached its end and every assertion held. */
  readonly passed: boolean;
  readonly interrupted: boolean;
  readonly verdicts: readonly Verdict[];
  readonly findings: Omit<Findings, 'samples'>;
  readonly samples: readonly Sample[];
  readonly propagationCdf: readonly { readonly value: number; readonly share: number }[];
  readonly fullPropagationCdf: readonly { readonly value: number; readonly share: number }[];
  readonly events: readonly KeptEvent[];
  readonly droppedEvents: number;
  readonly nodes: readonly NodeResult[];
  readonly executedEvents: number;
  readonly traceRecords: number;
  readonly traceSha256: string;
}

/**
 * Runs a scenario to its end, or until the signal fires.
 * @throws {SimUsageError} when the timeline does something impossible, for example kills a node that is down
 */
export async function runScenario(
  scenario: Scenario,
  options: RunScenarioOptions = {},
): Promise<RunResult> {
  warnUnknownOptions('runScenario', options, {
    signal: true,
    onProgress: true,
    onCluster: true,
    checkPlain: true,
  });
  await using run = new ScenarioRun(scenario, options);
  return await run.toEnd();
}

class ScenarioRun implements AsyncDisposable {
  readonly #scenario: Scenario;
  readonly #options: RunScenarioOptions;
  readonly #prepared: ScenarioCluster;
  readonly #cluster: SimCluster;
  readonly #faults: Faults;
  readonly #observer: Observer;
  readonly #workload: Workload | undefined;

  constructor(scenario: Scenario, options: RunScenarioOptions) {
    const { text } = scenario;
    this.#scenario = scenario;
    this.#options = options;
    this.#prepared = new ScenarioCluster(scenario, {
      codecs: WORKLOAD_CODECS,
    });
    this.#cluster = this.#prepared.cluster;
    this.#faults = this.#prepared.faults;
    this.#observer = new Observer(this.#cluster, {
      everyMs: text.sample,
      closeUp: scenario.assertions.some(({ closeUp }) => closeUp),
    });
    this.#workload = text.workload && this.#newWorkload(text.workload);
    options.onCluster?.(this.#cluster);
  }

  async toEnd(): Promise<RunResult> {
    const { text } = this.#scenario;
    const cluster = this.#cluster;
    this.#prepared.start();
    const { signal } = this.#options;
    let interrupted = false;
    while (cluster.now < text.duration && !interrupted) {
      const leftMs = this.#nextSampleMs(cluster.now) - cluster.now;
      try {
        await cluster.runFor(
          Math.min(leftMs, PROGRESS_EVERY_MS),
          signal === undefined ? {} : { signal },
        );
      } catch (error) {
        if (signal?.aborted !== true) throw error;
        interrupted = true;
      }
      const failure = this.#faults.failure ?? this.#faults.impossible;
      if (failure !== undefined) throw failure;
      if (interrupted || leftMs <= PROGRESS_EVERY_MS) this.#observer.sample();
      this.#tellProgress();
    }
    return this.#result(interrupted);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#workload?.[Symbol.dispose]();
    this.#observer[Symbol.dispose]();
    await this.#prepared[Symbol.asyncDispose]();
  }

  #tellProgress(): void {
    const { now, nodes, live, runtime } = this.#cluster;
    this.#options.onProgress?.({
      nowMs: now,
      endMs: this.#scenario.text.duration,
      live: live.length,
      nodes: nodes.length,
      events: runtime.executedEvents,
    });
  }

  /** When to take the next sample: a regular one, or one that an assertion needs before. */
  #nextSampleMs(now: number): number {
    const { text, assertions } = this.#scenario;
    const wanted = assertions.flatMap(({ sampleAtMs, afterHealMs }) => [
      sampleAtMs ?? Number.POSITIVE_INFINITY,
      afterHealMs === undefined
        ? Number.POSITIVE_INFINITY
        : this.#faults.lastChangeMs + afterHealMs,
    ]);
    const { everyMs } = this.#observer;
    const regular = (Math.floor(now / everyMs) + 1) * everyMs;
    return [...wanted, regular]
      .filter((at) => at > now)
      .reduce((a, b) => Math.min(a, b), text.duration);
  }

  #newWorkload(given: NonNullable<Scenario['text']['workload']>): Workload {
    const { runtime } = this.#cluster;
    const workload = new Workload(this.#cluster, {
      everyMs: given.every,
      keys: given.keys,
      valueBytes: given.value_bytes,
      burst: given.burst,
      writers: given.writers,
    });
    runtime.timers.after(given.from, () => workload.start());
    if (given.until !== undefined) runtime.timers.after(given.until, () => workload.stop());
    return workload;
  }

  #result(interrupted: boolean): RunResult {
    const { name, text, assertions } = this.#scenario;
    const cluster = this.#cluster;
    const observer = this.#observer;
    const findings = this.#findings();
    const verdicts = assertions.map((assertion) => assertion.check(findings));
    const { samples, ...rest } = findings;
    return {
      scenario: name,
      description: text.description,
      seed: text.seed,
      passed: !interrupted && verdicts.every(({ held }) => held),
      interrupted,
      verdicts,
      findings: rest,
      samples,
      propagationCdf: this.#workload?.propagation.cumulative() ?? [],
      fullPropagationCdf: this.#workload?.fullPropagation.cumulative() ?? [],
      events: observer.events,
      droppedEvents: observer.droppedEvents,
      nodes: cluster.nodes.map(nodeResult),
      executedEvents: cluster.runtime.executedEvents,
      traceRecords: cluster.trace.records,
      traceSha256: cluster.trace.sha256(),
    };
  }

  #findings(): Findings {
    const { samples, totals, detection, timeToReady } = this.#observer;
    const workload = this.#workload;
    return {
      samples,
      totals: { ...totals } satisfies Totals,
      propagation: workload?.propagation.summary() ?? NOTHING,
      fullPropagation: workload?.fullPropagation.summary() ?? NOTHING,
      detection: detection.summary(),
      timeToReady: timeToReady.summary(),
      writes: workload?.writes ?? 0,
      casFailures: workload?.failures ?? 0,
      lostWrites: workload?.lost ?? 0,
      unseenWrites: workload?.unseen ?? 0,
      healedAtMs: this.#faults.lastChangeMs,
      endMs: this.#cluster.now,
    };
  }
}

const NOTHING = { count: 0, mean: 0, p50: 0, p90: 0, p99: 0, max: 0 } as const;

function nodeResult({ name, state, spec, lives, memberlist, traffic }: SimNode): NodeResult {
  const { zone, cluster } = spec;
  return {
    name,
    state,
    zone,
    cluster,
    lives,
    members: memberlist?.memberCount ?? 0,
    traffic: { ...traffic },
  };
}

/** The timeline of a scenario, one line for each entry. */
export function timelineLines({ text }: Scenario): readonly string[] {
  return text.timeline.map((entry) => {
    const lasting = entry.for === undefined ? '' : ` for ${seconds(entry.for)}`;
    return `${seconds(entry.at)} ${described(entry)}${lasting}`;
  });
}
