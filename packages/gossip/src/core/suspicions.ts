import type { CoreContext } from './context.ts';
import { type SuspicionPlan, suspicionPlan, suspicionTimeoutMs } from './formulas.ts';
import type { MemberEntry } from './member-table.ts';
import type { TimerRow } from './timer-table.ts';

/**
 * A suspicion that has timed out does not end while the transport has evidence that the member may be running. That
 * evidence is checked again at this interval.
 */
const RECHECK_MS = 100;

/** The suspicion of one member: who accuses it, and when it ends. */
export class Suspicion {
  readonly plan: SuspicionPlan;
  readonly startedAt: number;
  readonly #accusers: string[];
  #notBefore = Number.NEGATIVE_INFINITY;

  constructor(plan: SuspicionPlan, accuser: string, now: number) {
    this.plan = plan;
    this.startedAt = now;
    this.#accusers = [accuser];
  }

  /** How many members have confirmed the first accusation, at most as many as the plan wants. */
  get confirmations(): number {
    return this.#accusers.length - 1;
  }

  get deadline(): number {
    const timeoutMs = suspicionTimeoutMs(this.plan, this.confirmations);
    return Math.max(this.startedAt + timeoutMs, this.#notBefore);
  }

  /** Keeps confirmations from moving the deadline before `until`. */
  holdUntil(until: number): void {
    this.#notBefore = Math.min(until, this.startedAt + suspicionTimeoutMs(this.plan, 0));
  }

  /** Adds an accuser, which brings the deadline closer. False if it accused before, or if no more are wanted. */
  confirm(accuser: string): boolean {
    if (this.confirmations >= this.plan.confirmations) return false;
    if (this.#accusers.includes(accuser)) return false;
    this.#accusers.push(accuser);
    return true;
  }
}

/** All suspicions that this member has now, with their timers. Lifeguard §IV-B, G-7 */
export class Suspicions {
  readonly #context: CoreContext;
  readonly #running = new Map<MemberEntry, { suspicion: Suspicion; timer: TimerRow }>();
  readonly #verifying = new Set<Suspicion>();
  readonly #onTimeout: (now: number, entry: MemberEntry) => void;
  /** After a pause of this process, no suspicion ends before this time, unless it has already lasted twice its timeout. */
  #notBefore = 0;

  /** `onTimeout` is called when a member did not refute in time. */
  constructor(context: CoreContext, onTimeout: (now: number, entry: MemberEntry) => void) {
    this.#context = context;
    this.#onTimeout = onTimeout;
  }

  start(now: number, entry: MemberEntry, accuser: string): Suspicion {
    const { config, members } = this.#context;
    const plan = suspicionPlan(
      { ...config, dynamic: config.lifeguard.dynamicSuspicion },
      members.size,
      config.suspicionCountsOnlyAlive ? members.live : members.size,
    );
    const suspicion = new Suspicion(plan, accuser, now);
    this.#run(entry, suspicion);
    return suspicion;
  }

  /**
   * Counts a confirmation, and returns the member's suspicion. Undefined if there is no suspicion or the confirmation
   * does not count.
   */
  confirm(now: number, entry: MemberEntry, accuser: string): Suspicion | undefined {
    const suspicion = this.#running.get(entry)?.suspicion;
    if (suspicion?.confirm(accuser) !== true) return undefined;
    const { newsAtOnce, probeIntervalMs } = this.#context.config;
    // The first confirmation can shorten the timeout so much that it has already passed. The suspect then gets one more
    // probe interval to refute. Our own accusation may have been lost, and the "confirmation" may be a peer that has
    // just copied our suspicion in a push/pull. In that case the suspect is only now hearing of it. G-87
    if (newsAtOnce && suspicion.confirmations === 1 && suspicion.deadline <= now)
      suspicion.holdUntil(now + probeIntervalMs);
    this.#run(entry, suspicion);
    return suspicion;
  }

  /** Ends the suspicion of this member, and returns it if there was one. */
  end(entry: MemberEntry): Suspicion | undefined {
    const running = this.#running.get(entry);
    this.#context.timers.cancel(running?.timer);
    this.#running.delete(entry);
    return running?.suspicion;
  }

  /** Lets no suspicion end before `until`, unless it has already lasted twice its timeout. */
  postpone(until: number): void {
    this.#notBefore = until;
  }

  /** Pings a suspect over a stream, and declares it dead unless it answers. G-78 */
  verify(now: number, entry: MemberEntry): void {
    const { verifier, liveness, config, emit } = this.#context;
    const suspicion = this.#running.get(entry)?.suspicion;
    if (suspicion === undefined || this.#verifying.has(suspicion)) return;
    this.#verifying.add(suspicion);
    verifier.verify(now, entry.identity, (at, isRunning) => {
      this.#verifying.delete(suspicion);
      if (this.#running.get(entry)?.suspicion !== suspicion) return;
      if (!isRunning && liveness(entry.identity) === undefined) {
        this.#onTimeout(at, entry);
        return;
      }
      this.#run(entry, suspicion, at + config.suspicionMult * config.probeIntervalMs + RECHECK_MS);
      // The suspect may be running, so a push/pull fetches its refutation. If it has refuted already, its full state
      // says so. If not, our full state tells it of the suspicion, and it refutes then.
      emit({ type: 'pushPull', to: [entry.identity.address] });
    });
  }

  #run(entry: MemberEntry, suspicion: Suspicion, at = this.#endOf(entry, suspicion)): void {
    const { timers, liveness, verifier } = this.#context;
    this.end(entry);
    const timer = timers.set(at, (now) => {
      const evidence = liveness(entry.identity);
      if (evidence !== 'slow' && now < this.#endOf(entry, suspicion))
        this.#extend(entry, suspicion);
      else if (evidence !== undefined) this.#run(entry, suspicion, now + RECHECK_MS);
      else if (verifier.isNeeded(entry.identity.address)) this.verify(now, entry);
      else this.#onTimeout(now, entry);
    });
    this.#running.set(entry, { suspicion, timer });
  }

  /** The deadline has moved while the timer ran: the member was heard, or this process was paused. */
  #extend(entry: MemberEntry, suspicion: Suspicion): void {
    this.#run(entry, suspicion);
    const isHeard = this.#heardAt(entry, suspicion) > suspicion.startedAt;
    // A suspect that is still sending must have refuted, but that message may have been lost. Its full state contains
    // the refutation too.
    if (isHeard) this.#context.emit({ type: 'pushPull', to: [entry.identity.address] });
  }

  /**
   * When to declare the member dead: once it has been silent for a whole suspicion timeout. A pause of this process
   * postpones that time, but by at most one more timeout.
   */
  #endOf(entry: MemberEntry, suspicion: Suspicion): number {
    const { startedAt, deadline } = suspicion;
    const limitMs = deadline - startedAt;
    const silentUntil = this.#heardAt(entry, suspicion) + limitMs;
    const pausedUntil = Math.min(this.#notBefore, deadline + limitMs);
    return Math.max(deadline, silentUntil, pausedUntil);
  }

  /** When the member was last heard, but not before the suspicion began. */
  #heardAt({ identity }: MemberEntry, { startedAt }: Suspicion): number {
    return Math.max(startedAt, this.#context.heardAt(identity) ?? startedAt);
  }
}
