import type { AnyMergeable, Codec } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import { ringCodec } from '@ml/ring';
import { RingDesc } from '@ml/ring/model';
import { assert, MlError } from '@ml/runtime';
import { gossipConfigOf, ringKeyOf } from '@ml/server/internal/flags';
import type { Check, Snapshot } from '../checks/invariants/check.ts';
import { incarnationsGrow } from '../checks/invariants/incarnations-grow.ts';
import { labelsStayApart } from '../checks/invariants/labels-apart.ts';
import { lookupsAreDistinct } from '../checks/invariants/lookups-distinct.ts';
import { mergeLawsHold } from '../checks/invariants/merge-laws.ts';
import { nobodyStaysDead } from '../checks/invariants/nobody-stays-dead.ts';
import { nothingResurrects } from '../checks/invariants/nothing-resurrects.ts';
import { queuesAreBounded } from '../checks/invariants/queues-bounded.ts';
import { comesToRest } from '../checks/invariants/quiescence.ts';
import { snapshotOf } from '../checks/invariants/snapshot.ts';
import { viewsConverge } from '../checks/invariants/views-converge.ts';
import { acceptedWritesAreKept } from '../checks/invariants/writes-kept.ts';
import { ScenarioCluster } from '../scenario/cluster.ts';
import { readPlanScenario, type Scenario } from '../scenario/scenario.ts';
import type { SimCluster } from '../world/servers/cluster.ts';
import type { SimNode } from '../world/servers/member.ts';
import { Departures } from './departures.ts';
import type { SwarmPlan } from './plan.ts';
import { ledgerCodec, WriteLedger } from './write-ledger.ts';

/** All values of {@link Canary}. */
export const CANARIES = ['droppedTombstones', 'forgottenCut'] as const;

/**
 * A bug that is planted to prove that the checks find it. `droppedTombstones`: nodes lose the tombstones of a ring when
 * they decode it. `forgottenCut`: one node is still partitioned when all faults should be over.
 */
export type Canary = (typeof CANARIES)[number];

/** Options of {@link runPlan}. */
export interface SwarmOptions {
  readonly canary?: Canary | undefined;
}

/** A check that did not hold. */
export interface SwarmFailure {
  readonly check: string;
  /** Virtual milliseconds. */
  readonly atMs: number;
  readonly what: string;
}

/** The result of a run. */
export interface SwarmOutcome {
  /** The first failure; undefined when all checks held. */
  readonly failure: SwarmFailure | undefined;
  /** Virtual milliseconds from the end of all faults until every check held; 0 when they never did. */
  readonly recoveredMs: number;
  readonly virtualMs: number;
  readonly events: number;
  readonly traceSha256: string;
}

/** Time between two looks at the cluster. */
const SAMPLE_MS = 1000;
/** The checks must hold again after this time, in which a member that is still partitioned is found dead. */
const STEADY_MS = 60_000;
const LOOKED_UP_KEYS = 8;
/** Every so many samples, the merge laws are checked and the queued changes are counted. Both take long. */
const SLOW_EVERY_SAMPLES = 10;

/** Runs a plan: starts the nodes, lets the faults happen, ends them all, and waits until every check holds. */
export async function runPlan(plan: SwarmPlan, options: SwarmOptions = {}): Promise<SwarmOutcome> {
  const scenario = readPlanScenario(plan.description, plan);
  const { canary } = options;
  const codecs = [ledgerCodec, ...(canary === 'droppedTombstones' ? [forgetfulRingCodec] : [])];
  await using nodes = new ScenarioCluster(scenario, { codecs });
  const { cluster } = nodes;
  const outcome = await new SwarmRun(scenario, nodes, options).run();
  return {
    ...outcome,
    virtualMs: cluster.now,
    events: cluster.runtime.executedEvents,
    traceSha256: cluster.trace.sha256(),
  };
}

/**
 * The longest time from the end of all faults until every check holds, in virtual milliseconds. In it, dead members are
 * found and given up, with the longest suspicion as there may be few to confirm it; the parts of a split cluster find each
 * other, at the second rejoin at the latest; and push/pulls bring the rest.
 */
function recoveryLimitMs(nodes: readonly SimNode[]): number {
  const [first] = nodes;
  assert(first !== undefined, 'a plan has nodes');
  const { config, gossip } = first.spec;
  const settings = { ...gossipConfigOf(config.memberlist), ...gossip };
  const scale = Math.max(1, Math.log10(2 * nodes.length));
  const suspicionMs =
    settings.suspicionMult * settings.suspicionMaxTimeoutMult * settings.probeIntervalMs * scale;
  return (
    suspicionMs +
    2 * nodes.length * settings.probeIntervalMs +
    settings.gossipToTheDeadMs +
    2.2 * config.cluster.rejoinIntervalMs +
    6 * settings.pushPullIntervalMs
  );
}

class SwarmRun {
  readonly #scenario: Scenario;
  readonly #nodes: ScenarioCluster;
  readonly #cluster: SimCluster;
  readonly #ledger: WriteLedger | undefined;
  readonly #departures: Departures;
  readonly #checks: readonly Check[];
  readonly #keys: readonly number[];
  readonly #canary: SwarmOptions['canary'];
  #samples = 0;
  #failure: SwarmFailure | undefined;

  constructor(scenario: Scenario, nodes: ScenarioCluster, { canary }: SwarmOptions) {
    const { workload } = scenario.text;
    const { cluster, faults } = nodes;
    this.#scenario = scenario;
    this.#nodes = nodes;
    this.#cluster = cluster;
    this.#canary = canary;
    this.#ledger = workload && new WriteLedger(cluster, workload.every);
    this.#departures = new Departures(cluster, faults);
    const random = cluster.random.fork('swarm keys');
    this.#keys = Array.from({ length: LOOKED_UP_KEYS }, () => random.int(2 ** 32));
    this.#checks = this.#makeChecks();
  }

  async run(): Promise<Pick<SwarmOutcome, 'failure' | 'recoveredMs'>> {
    const cluster = this.#cluster;
    const { faults } = this.#nodes;
    this.#nodes.start();
    const timer = cluster.runtime.timers.every(SAMPLE_MS, () => this.#sample());
    await cluster.runFor(this.#scenario.text.duration);
    if (faults.failure !== undefined) throw faults.failure;
    this.#ledger?.stop();
    faults.heal((name) => this.#departures.gone.has(name));
    cluster.note('all faults are over');
    const forgotten = this.#canary === 'forgottenCut' ? this.#forgetCut() : undefined;
    const healedAtMs = cluster.now;
    await this.#rejoin();
    await this.#recover();
    const recoveredMs = this.#failure === undefined ? cluster.now - healedAtMs : 0;
    await cluster.runFor(STEADY_MS);
    await this.#recover();
    timer[Symbol.dispose]();
    forgotten?.[Symbol.dispose]();
    return { failure: this.#failure, recoveredMs };
  }

  /** Waits until every check holds, or fails by the first one that does not when time is up. */
  async #recover(): Promise<void> {
    const endMs = this.#cluster.now + recoveryLimitMs(this.#cluster.nodes);
    for (;;) {
      const fault = this.#failure === undefined ? this.#faultAtEnd() : undefined;
      if (fault === undefined) return;
      if (this.#cluster.now >= endMs) {
        this.#fail(fault);
        return;
      }
      await this.#cluster.runFor(SAMPLE_MS);
    }
  }

  #makeChecks(): readonly Check[] {
    const values = {
      current: () => this.#ringValues(),
      show: showRing,
      nowUnixMs: () => this.#cluster.runtime.clock.unixMs(),
    };
    return [
      labelsStayApart(),
      incarnationsGrow(),
      lookupsAreDistinct(),
      queuesAreBounded(),
      everySamples(mergeLawsHold(values), SLOW_EVERY_SAMPLES),
      nothingResurrects(this.#departures),
      nobodyStaysDead(),
      viewsConverge(),
      comesToRest(),
      ...(this.#ledger === undefined ? [] : [acceptedWritesAreKept(this.#ledger)]),
    ];
  }

  #sample(): void {
    if (this.#failure !== undefined) return;
    this.#samples += 1;
    const snapshot = this.#snapshot();
    for (const check of this.#checks) {
      const what = check.during?.(snapshot);
      if (what !== undefined) this.#fail({ check: check.name, what });
    }
  }

  /** The first check that does not hold now, and why. */
  #faultAtEnd(): { readonly check: string; readonly what: string } | undefined {
    const missing = this.#cluster.nodes.find(
      ({ name, live }) => !live && !this.#departures.gone.has(name),
    );
    if (missing !== undefined) {
      return { check: 'everybody is up', what: `${missing.name} is ${missing.state}` };
    }
    const snapshot = this.#snapshot();
    for (const { name, atEnd } of this.#checks) {
      const what = atEnd?.(snapshot);
      if (what !== undefined) return { check: name, what };
    }
    return undefined;
  }

  #fail(fault: { readonly check: string; readonly what: string } | undefined): void {
    if (fault !== undefined) this.#failure ??= { ...fault, atMs: this.#cluster.now };
  }

  #snapshot(): Snapshot {
    const options = { keys: this.#keys, queues: this.#samples % SLOW_EVERY_SAMPLES === 0 };
    return snapshotOf(this.#cluster, options);
  }

  /** Nodes that only gossip do not rejoin by themselves, so that an operator does it once. */
  async #rejoin(): Promise<void> {
    if (this.#scenario.text.mode !== 'membership') return;
    const cluster = this.#cluster;
    for (const node of cluster.live) {
      const to = cluster.nodes.filter(
        (other) => other.spec.cluster === node.spec.cluster && other !== node && other.live,
      );
      const joining = node.memberlist?.join(to.map(({ ip }) => ip));
      joining?.catch((error: unknown) => {
        if (!MlError.is(error)) throw error;
      });
    }
    await cluster.runFor(SAMPLE_MS);
  }

  #forgetCut(): Disposable {
    const [first, ...rest] = this.#cluster.nodes.map(({ name }) => name);
    return this.#cluster.partition([first ?? ''], rest);
  }

  #ringValues(): readonly AnyMergeable[] {
    return this.#cluster.live.flatMap((node) => {
      const key = ringKeyOf(node.spec.config.ring);
      const value = portOf(node.kv)?.entry(key)?.value;
      return value === undefined ? [] : [value];
    });
  }
}

/** A check that looks at every `every`-th sample only. */
function everySamples(check: Check, every: number): Check {
  let sample = 0;
  return {
    ...check,
    during: (snapshot) => {
      sample += 1;
      return sample % every === 0 ? check.during?.(snapshot) : undefined;
    },
  };
}

function showRing(value: AnyMergeable): string {
  if (!(value instanceof RingDesc)) return 'no ring';
  const items = value.instances.map(({ id, state, heartbeatUnixS, tokens }) => {
    return `${id} ${state} ${heartbeatUnixS} ${[...tokens].join(',')}`;
  });
  return items.sort().join('\n');
}

/** The canary {@link Canary} `droppedTombstones`. */
const forgetfulRingCodec: Codec<AnyMergeable> = {
  id: ringCodec.id,
  encode: (value) => {
    if (!(value instanceof RingDesc)) throw new TypeError('this codec is only for rings');
    return ringCodec.encode(value);
  },
  decode: (bytes) => ringCodec.decode(bytes).removeTombstones(undefined).value,
};
