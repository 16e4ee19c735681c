import { basename } from 'node:path';
import { types } from 'node:util';
import { ProgramError, SimUsageError } from '../../errors.ts';
import { seconds } from '../../format.ts';
import {
  type BlueGreenOptions,
  type DeployOptions,
  Fleet,
  graceOf,
  type ReplicaRef,
  type StopOptions,
} from './fleet.ts';
import type { DnsFault } from './name-service.ts';
import type { Rule } from './network.ts';
import {
  checkOptions,
  type Duration,
  integer,
  MAX_REPLICAS,
  milliseconds,
  oneOf,
  type SimulateOptions,
} from './options.ts';
import type { LogLine, ProgramRecord } from './record.ts';
import type { Replica } from './replica.ts';
import { type FetchOptions, Requests } from './requests.ts';
import { World } from './world.ts';

/** How a network fault treats connections. */
export interface LinkOptions {
  /**
   * `drop`: packets vanish, so connections hang. `reject`: a firewall refuses and resets them. `one-way`: connections that
   * the first side opens hang, while those of the other side work. Default `drop`.
   */
  readonly mode?: 'drop' | 'reject' | 'one-way';
}

/** A fault that lasts until it is healed. */
export interface LastingFault {
  heal(): void;
}

/** Time for the replicas to find each other before the test continues. */
const SETTLE_MS = 1000;
const POLL_MS = 100;
const RESTART_BACKOFF_MS = { first: 1000, most: 30_000 };

/**
 * Starts replicas of a program in virtual time. Resolves 1 s after all are ready. It holds no real resource, so there is
 * nothing to close.
 * @throws {SimUsageError} for a wrong option, or a program that does not compile
 * @throws {ProgramError} when a replica crashes
 */
export async function simulate(options: SimulateOptions): Promise<Simulation> {
  const { sim, started } = await prepareSimulation(options);
  await started;
  return sim;
}

/** {@link simulate} for a caller that wants the record of a failed start too. */
export async function prepareSimulation(
  options: SimulateOptions,
): Promise<{ readonly sim: Simulation; readonly started: Promise<void> }> {
  checkOptions('simulate', options, {
    ...{ program: 0, replicas: 0, seed: 0, env: 0, replace: 0, startAt: 0, timeZone: 0 },
    ...{ files: 0, hostnames: 0, allowCrashes: 0, keepLogs: 0 },
  });
  if (!options.program) throw new SimUsageError('simulate: program is missing; name its file');
  const count = integer('replicas', options.replicas ?? 3, 1, MAX_REPLICAS);
  const world = new World(options);
  const bundle = await world.load(options);
  const fleet = new Fleet(world, { bundle, env: options.env ?? {} });
  const started = world.scheduler.drive(async () => {
    await fleet.add(count);
    await world.scheduler.sleep(SETTLE_MS);
  });
  return { sim: new Simulation(world, fleet, basename(bundle.path)), started };
}

/**
 * Replicas of a program in virtual time. Time passes only while a method that returns a promise is pending, and several can
 * be. A method that would hit nobody throws a {@link SimUsageError}. When a replica crashes, all pending and later ones
 * reject with a {@link ProgramError}.
 */
export class Simulation {
  readonly #world: World;
  readonly #fleet: Fleet;
  readonly #requests: Requests;
  readonly #program: string;
  readonly #faults = new Set<LastingFault>();

  /** @internal Use {@link simulate}. */
  constructor(world: World, fleet: Fleet, program: string) {
    this.#world = world;
    this.#fleet = fleet;
    this.#program = program;
    this.#requests = new Requests(world, fleet);
  }

  /** Virtual milliseconds since the start. */
  get now(): number {
    return this.#world.scheduler.now;
  }

  /** The running replicas, oldest first. */
  get replicas(): readonly Replica[] {
    return this.#fleet.running;
  }

  /** @internal How the program finds its peers, which decides what production life it can have. */
  get discovery(): { readonly dns: boolean; readonly fixed: boolean } {
    return { dns: this.#world.names.hasServices, fixed: this.#world.hasFixedSeeds };
  }

  /** @internal The number of replicas that have a machine, running or not. */
  get size(): number {
    return this.#fleet.all.filter(({ removed }) => !removed).length;
  }

  /** @internal The replicas that have a machine, running or not. */
  get machines(): readonly Replica[] {
    return this.#fleet.all.filter(({ removed }) => !removed);
  }

  /** The replica of that name, running or not. */
  replica(name: string): Replica {
    return this.#fleet.find(name);
  }

  /** Advances virtual time. */
  advance(duration: Duration): Promise<void> {
    return this.#drive(() => this.#sleep(milliseconds('the duration', duration)));
  }

  /** Advances time until `condition` holds, asking every 100 ms. @throws {ProgramError} after `within`, by default `1m` */
  until(condition: () => unknown, options: { readonly within?: Duration } = {}): Promise<void> {
    return this.#drive(async () => {
      checkOptions('until', options, { within: 0 });
      const withinMs = milliseconds('within', options.within ?? '1m');
      for (const endMs = this.now + withinMs; !(await condition()); await this.#sleep(POLL_MS)) {
        if (this.now < endMs) continue;
        throw new ProgramError(`this did not hold within ${seconds(withinMs)}: ${condition}`);
      }
    });
  }

  /**
   * Calls `action` repeatedly while time passes, waiting `interval` before each call: traffic, or an invariant. What it
   * throws fails the simulation. `stop()` waits for a call that is in progress.
   */
  every(interval: Duration, action: () => unknown): { stop(): Promise<void> } {
    const ms = milliseconds('the interval', interval, 1);
    const { scheduler } = this.#world;
    let stopped = false;
    let underWay = Promise.resolve();
    const repeat = async (): Promise<void> => {
      await action();
      scheduler.after(ms, tick);
    };
    const tick = (): void => {
      if (!stopped) underWay = repeat().catch((error: unknown) => scheduler.fail(error));
    };
    scheduler.after(ms, tick);
    return {
      stop: () => {
        stopped = true;
        return this.#drive(() => underWay);
      },
    };
  }

  /** Sends an HTTP request, and advances time until the whole response has arrived. */
  fetch(path: string, options: FetchOptions = {}): Promise<Response> {
    return this.#drive(() => this.#requests.send(path, options));
  }

  /** The lines that replicas wrote, or those that contain `filter`. @throws {SimUsageError} if more than `keepLogs` were written */
  logs(filter: string | RegExp = ''): readonly LogLine[] {
    if (typeof filter !== 'string' && !types.isRegExp(filter)) {
      throw new SimUsageError(
        'logs() takes a string or a RegExp for the text; for anything else use logs().filter(…)',
      );
    }
    const { logs, droppedLogs } = this.#world.journal;
    if (droppedLogs > 0) {
      throw new SimUsageError(
        `the oldest ${droppedLogs} log lines are gone; raise keepLogs, or read them with onLog()`,
      );
    }
    return logs.filter(({ text }) =>
      typeof filter === 'string' ? text.includes(filter) : text.search(filter) >= 0,
    );
  }

  /** Calls `listener` with each line from now on. What it throws fails the simulation. */
  onLog(listener: (line: LogLine) => void): void {
    this.#world.journal.listeners.add(listener);
  }

  /** Everything that has happened so far. */
  record(): ProgramRecord {
    const { journal, seed, startUnixMs } = this.#world;
    return {
      program: this.#program,
      seed,
      startUnixMs,
      endMs: this.now,
      traceSha256: journal.sha256,
      lives: journal.lives.map((life) => ({ ...life })),
      faults: journal.faults.map((fault) => ({ ...fault })),
      logs: journal.logs,
      droppedLogs: journal.droppedLogs,
    };
  }

  /** Replaces the replicas a few at a time. */
  deploy(options: DeployOptions = {}): Promise<void> {
    return this.#drive(() => this.#fleet.deploy(options));
  }

  /** Starts a second set of replicas, then stops the first all at once. */
  blueGreen(options: BlueGreenOptions = {}): Promise<void> {
    return this.#drive(() => this.#fleet.blueGreen(options));
  }

  /** Adds replicas on new machines, or stops the newest all at once. */
  scale(replicas: number, options: StopOptions = {}): Promise<void> {
    return this.#drive(() => this.#fleet.scale(replicas, options));
  }

  /**
   * Powers the machine off, so that no connection is closed. `after` that, by default `5s`, one with a new name and
   * address starts.
   */
  replaceMachine(replica: ReplicaRef, options: { readonly after?: Duration } = {}): Promise<void> {
    return this.#drive(async () => {
      checkOptions('replaceMachine', options, { after: 0 });
      const afterMs = milliseconds('after', options.after ?? '5s');
      const lost = this.#fleet.find(replica);
      if (lost.removed) throw new SimUsageError(`the machine of ${lost.name} is gone already`);
      const end = this.#world.journal.begin(`replace the machine of ${lost.name}`, [lost.name]);
      lost.remove();
      await this.#sleep(afterMs);
      await this.#fleet.add(1);
      end();
    });
  }

  /** Sends SIGKILL. The replica stays down until {@link start}. */
  kill(replica: ReplicaRef): void {
    const { owner } = this.#fleet.find(replica);
    this.#world.journal.begin(`kill ${owner.name}`, [owner.name])();
    owner.signal('SIGKILL');
  }

  /** Sends SIGTERM, and SIGKILL after the grace period. The replica stays down until {@link start}. */
  stop(replica: ReplicaRef, options: StopOptions = {}): Promise<void> {
    return this.#drive(async () => {
      checkOptions('stop', options, { grace: 0 });
      const graceMs = graceOf(options);
      const found = this.#fleet.find(replica);
      const end = this.#world.journal.begin(`stop ${found.owner.name}`, [found.name]);
      await found.stop(graceMs);
      end();
    });
  }

  /** Starts a replica that is down, and waits until it is ready. */
  start(replica: ReplicaRef): Promise<void> {
    return this.#drive(async () => {
      const found = this.#fleet.find(replica);
      if (found.removed) throw new SimUsageError(`the machine of ${found.name} is gone`);
      if (found.state !== 'down')
        throw new SimUsageError(`${found.name} is ${found.state} already`);
      await found.start();
    });
  }

  /** Kills a replica `times` times (3), each after it has run for `upFor` (`5s`). Restarts back off from 1 s to 30 s. */
  crashLoop(
    replica: ReplicaRef,
    options: { readonly times?: number; readonly upFor?: Duration } = {},
  ): Promise<void> {
    return this.#drive(async () => {
      checkOptions('crashLoop', options, { times: 0, upFor: 0 });
      const times = integer('times', options.times ?? 3, 1, 1000);
      const upMs = milliseconds('upFor', options.upFor ?? '5s');
      const found = this.#fleet.find(replica);
      const end = this.#world.journal.begin(`crash loop of ${found.owner.name}`, [found.name]);
      for (let crash = 0; crash < times; crash++) {
        if (crash > 0) await this.#sleep(upMs);
        if (found.state !== 'down') found.owner.signal('SIGKILL');
        await this.#sleep(Math.min(RESTART_BACKOFF_MS.first * 2 ** crash, RESTART_BACKOFF_MS.most));
        if (found.state === 'down' && !found.removed) await found.start();
      }
      end();
    });
  }

  /** No timer, I/O callback or signal handler of the replica runs for this long. */
  blockEventLoop(replica: ReplicaRef, duration: Duration): Promise<void> {
    return this.#drive(async () => {
      const ms = milliseconds('the duration', duration, 1);
      const { owner } = this.#fleet.find(replica);
      const end = this.#world.journal.begin(`block the event loop of ${owner.name}`, [owner.name]);
      const unblock = owner.block();
      await this.#sleep(ms);
      unblock();
      end();
    });
  }

  /** Separates some replicas from all others, including those that start later. */
  partition(group: ReplicaRef | readonly ReplicaRef[], options: LinkOptions = {}): LastingFault {
    const inside = this.#names('partition', group);
    if (this.#fleet.all.every(({ name, removed }) => removed || inside.includes(name))) {
      throw new SimUsageError('partition separates nobody: the group has all replicas');
    }
    const crosses = (from: string, to: string): boolean =>
      inside.includes(from) && !inside.includes(to);
    return this.#cut(`partition ${inside.join(', ')}`, inside, crosses, options);
  }

  /** Breaks the link between two replicas, or between two groups. All other links work. */
  breakLink(
    from: ReplicaRef | readonly ReplicaRef[],
    to: ReplicaRef | readonly ReplicaRef[],
    options: LinkOptions = {},
  ): LastingFault {
    const [near, far] = [this.#names('breakLink', from), this.#names('breakLink', to)];
    const both = near.find((name) => far.includes(name));
    if (both !== undefined) throw new SimUsageError(`breakLink has ${both} on both sides`);
    const crosses = (a: string, b: string): boolean => near.includes(a) && far.includes(b);
    const label = `break the link from ${near.join(', ')} to ${far.join(', ')}`;
    return this.#cut(label, [...near, ...far], crosses, options);
  }

  /** Steps a replica's wall clock forward, or back if `by` is negative. Its timers are not affected. */
  stepClock(replica: ReplicaRef, by: Duration): void {
    const ms = milliseconds('the step', by, Number.NEGATIVE_INFINITY);
    if (ms === 0) throw new SimUsageError('stepClock by 0 changes nothing');
    const [name = ''] = this.#names('stepClock', replica);
    this.#fleet.find(name).skewMs += ms;
    const step = `${ms < 0 ? 'back' : 'forward'} by ${seconds(Math.abs(ms))}`;
    this.#world.journal.begin(`step the clock of ${name} ${step}`, [name])();
  }

  /** `stale`: records stay as they are now. `partial`: each replica sees about half. `down`: queries fail after 5 s. */
  breakDns(fault: DnsFault): LastingFault {
    oneOf('the DNS fault', fault, ['stale', 'partial', 'down']);
    const { names } = this.#world;
    if (!names.hasServices) {
      throw new SimUsageError('breakDns hits nobody: the program joins through no DNS name');
    }
    return this.#lasting(`DNS is ${fault}`, [], names.addFault(fault));
  }

  /** Ends all partitions, broken links and DNS faults. */
  heal(): void {
    for (const fault of this.#faults) fault.heal();
  }

  #drive<T>(work: () => T | Promise<T>): Promise<T> {
    return this.#world.scheduler.drive(work);
  }

  #sleep(ms: number): Promise<void> {
    return this.#world.scheduler.sleep(ms);
  }

  #names(verb: string, refs: ReplicaRef | readonly ReplicaRef[]): readonly string[] {
    const replicas = [refs].flat().map((ref) => this.#fleet.find(ref));
    if (replicas.every(({ removed }) => removed)) {
      throw new SimUsageError(`${verb} hits nobody: name a replica whose machine exists`);
    }
    return replicas.map(({ name }) => name);
  }

  #cut(
    label: string,
    replicas: readonly string[],
    crosses: (from: string, to: string) => boolean,
    options: LinkOptions,
  ): LastingFault {
    checkOptions('a network fault', options, { mode: 0 });
    const mode = oneOf('mode', options.mode ?? 'drop', ['drop', 'reject', 'one-way']);
    const client = this.#world.client.owner.name;
    const rule: Rule = (from, to) => {
      const isCut = crosses(from, to) || (mode !== 'one-way' && crosses(to, from));
      if (!isCut || from === client) return 'open';
      return mode === 'reject' ? 'reject' : 'drop';
    };
    return this.#lasting(`${label} (${mode})`, replicas, this.#world.network.addRule(rule));
  }

  #lasting(label: string, replicas: readonly string[], undo: () => void): LastingFault {
    const end = this.#world.journal.begin(label, replicas);
    const fault = {
      heal: (): void => {
        this.#faults.delete(fault);
        undo();
        end();
      },
    };
    this.#faults.add(fault);
    return fault;
  }
}
