import { Deferred, LimitedLog, onAbort, type Timer } from '@ml/runtime';
import { formatAddress } from '@ml/transport';
import type { Arbiter } from './arbiter.ts';
import type { Effect, RunEvent } from './core/context.ts';
import { type Input, JobsCore, type Moment, type Obstacle } from './core/core.ts';
import { isMessage } from './core/messages.ts';
import type { Claim, Outcome, Run, RunId } from './core/run.ts';
import { Discovery } from './discovery.ts';
import { describeMinority, NoMajorityError } from './errors.ts';
import type { Hindrance } from './hindrance.ts';
import { DEFAULT_LEASE_MS } from './options.ts';
import type { Peers } from './peers.ts';
import type { Surroundings } from './surroundings.ts';
import type { AnyOnceOptions } from './types.ts';

/** The name holds the version of the protocol. */
const TOPIC = '@ml/jobs/1';
/** Time between rounds of discovery, while a group is wanted and once there is one. */
const SURVEY_MS = 1000;
const SETTLED_SURVEY_MS = 10_000;
/** The time between rounds once the members have not changed for as long. DNS reflects a change within seconds. */
const CALM_MS = 60_000;
const LOG_INTERVAL_MS = 60_000;

const ADVICE: Readonly<Record<Obstacle['type'], string>> = {
  starting:
    'The processes are still finding each other, which takes 2 s, or 15 s for a single one. If others run, check join and label',
  noQuorum:
    'Restore the connection. If those processes are gone for good, remove them from join or DNS, or pass each name to once.forget()',
  tooFew:
    'If other processes run, check join and label. Otherwise start more, or set voters to how many there are',
  unproven:
    'atMostOnce jobs wait until these processes return or are known to have ended. Once you are sure that they have, pass each name to once.forget()',
  full: 'Too many runs are open at once: their records fill 14 MiB',
};

/** Connects the core to messages, discovery and timers. */
export class Quorum implements Arbiter {
  readonly #surroundings: Surroundings;
  readonly #peers: Peers;
  readonly #onEvent: (event: RunEvent) => void;
  readonly #core: JobsCore;
  readonly #discovery: Discovery;
  readonly #log: LimitedLog;
  readonly #hasAtMostOnce: boolean;
  readonly #left = new Deferred<void>();
  #isStopped: boolean = false;
  #isFlushQueued: boolean = false;
  #timer: Timer | undefined;
  #isSurveying: boolean = false;
  #surveyedAt: number = Number.NEGATIVE_INFINITY;
  /** Whether members have come or gone since the last round of discovery began. */
  #hasChanged: boolean = true;
  /** When the last round began that followed a change, or that sought proof. */
  #busyAt = 0;

  constructor(
    surroundings: Surroundings,
    options: AnyOnceOptions,
    peers: Peers,
    onEvent: (event: RunEvent) => void,
  ) {
    const { runtime, members, messages, signal } = surroundings;
    this.#surroundings = surroundings;
    this.#peers = peers;
    this.#onEvent = onEvent;
    this.#log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
    this.#discovery = new Discovery(surroundings);
    this.#hasAtMostOnce = Boolean(options.atMostOnce);
    this.#core = new JobsCore({
      id: members.self.id,
      address: formatAddress(members.peer.address),
      voters: options.voters,
      needsProof: options.atMostOnce === true,
      leaseMs: options.leaseMs ?? DEFAULT_LEASE_MS,
      random: runtime.random.fork('jobs'),
    });
    const handler = messages.handle(TOPIC, (message, { id: from }) => {
      if (!isMessage(message)) {
        this.#log.warn({ member: from }, 'ignored an invalid message about jobs', from);
        return;
      }
      peers.hear(from);
      this.#step({ type: 'message', from, message });
    });
    onAbort(signal, () => {
      handler[Symbol.dispose]();
      this.#stop();
    });
  }

  claim(claim: Claim): void {
    this.#step({ type: 'claim', claim });
  }

  withdraw(run: RunId): void {
    this.#step({ type: 'withdraw', run });
  }

  report(run: RunId, outcome: Outcome): void {
    this.#step({ type: 'report', run, outcome });
  }

  hindrance(atMostOnce: boolean): Hindrance | undefined {
    const obstacle = this.#core.obstacle(atMostOnce);
    if (obstacle === undefined) return undefined;
    const { type } = obstacle;
    const minority =
      'absent' in obstacle
        ? { votes: obstacle.present, needed: obstacle.needed, silent: obstacle.absent }
        : { votes: 0, needed: 0, silent: [] };
    // The usual advice is to remove dead processes from DNS, but atMostOnce jobs need proof that they have ended.
    const advice = ADVICE[atMostOnce && type === 'noQuorum' ? 'unproven' : type];
    return {
      text: `${describeMinority(minority)}${advice}`,
      // A group that becomes proven refuses the runs that were due before.
      isFinal: atMostOnce && (type === 'unproven' || type === 'tooFew'),
      error: (run) => new NoMajorityError(run, minority, advice),
    };
  }

  recent(): readonly Run[] {
    return this.#core.history();
  }

  async history(job: string | undefined): Promise<readonly Run[]> {
    return this.#core.history(job);
  }

  forget(name: string): void {
    this.#step({ type: 'forget', name });
  }

  leave(): Promise<void> {
    this.#step({ type: 'leave' });
    return this.#left.promise;
  }

  onPeersChanged(): void {
    this.#hasChanged = true;
    this.#step({ type: 'view', view: this.#peers.view });
  }

  onDown(id: string, how: Extract<Input, { type: 'down' }>['how']): void {
    this.#step({ type: 'down', id, how });
  }

  get #moment(): Moment {
    const { clock } = this.#surroundings.runtime;
    return { now: clock.now(), unixMs: clock.unixMs() };
  }

  #step(input: Input): void {
    if (this.#isStopped) return;
    this.#core.step(this.#moment, input);
    if (this.#isFlushQueued) return;
    this.#isFlushQueued = true;
    // All calls and messages of one turn share a batch.
    void Promise.resolve().then(() => {
      this.#isFlushQueued = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#isStopped) return;
    const moment = this.#moment;
    const effects = this.#core.flush(moment);
    const { idleMs } = this.#core;
    const leftMs = (this.#timer?.deadline ?? Number.POSITIVE_INFINITY) - moment.now;
    // A timer that fires somewhat early is harmless, and cheaper than a new one for each message.
    if (leftMs > idleMs + 1 || leftMs < idleMs / 2) {
      this.#timer?.[Symbol.dispose]();
      this.#timer = this.#surroundings.runtime.timers.after(Math.max(1, idleMs), () => {
        this.#timer = undefined;
        this.#flush();
      });
    }
    // Messages first: a job that blocks the event loop must not hold them back.
    for (const effect of effects) if (effect.type === 'send') this.#send(effect);
    for (const effect of effects) if (effect.type !== 'send') this.#apply(effect);
    void this.#survey(moment.now);
  }

  /** Messages to members that gossip has lost are not queued: they would arrive stale. */
  #send({ to, message, isRoutine }: Extract<Effect, { type: 'send' }>): void {
    const { members, messages } = this.#surroundings;
    const living = to.filter((id) => members.get(id) !== undefined);
    try {
      messages.multicast(living, TOPIC, message, isRoutine);
    } catch (err) {
      this.#log.error({ err }, 'a message about jobs could not be sent');
    }
  }

  #apply(effect: Exclude<Effect, { type: 'send' }>): void {
    const { log } = this.#surroundings.runtime;
    switch (effect.type) {
      case 'founded':
        if (effect.without.length === 0) log.info({}, 'formed a quorum for jobs');
        else
          log.warn({ without: effect.without }, 'forming a quorum for jobs without some processes');
        return;
      case 'left':
        this.#stop();
        return;
      default:
        this.#onEvent(effect);
    }
  }

  async #survey(now: number): Promise<void> {
    const { isSettled } = this.#core;
    // Only `atMostOnce` jobs need proof about processes that the group has already gone on without.
    const seeksProof = !isSettled || (this.#hasAtMostOnce && !this.#core.isProven);
    const settledMs =
      seeksProof || this.#surveyedAt - this.#busyAt < CALM_MS ? SETTLED_SURVEY_MS : CALM_MS;
    const intervalMs = isSettled && !this.#hasChanged ? settledMs : SURVEY_MS;
    if (this.#isSurveying || this.#isStopped || now - this.#surveyedAt < intervalMs) return;
    this.#isSurveying = true;
    if (this.#hasChanged || seeksProof) this.#busyAt = now;
    this.#hasChanged = false;
    this.#surveyedAt = now;
    const { members, unproven } = this.#core.known;
    const known = seeksProof ? [...members, ...unproven, ...this.#peers.view.predecessors] : [];
    const survey = await this.#discovery.survey(known, seeksProof);
    this.#isSurveying = false;
    this.#step({ type: 'survey', survey });
  }

  #stop(): void {
    this.#isStopped = true;
    this.#timer?.[Symbol.dispose]();
    this.#left.resolve();
  }
}
