import {
  AbortedError,
  assertNever,
  Deferred,
  onAbort,
  type Runtime,
  type Timer,
  unknownOption,
} from '@ml/runtime';
import { ClusterOptionsError } from '../errors.ts';
import type { ClusterMember, Members } from '../members/members.ts';
import type { Messages } from '../messages/messages.ts';
import { MAX_AGE_MS } from './core/ballots.ts';
import type { OnceEffect } from './core/context.ts';
import { OnceCore, type OnceInput } from './core/core.ts';
import { keyOf, type StartAgain } from './core/fires.ts';
import { type FireId, MAX_JOB_LENGTH, readMessage } from './core/messages.ts';
import { CLOCK_DIFFERENCE_MS } from './core/voters.ts';
import { FireError, NoMajorityError } from './errors.ts';
import type { Once, OnceOptions } from './types.ts';

/** The topic of all messages about jobs. */
const TOPIC = '@ml/once';
/** The keys of node-cron end with the time of the fire, as `Date.toISOString` writes it. */
const ISO_LENGTH = 24;
/** What node-cron takes as the name of a task without one. It is another one in each process. */
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const DEFAULT_VOTERS = 3;

interface Surroundings {
  readonly runtime: Runtime;
  /** Fires when the cluster is closed. */
  readonly signal: AbortSignal;
}

/** All options. The compiler makes sure that none is missing. */
const OPTIONS: Readonly<Record<keyof OnceOptions, true>> = {
  voters: true,
  rerun: true,
  atMostOnce: true,
  noOverlap: true,
};

/**
 * Runs jobs once in a cluster. @throws {ClusterOptionsError} @throws {HandlerExistsError} when the cluster does so
 * already
 */
export function startOnce(
  cluster: Members & Messages,
  options: OnceOptions,
  surroundings: Surroundings,
): Once {
  check(options);
  return new OnceDriver(cluster, options, surroundings);
}

/** Connects the core to the cluster, the clock and the schedulers. */
class OnceDriver implements Once {
  readonly #cluster: Members & Messages;
  readonly #runtime: Runtime;
  readonly #rerun: OnceOptions['rerun'];
  readonly #core: OnceCore;
  readonly #calls = new Map<string, Deferred<boolean>>();
  /** Keys of the fires that run here. */
  readonly #running = new Set<string>();
  #drained: Deferred<void> | undefined;
  #timer: Timer | undefined;
  #timeoutAt: number | undefined;
  #restarts = 0;
  #closed: boolean = false;

  constructor(
    cluster: Members & Messages,
    options: OnceOptions,
    { runtime, signal }: Surroundings,
  ) {
    const { rerun, voters = DEFAULT_VOTERS, atMostOnce = false, noOverlap = false } = options;
    this.#cluster = cluster;
    this.#runtime = runtime;
    this.#rerun = rerun;
    const { id } = cluster.self;
    this.#core = new OnceCore({
      self: id,
      voters,
      atMostOnce,
      noOverlap,
      random: runtime.random.fork('once'),
    });
    const handler = cluster.handle(TOPIC, (data, from) => this.#receive(data, from));
    onAbort(signal, () => {
      handler[Symbol.dispose]();
      this.#close();
    });
    void this.#watch(signal);
    this.#updateMembers();
  }

  get restarts(): number {
    return this.#restarts;
  }

  async run(job: string, fire: Date, run: () => unknown): Promise<boolean> {
    const id = { job, at: Number(fire) };
    const again = (): void => void this.#runAgain(id, run);
    if (!(await this.#call(id, again))) return false;
    try {
      await run();
    } finally {
      this.#finish(id);
    }
    return true;
  }

  async shouldRun(key: string, _ttlMs: number): Promise<boolean> {
    const id = fireOf(key);
    if (UUID.test(id.job)) {
      throw new FireError('a task', 'it needs the option `name`, the same in all processes');
    }
    const rerun = this.#rerun;
    const again = (): void => void this.#runAgain(id, () => rerun?.(id.job, new Date(id.at)));
    return await this.#call(id, rerun && again);
  }

  onComplete(key: string): void {
    this.#finish(fireOf(key));
  }

  forget(id: string): void {
    this.#turn({ type: 'ended', id });
  }

  async drain(): Promise<void> {
    this.#turn({ type: 'drain' });
    this.#drained ??= new Deferred<void>();
    if (this.#running.size === 0) this.#drained.resolve();
    await this.#drained.promise;
  }

  async #call(id: FireId, again: StartAgain | undefined): Promise<boolean> {
    if (this.#closed) throw new AbortedError(`a vote on ${id.job}`);
    this.#check(id);
    const key = keyOf(id);
    if (this.#calls.has(key)) return false;
    const call = new Deferred<boolean>();
    this.#calls.set(key, call);
    this.#turn({ type: 'call', ...id, again });
    return await call.promise;
  }

  /** @throws {FireError} */
  #check({ job, at }: FireId): void {
    if (job.length > MAX_JOB_LENGTH) {
      throw new FireError(
        `${job.slice(0, 50)}…`,
        `its name has ${job.length} characters; at most ${MAX_JOB_LENGTH} are possible`,
      );
    }
    if (Number.isNaN(at)) throw new FireError(job, 'it needs the time when it is due, as a Date');
    const ageMs = this.#runtime.clock.unixMs() - at;
    if (ageMs > MAX_AGE_MS) {
      throw new FireError(
        job,
        `it was due at ${dateOf({ job, at })}, more than ${MAX_AGE_MS / 1000} s ago`,
      );
    }
    if (ageMs < -CLOCK_DIFFERENCE_MS) {
      throw new FireError(job, `it is due at ${dateOf({ job, at })}, which is not yet`);
    }
  }

  /** Starts a job whose process is gone. */
  async #runAgain(id: FireId, run: () => unknown): Promise<void> {
    const { log } = this.#runtime;
    const { job } = id;
    this.#restarts++;
    log.warn({ job, due: dateOf(id) }, 'running a job again, because its process is gone');
    try {
      await run();
    } catch (err) {
      log.error({ job, due: dateOf(id), err }, 'a job that was run again has failed');
    } finally {
      this.#finish(id);
    }
  }

  #finish(id: FireId): void {
    this.#turn({ type: 'finished', ...id });
    this.#running.delete(keyOf(id));
    if (this.#running.size === 0) this.#drained?.resolve();
  }

  #receive(data: unknown, from: ClusterMember): void {
    const message = readMessage(data);
    if (message !== undefined) this.#turn({ type: 'message', from: from.id, message });
    else this.#runtime.log.warn({ from: from.id }, 'ignored a bad message about a job');
  }

  async #watch(signal: AbortSignal): Promise<void> {
    for await (const event of this.#cluster.events()) {
      if (signal.aborted) return;
      if (event.type === 'leave' && (event.reason !== 'dead' || event.refused)) {
        this.#turn({ type: 'ended', id: event.member.id });
      }
      this.#updateMembers();
    }
  }

  #updateMembers(): void {
    this.#turn({ type: 'members', living: this.#cluster.members.map(({ id }) => id) });
  }

  #turn(input: OnceInput): void {
    if (this.#closed) return;
    const { clock, timers } = this.#runtime;
    const moment = { now: clock.now(), unixMs: clock.unixMs() };
    for (const effect of this.#core.handle(moment, input)) this.#do(effect);
    const next = this.#core.nextTimeout;
    if (next === this.#timeoutAt) return;
    this.#timeoutAt = next;
    this.#timer?.[Symbol.dispose]();
    this.#timer = timers.after(next - moment.now, () => {
      this.#timeoutAt = undefined;
      this.#turn({ type: 'timeout' });
    });
  }

  #do(effect: OnceEffect): void {
    switch (effect.type) {
      case 'send':
        for (const member of this.#cluster.members) {
          if (effect.to.includes(member.id)) this.#cluster.send(member, TOPIC, effect.message);
        }
        return;
      case 'answer':
        this.#answer(effect);
        return;
      case 'restart':
        this.#running.add(keyOf(effect));
        effect.again();
        return;
      case 'abandoned':
        this.#runtime.log.error(
          { job: effect.job, due: dateOf(effect) },
          'a job was interrupted, and too few processes could be reached to run it again',
        );
        return;
      default:
        assertNever(effect);
    }
  }

  #answer({ job, at, verdict }: Extract<OnceEffect, { type: 'answer' }>): void {
    const key = keyOf({ job, at });
    const call = this.#calls.get(key);
    this.#calls.delete(key);
    if (verdict.type === 'run') this.#running.add(key);
    if (verdict.type === 'noMajority') {
      const alone = this.#cluster.members.length === 1;
      call?.reject(new NoMajorityError(`${job} of ${dateOf({ job, at })}`, verdict, alone));
    } else call?.resolve(verdict.type === 'run');
    if (verdict.type === 'run' && verdict.attempt > 0) this.#restarts++;
  }

  #close(): void {
    this.#closed = true;
    this.#timer?.[Symbol.dispose]();
    for (const call of this.#calls.values()) call.reject(new AbortedError('a vote'));
    this.#calls.clear();
  }
}

/** @throws {ClusterOptionsError} */
function check(options: OnceOptions): void {
  const wrong = unknownOption(options, Object.keys(OPTIONS));
  if (wrong !== undefined) throw new ClusterOptionsError(`once: ${wrong}`);
  const { voters = DEFAULT_VOTERS } = options;
  if (!Number.isInteger(voters) || voters < 1) {
    throw new ClusterOptionsError(
      `once: voters is the ${typeof voters} ${voters}; use the number of your processes`,
    );
  }
}

/** Takes a key of node-cron apart: the name of the task, a colon and the time. */
function fireOf(key: string): FireId {
  return { job: key.slice(0, -ISO_LENGTH - 1), at: Date.parse(key.slice(-ISO_LENGTH)) };
}

function dateOf({ at }: FireId): string {
  return new Date(at).toISOString();
}
