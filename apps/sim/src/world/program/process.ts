import { AsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import type { Random, Timer } from '@ml/runtime';
import { Activity, type Moment } from './activity.ts';
import { LongTurns } from './long-turns.ts';
import { Patches } from './node-patches.ts';
import { ENDED, type Owner, type Scheduler } from './node-scheduler.ts';

/** A machine: a host name and an address. */
export interface Machine {
  readonly name: string;
  readonly address: string;
}

/** How a process ended. */
export type Ending =
  | { readonly type: 'exit'; readonly code: number }
  | { readonly type: 'signal'; readonly signal: string }
  | { readonly type: 'uncaught'; readonly error: unknown }
  | { readonly type: 'lost' };

/** What a {@link SimProcess} starts with. */
export interface ProcessOptions {
  readonly scheduler: Scheduler;
  /** The replica that it runs as. Network faults go by this name. */
  readonly name: string;
  readonly pid: number;
  readonly machine: Machine;
  readonly env: Readonly<Record<string, string>>;
  /** Its wall clock at a virtual time. */
  readonly unixMsAt: (now: number) => number;
  readonly cwd: string;
  readonly onMoment: (owner: SimProcess, moment: Moment) => void;
  readonly print: (stream: 'stdout' | 'stderr', text: string) => void;
}

/** Programs patch Node's classes while they start, so that is looked for after each of their first events. */
const STARTING_EVENTS = 30;
/** A process that reads its clock this often in one instant is waiting for it to change. Each further read takes 1 µs. */
const BUSY_WAIT_READS = 100_000;

/** The event loop of one simulated process: what runs in it and when, what keeps it alive, and how it ends. */
export class SimProcess implements Owner {
  readonly scheduler: Scheduler;
  readonly name: string;
  readonly pid: number;
  readonly env: Record<string, string | undefined>;
  readonly random: Random;
  readonly startedAt: number;
  readonly unixMs: () => number;
  readonly activity: Activity;
  readonly longTurns: LongTurns;
  readonly patches: Patches = new Patches();
  /** How many of its next events are followed by a search for patches. */
  watchedEvents: number = STARTING_EVENTS;
  /** Its variable `TZ`. Undefined if it runs no program. */
  timeZone: string | undefined;
  cwd: string;
  readonly objectUrls: Map<string, unknown> = new Map();
  /** The program's `process`, before the other properties are added. */
  readonly events: EventEmitter & { exitCode?: number } = new EventEmitter();
  machine: Machine;
  ending: Ending | undefined;
  console: Console | undefined;
  /** The CPU time that each timer and I/O callback takes. */
  turnMs = 0;
  /** Whether {@link inContext} has an effect. It costs time, so it waits until a program needs it. */
  keepsContext: boolean = false;
  /** Undoes what the process has registered in the real one, which would keep its whole simulation in memory. */
  readonly cleanups: Set<() => void> = new Set();
  readonly #print: ProcessOptions['print'];
  readonly #onEnd = new Set<(ending: Ending) => void>();
  /** What became due while the event loop was blocked. Node runs timers before I/O. */
  readonly #held = { timers: [] as (() => void)[], io: [] as (() => void)[] };
  /** What waits for a slow CPU. */
  readonly #backlog: (() => void)[] = [];
  #blocks = 0;
  #refs = 0;
  #clockReads = 0;
  #clockReadAt = -1;
  /** The end of its latest busy wait. */
  #busyUntil = 0;
  #exiting: boolean = false;

  constructor(options: ProcessOptions) {
    this.scheduler = options.scheduler;
    this.name = options.name;
    this.pid = options.pid;
    this.machine = options.machine;
    this.env = { ...options.env };
    this.timeZone = options.env['TZ'];
    this.cwd = options.cwd;
    this.unixMs = () => options.unixMsAt(this.readClock());
    this.activity = new Activity(
      () => this.scheduler.now,
      (moment) => options.onMoment(this, moment),
    );
    this.#print = options.print;
    this.random = options.scheduler.random.fork(`process ${options.pid}`);
    this.startedAt = options.scheduler.now;
    this.longTurns = new LongTurns(this.scheduler, this.random, () => this.block());
  }

  /** An overloaded process makes progress, so it does not count as blocked. */
  get blocked(): boolean {
    return this.#blocks > (this.longTurns.isBlocking ? 1 : 0);
  }

  /** Virtual time as the program sees it. It stands still within an event, unless the program waits for it in a loop. */
  readClock(): number {
    const { now } = this.scheduler;
    if (now !== this.#clockReadAt) [this.#clockReadAt, this.#clockReads] = [now, 0];
    if (++this.#clockReads > BUSY_WAIT_READS && this.scheduler.isInside(this)) {
      if (this.#busyUntil <= now) this.#blockWhileBusy();
      this.#busyUntil = Math.max(this.#busyUntil, now) + 0.001;
    }
    return Math.max(now, this.#busyUntil);
  }

  uptimeMs(): number {
    return this.readClock() - this.startedAt;
  }

  /** `URL.createObjectURL()`. */
  createObjectUrl(blob: unknown): string {
    const url = `blob:nodedata:${Buffer.from(this.random.bytes(16)).toString('hex')}`;
    this.objectUrls.set(url, blob);
    return url;
  }

  #blockWhileBusy(): void {
    const unblock = this.block();
    const { scheduler } = this;
    scheduler.after(0, () => scheduler.after(this.#busyUntil - scheduler.now, unblock));
  }

  /** Has the current event followed by a search for patches. */
  watchEvent(): void {
    this.watchedEvents ||= 1;
  }

  print(stream: 'stdout' | 'stderr', text: string): void {
    if (this.ending === undefined) this.#print(stream, text);
  }

  /** Runs code of the program, now or when its event loop is free. An event may enter one process only. */
  run(code: () => void, phase: 'timers' | 'io' = 'io'): void {
    if (this.turnMs === 0 && this.#backlog.length === 0) this.#runNow(code, phase);
    else if (this.#backlog.push(() => this.#runNow(code, phase)) === 1) this.#takeTurn();
  }

  #takeTurn(): void {
    this.scheduler.after(this.turnMs, () => {
      const next = this.#backlog.shift();
      if (this.#backlog.length > 0) this.#takeTurn();
      next?.();
    });
  }

  #runNow(code: () => void, phase: 'timers' | 'io'): void {
    if (this.ending !== undefined) return;
    if (this.#blocks > 0) {
      this.#held[phase].push(code);
      return;
    }
    this.scheduler.enter(this);
    this.guard(code);
  }

  /** Runs code of the program within the current event. What it throws is an uncaught exception. */
  guard(code: () => void): void {
    if (this.ending !== undefined) return;
    try {
      code();
    } catch (error) {
      this.uncaught(error, 'uncaughtException');
    }
  }

  /** A callback that keeps the current AsyncLocalStorage context. */
  inContext<Args extends unknown[], Result>(
    callback: (...args: Args) => Result,
  ): (...args: Args) => Result {
    return this.keepsContext ? AsyncResource.bind(callback) : callback;
  }

  /** A timer, which by itself does not keep the process alive. */
  timer(ms: number, code: () => void): Timer {
    return this.scheduler.afterEntering(ms, () => this.run(code, 'timers'));
  }

  /** Completes an I/O operation after `ms`. The process stays alive until then. */
  complete(ms: number, code: () => void): void {
    const completion = this.inContext(() => {
      this.unref();
      code();
    });
    this.ref();
    this.scheduler.afterEntering(ms, () => this.run(completion));
  }

  /** The outcome of work outside this process, as an I/O operation that completes 1 ms after it. */
  receive<T>(work: PromiseLike<T>): Promise<T> {
    this.ref();
    return new Promise((resolve, reject) => {
      const arrive = (settle: () => void): void => {
        this.complete(1, settle);
        this.unref();
      };
      work.then(
        (value) => arrive(() => resolve(value)),
        (error: unknown) => arrive(() => reject(error)),
      );
    });
  }

  /** The outcome of a computation in Node's thread pool. It takes 1 ms, however long it really takes. */
  compute<T>(work: Promise<T>): Promise<T> {
    this.scheduler.holdFor(work);
    return new Promise((resolve) => this.complete(1, () => resolve(work)));
  }

  ref(): void {
    this.#refs++;
  }

  /** When nothing keeps the process alive any more, it exits. */
  unref(): void {
    if (--this.#refs > 0) return;
    this.timer(0, () => {
      if (this.#refs > 0) return;
      this.events.emit('beforeExit', this.events.exitCode ?? 0);
      if (this.#refs === 0) this.exit(this.events.exitCode ?? 0);
    });
  }

  /** Blocks the event loop until the result is called. The kernel still accepts connections and bytes. */
  block(): () => void {
    this.#blocks++;
    return () => {
      if (--this.#blocks > 0) return;
      for (const phase of ['timers', 'io'] as const) {
        for (const code of this.#held[phase].splice(0)) {
          this.scheduler.after(0, () => this.run(code, phase));
        }
      }
    };
  }

  signal(signal: string): void {
    if (signal === 'SIGKILL' || this.events.listenerCount(signal) === 0) {
      this.end({ type: 'signal', signal });
    } else {
      this.complete(0, () =>
        this.events.emit(signal, signal, Reflect.get(constants.signals, signal)),
      );
    }
  }

  exit(code: number): never {
    if (!this.#exiting) {
      this.#exiting = true;
      this.guard(() => this.events.emit('exit', code));
    }
    this.end({ type: 'exit', code });
    throw ENDED;
  }

  uncaught(error: unknown, origin: 'uncaughtException' | 'unhandledRejection'): void {
    if (error === ENDED || this.ending !== undefined) return;
    try {
      if (origin === 'unhandledRejection' && this.events.emit(origin, error)) return;
      if (!this.events.emit('uncaughtException', error, origin)) throw error;
    } catch (fatal) {
      if (fatal !== ENDED) this.end({ type: 'uncaught', error: fatal });
    }
  }

  /** Calls `listener` when the process ends, unless the result is called before. */
  onEnd(listener: (ending: Ending) => void): () => void {
    this.#onEnd.add(listener);
    return () => this.#onEnd.delete(listener);
  }

  end(ending: Ending): void {
    if (this.ending !== undefined) return;
    this.ending = ending;
    this.#held.timers.length = 0;
    this.#held.io.length = 0;
    this.#backlog.length = 0;
    this.longTurns.setLength(0);
    for (const listener of [...this.#onEnd]) listener(ending);
    this.#onEnd.clear();
    this.release();
  }

  /** Runs the {@link cleanups}: when the process ends, or when its simulation is over. */
  release(): void {
    for (const cleanup of this.cleanups) cleanup();
    this.cleanups.clear();
  }
}

/** Whether a timer, socket or server keeps its process alive: while it is active, unless the program has unref'd it. */
export class KeepAlive {
  readonly #owner: SimProcess;
  #active: boolean = false;
  #wanted: boolean = true;

  constructor(owner: SimProcess) {
    this.#owner = owner;
  }

  get wanted(): boolean {
    return this.#wanted;
  }

  setWanted(wanted: boolean): void {
    this.#set(this.#active, wanted);
  }

  setActive(active: boolean): void {
    this.#set(active, this.#wanted);
  }

  #set(active: boolean, wanted: boolean): void {
    const before = this.#active && this.#wanted;
    this.#active = active;
    this.#wanted = wanted;
    if (active && wanted && !before) this.#owner.ref();
    else if (before && !(active && wanted)) this.#owner.unref();
  }
}
