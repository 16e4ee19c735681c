/** The cluster that the manual recommends, as simulated processes of worker.mjs. */
import type { SupervisedReplica } from '../../../apps/sim/src/world/program/replica.ts';
import { prepareSimulation } from '../../../apps/sim/src/world/program/simulate.ts';
import {
  internalsOf,
  release,
  type Simulation,
} from '../../../apps/sim/src/world/program/simulation.ts';
import type { Figures } from './figures.ts';
import { KEYS, Meter } from './meter.ts';
import { Writes } from './writes.ts';

/** The options of one process. */
export interface Spec {
  /** Default: an instance of the ring that runs tasks. */
  readonly role?: 'store' | 'observer' | 'forwarder';
  readonly name?: string;
  readonly join?: string | readonly string[];
  /** The option `gossip` of `joinKv()`. */
  readonly gossip?: object;
  /** Options of `joinRing()`. */
  readonly ring?: object;
  /** How long the process goes on after `shutdown()`. */
  readonly lingerMs?: number;
}

export interface Situation {
  /** Applies to all processes. */
  readonly spec?: Spec;
  /** Whether `run` starts the first member. Otherwise it gets a settled cluster that holds 100 kB of values. */
  readonly isCold?: boolean;
  run(cluster: Cluster): Promise<unknown>;
}

/** The address of the first machine. It runs a forwarder in every situation, and DNS does not list it. */
export const BALANCED = '10.0.0.1:7946';
/** The addresses of the first members. */
export const SEEDS = ['10.0.0.2:7946', '10.0.0.3:7946', '10.0.0.4:7946'];
export const MEMBERS: readonly Spec[] = [
  {},
  {},
  {},
  {},
  { role: 'store' },
  { role: 'store' },
  { role: 'store' },
  { role: 'observer' },
];
const SERVICE = 'workers.internal';
/**
 * By then a cold start and its broadcasts are over. Both sides are measured from the same age, because an observer's
 * push/pulls, each with all values, depend on it.
 */
const CALM_AT_MS = 35_000;
/** Longer than a failover with the defaults. */
const SETTLE_MS = 20_000;
const READY_LIMIT_MS = 90_000;
const MERGE_LIMIT_MS = 120_000;

export async function measure(
  { spec, isCold, run }: Situation,
  { program, seed, showsLogs }: { program: string; seed: number; showsLogs: boolean },
): Promise<Figures> {
  const specs: Spec[] = [{ role: 'forwarder' }];
  const common = { join: `dns+${SERVICE}:7946`, keys: KEYS, ...spec };
  const env = ({ index }) => ({ SPEC: JSON.stringify({ ...common, ...specs[index] }) });
  const { sim, started } = await prepareSimulation({
    program,
    seed,
    replicas: 1,
    env,
    hostnames: [SERVICE],
  });
  try {
    await started;
    if (showsLogs)
      sim.onLog(({ atMs, replica, text }) =>
        console.error((atMs / 1000).toFixed(1), replica, text),
      );
    const writes = new Writes(sim);
    using meter = new Meter(sim, writes);
    const cluster = new Cluster(sim, specs, meter, writes);
    if (!isCold) {
      await cluster.addReady(...MEMBERS);
      await cluster.write(cluster.workers[0], 100);
      // Each seed meets another phase of the heartbeats.
      await sim.advance(CALM_AT_MS + seed * 700 - sim.now);
    }
    meter.reset();
    await run(cluster);
    await sim.advance(SETTLE_MS);
    return { ...meter.figures, lostValues: await cluster.lostValues() };
  } finally {
    release(sim);
  }
}

export class Cluster {
  readonly sim: Simulation;
  readonly #specs: Spec[];
  readonly #meter: Meter;
  readonly #writes: Writes;

  constructor(sim: Simulation, specs: Spec[], meter: Meter, writes: Writes) {
    this.sim = sim;
    this.#specs = specs;
    this.#meter = meter;
    this.#writes = writes;
    const [forwarder] = this.#fleet.all;
    internalsOf(sim).world.names.setListed(forwarder.owner.machine, false);
    sim.every(1000, () => this.#updateBackends());
  }

  /** The running members, oldest first. */
  get members(): SupervisedReplica[] {
    return this.#fleet.running.slice(1);
  }

  get workers(): SupervisedReplica[] {
    return this.members.filter((one) => this.specOf(one).role === undefined);
  }

  specOf(replica: SupervisedReplica): Spec {
    return this.#specs[this.#fleet.all.indexOf(replica)];
  }

  /** Starts processes on new machines. */
  async add(...specs: Spec[]): Promise<SupervisedReplica[]> {
    this.#specs.push(...specs);
    await this.sim.whileTimePasses(() => this.#fleet.add(specs.length));
    return this.#fleet.all.slice(-specs.length);
  }

  async addReady(...specs: Spec[]): Promise<void> {
    await this.untilReady(...(await this.add(...specs)));
  }

  untilReady(...replicas: SupervisedReplica[]): Promise<void> {
    const areReady = () => replicas.every((one) => this.#meter.hasBeenReady(one));
    return this.sim.until(areReady, { within: READY_LIMIT_MS });
  }

  /** Stops processes. Their addresses then fall silent, as those of deleted pods do. */
  async retire(...replicas: SupervisedReplica[]): Promise<void> {
    await Promise.all(replicas.map((one) => this.sim.stop(one, { grace: '1m' })));
    await this.#updateBackends();
    await this.sim.advance(500);
    for (const one of replicas) one.remove();
  }

  /** Measures the time until all members list each other. */
  async untilMerged(): Promise<void> {
    const { sim, members } = this;
    const startMs = sim.now;
    const listsAll = ({ process }: SupervisedReplica) =>
      process.joins.memberlist.members().length === members.length;
    await sim.until(() => members.every(listsAll), { within: MERGE_LIMIT_MS });
    this.#meter.figures.merge = (sim.now - startMs) / 1000;
  }

  /** Writes new values of 1 kB each. */
  write(replica: SupervisedReplica, count: number): Promise<void> {
    return this.#writes.add(replica, count);
  }

  /** How many values the member with the fewest lacks. */
  async lostValues(): Promise<number> {
    const counts = await Promise.all(this.members.map((one) => one.call<number>('countValues')));
    return this.#writes.count - Math.min(...counts);
  }

  #updateBackends(): Promise<void> {
    return this.#fleet.all[0].call(
      'setBackends',
      this.members.map(({ address }) => address),
    );
  }

  get #fleet() {
    return internalsOf(this.sim).fleet;
  }
}
