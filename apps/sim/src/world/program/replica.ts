import { basename } from 'node:path';
import { inspect } from 'node:util';
import type { Cluster } from '@ml/cluster';
import { Deferred } from '@ml/runtime';
import { ProgramError, SimUsageError } from '../../errors.ts';
import { seconds } from '../../format.ts';
import type { Bundle } from './node-bundle.ts';
import { realm } from './node-realm.ts';
import type { Env } from './options.ts';
import type { Ending, Machine, SimProcess } from './process.ts';
import type { Life } from './record.ts';
import type { World } from './world.ts';

/** One copy of the program, on a machine of its own. It keeps its name and address when its process restarts. */
export interface Replica {
  /** `node-0`, `node-1` and so on. Also its host name. */
  readonly name: string;
  /** `10.0.0.1` and up. */
  readonly address: string;
  /** `stopping` lasts from SIGTERM until the process ends. */
  readonly state: 'running' | 'stopping' | 'down';
  /** Whether its event loop is blocked. */
  readonly blocked: boolean;
  /** `cluster.self.id`. Undefined while it is down, and until `joinCluster()` has resolved. */
  readonly memberId: string | undefined;
  /** The ids in its `cluster.members`. Undefined when `memberId` is. */
  readonly members: readonly string[] | undefined;
  /**
   * Calls a function that the program exports, and advances time until it has returned. Arguments and result are copied
   * with `structuredClone`. Rejects with the function's error, or when the process ends or takes more than 10 minutes.
   */
  call<Result = unknown>(name: string, ...args: readonly unknown[]): Promise<Result>;
}

/** A version of the program, as a deploy rolls it out. */
export interface Release {
  readonly bundle: Bundle;
  readonly env: Env;
}

/** One process of a replica. */
interface Run {
  readonly owner: SimProcess;
  readonly life: Life;
  readonly exports: Deferred<Readonly<Record<string, unknown>>>;
  /** Also resolves when the process ends first. */
  readonly ready: Deferred<void>;
  readonly ended: Deferred<void>;
  cluster?: Cluster;
}

const RESTART_MS = 1000;
const PROBE_MS = 100;
const READY_LIMIT_MS = 300_000;
const CALL_LIMIT_MS = 600_000;
const QUOTED_LINES = 5;

/** A {@link Replica} with the controls that a supervisor has. */
export class SupervisedReplica implements Replica {
  readonly name: string;
  release: Release;
  /** How far its wall clock is ahead. */
  skewMs = 0;
  readonly #world: World;
  readonly #index: number;
  readonly #machine: Machine;
  #run: Run | undefined;
  #restart: Disposable | undefined;
  #removed: boolean = false;

  constructor(world: World, index: number, release: Release) {
    this.name = `node-${index}`;
    this.release = release;
    this.#world = world;
    this.#index = index;
    this.#machine = world.network.addMachine(this.name);
  }

  get address(): string {
    return (this.#run?.owner.machine ?? this.#machine).address;
  }

  get state(): Replica['state'] {
    if (this.#run === undefined) return 'down';
    return this.#run.life.stoppingMs === undefined ? 'running' : 'stopping';
  }

  get blocked(): boolean {
    return this.#run?.owner.blocked ?? false;
  }

  get memberId(): string | undefined {
    return this.#run?.cluster?.self.id;
  }

  get members(): readonly string[] | undefined {
    return this.#run?.cluster?.members.map(({ id }) => id);
  }

  /** Whether a load balancer would send it requests. */
  get ready(): boolean {
    return this.state === 'running' && this.#run?.life.readyMs !== undefined;
  }

  /** Whether its machine is gone for good. */
  get removed(): boolean {
    return this.#removed;
  }

  /** Its process. @throws {SimUsageError} while it is down */
  get owner(): SimProcess {
    return this.#current.owner;
  }

  call<Result>(name: string, ...args: readonly unknown[]): Promise<Result> {
    const { scheduler } = this.#world;
    return scheduler.drive(async () => {
      const { owner, exports } = this.#current;
      const copies = realm.structuredClone(args);
      const answer = new Deferred<Result>();
      const fail = (why: string) => (): void =>
        answer.reject(new ProgramError(`${name}() on ${this.name} ${why}`));
      const unwatch = owner.onEnd(fail('did not return, because the process ended'));
      using _limit = scheduler.after(CALL_LIMIT_MS, fail('did not return within 10 minutes'));
      void exports.promise.then((all) => {
        const invoke = async (): Promise<Result> =>
          realm.structuredClone(await exported(all, name)(...copies));
        owner.complete(0, () => {
          invoke().then(
            (result) => answer.resolve(result),
            (error: unknown) => answer.reject(error),
          );
        });
      });
      return await answer.promise.finally(unwatch);
    });
  }

  /** Starts a process. Resolves when it is ready: its top level has run, it listens for HTTP, or its cluster is ready. */
  async start(): Promise<void> {
    const world = this.#world;
    const { scheduler } = world;
    const run = this.#spawn();
    const { owner, life } = run;
    const onReady = (): void => {
      life.readyMs ??= scheduler.now;
      run.ready.resolve();
    };
    world.launch(owner, {
      bundle: this.release.bundle,
      onHttpListening: onReady,
      joining: (options) => world.prepareJoin(owner, options),
      joined(cluster) {
        run.cluster ??= cluster as Cluster; // what joinCluster() returns
        // Waiting with `ready()` would keep the process alive.
        const probe = (): void => {
          if (life.readyMs !== undefined) return;
          if (isJoined(cluster as Cluster)) onReady();
          else owner.timer(PROBE_MS, probe);
        };
        probe();
      },
      loaded(exports) {
        run.exports.resolve(exports);
        onReady();
      },
    });
    using _limit = scheduler.after(READY_LIMIT_MS, () =>
      this.#fail('was not ready after 5 minutes: its top level still awaits something'),
    );
    await run.ready.promise;
  }

  /** Sends SIGTERM, and SIGKILL after the grace period. Resolves when the process has ended. */
  async stop(graceMs: number): Promise<void> {
    this.#restart?.[Symbol.dispose]();
    if (this.#run === undefined) return;
    const { scheduler } = this.#world;
    const { owner, life, ended } = this.#run;
    using _limit = scheduler.after(graceMs, () => owner.signal('SIGKILL'));
    life.stoppingMs ??= scheduler.now;
    owner.signal('SIGTERM');
    await ended.promise;
  }

  /** Takes the machine away. A process that still runs vanishes without closing its connections. */
  remove(): void {
    const { network, sharedMachine } = this.#world;
    this.#removed = true;
    this.#restart?.[Symbol.dispose]();
    this.#run?.owner.end({ type: 'lost' });
    if (this.#machine !== sharedMachine) network.removeMachine(this.#machine);
  }

  get #current(): Run {
    if (this.#run !== undefined) return this.#run;
    throw new SimUsageError(`${this.name} is down; take one of sim.replicas, which are running`);
  }

  #spawn(): Run {
    const world = this.#world;
    const { scheduler, journal } = world;
    const { name, address } = this;
    const { bundle, env } = this.release;
    const given = typeof env === 'function' ? env({ name, address, index: this.#index }) : env;
    const owner = world.spawn(
      {
        name,
        machine: this.#machine,
        env: Object.fromEntries(Object.entries(given).map(([key, value]) => [key, String(value)])),
        unixMs: () => Math.floor(world.startUnixMs + scheduler.now + this.skewMs),
      },
      bundle.stacks,
    );
    const life = { replica: name, address, program: basename(bundle.path), startMs: scheduler.now };
    const run: Run = {
      owner,
      life,
      exports: new Deferred(),
      ready: new Deferred(),
      ended: new Deferred(),
    };
    journal.lives.push(life);
    journal.trace(`${name} starts`);
    world.names.setListed(this.#machine, true);
    owner.onEnd((ending) => this.#onEnd(run, ending, bundle));
    this.#restart?.[Symbol.dispose]();
    this.#run = run;
    return run;
  }

  #onEnd({ life, ready, ended }: Run, ending: Ending, { stacks }: Bundle): void {
    const { scheduler, journal, names, allowsCrashes } = this.#world;
    this.#run = undefined;
    life.endMs = scheduler.now;
    life.end = endText(ending);
    journal.trace(`${this.name} ${life.end}`);
    names.setListed(this.#machine, false);
    ready.resolve();
    ended.resolve();
    const isAskedFor = life.stoppingMs !== undefined;
    if (ending.type === 'uncaught') {
      const text = stacks.mapText(inspect(ending.error));
      if (!allowsCrashes) this.#fail(`crashed: ${text}`, false);
      for (const line of text.split('\n')) journal.log(this.name, 'stderr', line);
    } else if (ending.type !== 'exit' || isAskedFor) {
      return;
    } else if (!allowsCrashes) {
      this.#fail(`exited by itself with code ${ending.code}; if it may, set allowCrashes`);
    }
    if (!isAskedFor) this.#restart = scheduler.after(RESTART_MS, () => void this.start());
  }

  #fail(what: string, quotesLog = true): void {
    const { scheduler, journal, seed } = this.#world;
    const own = quotesLog ? journal.logs.filter(({ replica }) => replica === this.name) : [];
    const quoted = own.slice(-QUOTED_LINES).map(({ text }) => `\n  | ${text}`);
    const when = `at ${seconds(scheduler.now)} with seed ${seed}`;
    scheduler.fail(new ProgramError(`${when}, ${this.name} ${what}${quoted.join('')}`));
  }
}

/** Release f3c18ef has no `status()`. */
function isJoined(cluster: Partial<Cluster>): boolean {
  return cluster.status?.().ready ?? true;
}

function exported(all: Readonly<Record<string, unknown>>, name: string) {
  const found = all[name];
  if (typeof found === 'function') return found;
  const known = Object.keys(all).filter((key) => typeof all[key] === 'function');
  throw new SimUsageError(
    `the program exports no function "${name}"; it exports ${known.join(', ') || 'none'}`,
  );
}

function endText(ending: Ending): string {
  if (ending.type === 'exit') return `exit ${ending.code}`;
  if (ending.type === 'signal') return ending.signal;
  return ending.type === 'lost' ? 'machine lost' : 'uncaught exception';
}
