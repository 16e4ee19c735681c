import { basename } from 'node:path';
import { SimUsageError } from '../../errors.ts';
import {
  checkOptions,
  type Duration,
  type Env,
  integer,
  MAX_REPLICAS,
  milliseconds,
} from './options.ts';
import { type Release, type Replica, SupervisedReplica } from './replica.ts';
import type { LoadBalancer } from './traffic/load-balancer.ts';
import type { World } from './world.ts';

/** A replica, or its name. */
export type ReplicaRef = Replica | string;

/** How a process is asked to end. */
export interface StopOptions {
  /** From SIGTERM until SIGKILL. Default `30s`. */
  readonly grace?: Duration;
}

/** What a deploy rolls out. */
export interface ReleaseOptions extends StopOptions {
  /** Another version of the program. Default: the current one. */
  readonly program?: string | URL;
  /** Replaces the environment. Default: the current one. */
  readonly env?: Env;
}

/** A rolling deploy. */
export interface DeployOptions extends ReleaseOptions {
  /** How many new replicas start before as many old ones stop. With 0, one stops first. Default 1; 0 with `inPlace`. */
  readonly surge?: number;
  /** How long a new replica has been ready before the deploy continues. Default `5s`. */
  readonly pause?: Duration;
  /** Restart each replica on its machine. Default: true if the program joins through fixed addresses and `surge` is not set. */
  readonly inPlace?: boolean;
}

/** A blue/green deploy. */
export interface BlueGreenOptions extends ReleaseOptions {
  /** How long both sets run. Default `10s`. */
  readonly overlap?: Duration;
}

/** Replicas that start together do so within this time, in the order of their names. */
const START_SPREAD_MS = 500;

/** The replicas of a simulation, and what an orchestrator does with them. */
export class Fleet {
  readonly all: SupervisedReplica[] = [];
  readonly #world: World;
  readonly #adding = new Set<() => void>();
  #release: Release;
  /** The rollout that is in progress. */
  #busy: string | undefined;

  constructor(world: World, release: Release) {
    this.#world = world;
    this.#release = release;
  }

  get running(): readonly SupervisedReplica[] {
    return this.all.filter(({ state }) => state === 'running');
  }

  /** @throws {SimUsageError} if there is no such replica */
  find(ref: ReplicaRef): SupervisedReplica {
    const found = this.all.find((replica) => replica === ref || replica.name === ref);
    if (found !== undefined) return found;
    const names = this.running.map(({ name }) => name).join(', ');
    const given = typeof ref === 'object' ? `${ref.name} of another simulation` : ref;
    throw new SimUsageError(`there is no replica ${given}; running are ${names || 'none'}`);
  }

  /** Starts replicas on new machines. Resolves when all are ready. */
  async add(count: number): Promise<void> {
    const { scheduler } = this.#world;
    const random = scheduler.random.fork(`start ${this.all.length}`);
    const started: Promise<void>[] = [];
    const startNext = (): void => {
      const replica = new SupervisedReplica(this.#world, this.all.length, this.#release);
      this.all.push(replica);
      started.push(replica.start());
    };
    const startRest = (): void => {
      while (started.length < count) startNext();
    };
    this.#adding.add(startRest);
    while (started.length < count) {
      startNext();
      if (started.length < count) await scheduler.sleep((random.float() * START_SPREAD_MS) / count);
    }
    this.#adding.delete(startRest);
    await Promise.all(started);
  }

  /** Starts now the replicas that {@link add} would start within the next moments, so that a fault can reach them. */
  startPending(): void {
    for (const startRest of this.#adding) startRest();
  }

  /** Makes a load balancer decide which replicas are ready. Resolves when the running ones are. */
  async putBehind(balancer: LoadBalancer): Promise<void> {
    const [first] = this.running;
    if (this.#world.balancer !== undefined) throw new SimUsageError('traffic is flowing already');
    if (first === undefined) throw new SimUsageError('traffic needs a running replica');
    balancer.isLocal = this.#world.sharedMachine !== undefined;
    const { sources } = this.#release.program;
    if (balancer.probePath === undefined) {
      await balancer.findProbe(first.process, (path) => sources.hasLiteral(path));
    }
    this.#world.balancer = balancer;
    await Promise.all(this.running.map((replica) => replica.addTo(balancer)));
  }

  async deploy(options: DeployOptions): Promise<void> {
    const known = { program: 0, env: 0, grace: 0, surge: 0, pause: 0, inPlace: 0 };
    checkOptions('deploy', options, known);
    const { inPlace = this.#world.hasFixedSeeds && options.surge === undefined } = options;
    const surge = integer(
      'surge',
      options.surge ?? (inPlace ? 0 : 1),
      0,
      inPlace ? 0 : MAX_REPLICAS,
    );
    const pauseMs = milliseconds('pause', options.pause ?? '5s');
    const graceMs = graceOf(options);
    // Nobody can serve while the only replica restarts.
    const release = { isGraceful: surge > 0 || this.running.length > 1, ...options };
    await this.#rollOut(inPlace ? 'deploy in place' : 'rolling deploy', release, async (old) => {
      while (old.length > 0) {
        const batch = old.splice(0, Math.max(surge, 1)).filter(({ removed }) => !removed);
        const [first] = batch;
        if (first === undefined) continue;
        if (inPlace) {
          await first.stop(graceMs);
          first.release = this.#release;
          if (first.state === 'down' && !first.removed) await first.start();
        } else {
          if (surge === 0) await this.#retire(batch, graceMs);
          await this.add(batch.length);
        }
        await this.#world.scheduler.sleep(pauseMs);
        if (surge > 0) await this.#retire(batch, graceMs);
      }
    });
  }

  async blueGreen(options: BlueGreenOptions): Promise<void> {
    checkOptions('blueGreen', options, { program: 0, env: 0, grace: 0, overlap: 0 });
    const overlapMs = milliseconds('overlap', options.overlap ?? '10s');
    const graceMs = graceOf(options);
    await this.#rollOut('blue/green deploy', options, async (old) => {
      await this.add(old.length);
      await this.#world.scheduler.sleep(overlapMs);
      await this.#retire(old, graceMs);
    });
  }

  /** Adds replicas, or retires the newest. */
  async scale(to: number, options: StopOptions): Promise<void> {
    checkOptions('scale', options, { grace: 0 });
    integer('the number of replicas', to, 0, MAX_REPLICAS);
    const graceMs = graceOf(options);
    const present = this.#present;
    if (this.#busy === undefined && to === present.length) {
      throw new SimUsageError(`scale(${to}) changes nothing: there are ${to} replicas`);
    }
    await this.#alone(`scale to ${to}`, to > 0, () =>
      to > present.length
        ? this.add(to - present.length)
        : this.#retire(present.slice(to), graceMs),
    );
  }

  /** Replicas that have a machine, whether or not their process runs. */
  get #present(): SupervisedReplica[] {
    return this.all.filter(({ removed }) => !removed);
  }

  async #rollOut(
    kind: string,
    {
      program,
      env = this.#release.env,
      isGraceful = true,
    }: ReleaseOptions & { isGraceful?: boolean },
    replace: (old: SupervisedReplica[]) => Promise<void>,
  ): Promise<void> {
    if (this.#present.length === 0) throw new SimUsageError(`a ${kind} needs a replica to replace`);
    const label = program === undefined ? kind : `${kind} of ${basename(String(program))}`;
    await this.#alone(label, isGraceful, async () => {
      const next = program === undefined ? this.#release.program : this.#world.open(program);
      this.#release = { ...this.#release, program: next, env };
      await replace(this.#present);
    });
  }

  async #alone(label: string, isGraceful: boolean, work: () => Promise<void>): Promise<void> {
    if (this.#busy !== undefined) {
      throw new SimUsageError(`"${label}" cannot begin before "${this.#busy}" has ended`);
    }
    this.#busy = label;
    const end = this.#world.journal.begin(label, [], isGraceful ? undefined : { type: 'service' });
    try {
      await work();
    } finally {
      this.#busy = undefined;
      end();
    }
  }

  async #retire(replicas: readonly SupervisedReplica[], graceMs: number): Promise<void> {
    await Promise.all(replicas.map((replica) => replica.stop(graceMs)));
    // The machine outlives the process long enough to close its connections.
    await this.#world.scheduler.sleep(START_SPREAD_MS);
    for (const replica of replicas) replica.remove();
  }
}

/** The grace period in milliseconds. */
export function graceOf({ grace = '30s' }: StopOptions): number {
  return milliseconds('grace', grace);
}
