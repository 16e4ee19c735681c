import { Consensus } from '../../consensus/core/consensus.ts';
import type { ConsensusOptions, Time } from '../../consensus/core/context.ts';
import type { Application, Proposer } from '../../consensus/core/document.ts';
import type { LockClaim, LockEvent } from '../arbiter.ts';
import { LockGrants } from './grants.ts';
import { LockTable, type LockUpdate } from './lock-table.ts';
import type { Reply } from './messages.ts';
import { Session } from './session.ts';

export interface LocksCoreOptions extends ConsensusOptions {
  readonly leaseMs: number;
}

/** The table of locks as the replicated state of a consensus group: see docs/cluster/design/locks.md. */
export class LocksCore implements Application {
  readonly consensus: Consensus;
  readonly #options: LocksCoreOptions;
  readonly #session: Session;
  /**
   * The ids of this process's tickets (see `Ticket`) with uncommitted changes, and the index of the last log entry that
   * changed each.
   */
  readonly #uncommitted = new Map<number, number>();
  /** Renewals of this process's lease that wait for their commit, the oldest first. */
  #renewals: { readonly sequence: number; readonly index: number; readonly leaseMs: number }[] = [];
  /** The entry that last changed the epoch, until it is committed. */
  #epochIndex: number | undefined;
  #table = new LockTable();

  constructor(options: LocksCoreOptions, time: Time) {
    this.consensus = new Consensus(options, time, this);
    this.#options = options;
    this.#session = new Session(this.consensus, options.leaseMs);
  }

  get isIdle(): boolean {
    return this.#session.isIdle;
  }

  get dueAt(): number {
    return this.#session.dueAt;
  }

  get isRecovering(): boolean {
    return this.#table.epoch.isRecovering;
  }

  /** Until when nobody else can get the locks that this process holds, as `Time.monotonicMs`. */
  get validUntil(): number {
    return this.#session.validUntil;
  }

  /** The lease to ask for from now on. */
  setLease(leaseMs: number): void {
    this.#session.setLease(leaseMs);
  }

  acquire(claim: LockClaim): void {
    this.#session.acquire(claim);
  }

  release(id: number): void {
    this.#session.release(id);
  }

  /** What has happened to claims since the last call. Call it after each flush. */
  takeEvents(): readonly LockEvent[] {
    return this.#session.takeEvents();
  }

  apply(update: LockUpdate): void {
    if (update.epoch !== undefined) this.#table.setEpoch(update.epoch);
    for (const ticket of update.operations) this.#table.put(ticket);
    this.#awaitCommit(update, this.consensus.index);
  }

  restore(snapshot: LockUpdate): void {
    this.#table = new LockTable();
    this.#renewals = [];
    this.apply(snapshot);
  }

  snapshot(): LockUpdate {
    return this.#table.snapshot();
  }

  combine(updates: readonly LockUpdate[]): LockUpdate {
    const epoch = updates.findLast((update) => update.epoch)?.epoch;
    return {
      operations: updates.flatMap(({ operations }) => operations),
      renewals: updates.flatMap(({ renewals }) => renewals),
      ...(epoch && { epoch }),
    };
  }

  leaseHolders(): ReadonlySet<string> {
    return new Set(this.#table.byMember.keys());
  }

  lead(reply: (to: string, reply: Reply) => void): Proposer {
    return new LockGrants({
      consensus: this.consensus,
      table: this.#table,
      leaseMs: this.#options.leaseMs,
      reply,
      onWritten: (update, index) => this.#awaitCommit(update, index),
    });
  }

  onReply({ refusals, sequence }: Reply): void {
    for (const refusal of refusals) this.#session.refuse(refusal, sequence);
  }

  /** A heartbeat can be delayed, so only a committed renewal extends the lease. */
  onHeard(): void {}

  sendRequests(repeats: boolean, hasNewLeader: boolean): void {
    if (hasNewLeader) this.#session.forgetRefusals();
    const { group, isRecovering } = this.#table.epoch;
    const hasSeen = isRecovering && this.#epochIndex === undefined;
    this.#session.send(repeats, hasSeen ? group : undefined);
  }

  /**
   * Passes the committed changes to the session. A ticket is read only when its last change is committed, so the
   * session never sees an uncommitted state.
   */
  onCommit(commitIndex: number): void {
    const session = this.#session;
    session.expire();
    for (const [id, index] of this.#uncommitted) {
      if (index > commitIndex) continue;
      this.#uncommitted.delete(id);
      session.observe(id, this.#table.ticket(this.#options.id, id));
    }
    if (this.#epochIndex !== undefined && this.#epochIndex <= commitIndex) {
      this.#epochIndex = undefined;
      session.resend();
    }
    const renewal = this.#renewals.findLast(({ index }) => index <= commitIndex);
    if (renewal === undefined) return;
    this.#renewals = this.#renewals.filter(({ index }) => index > commitIndex);
    session.renew(renewal.sequence, renewal.leaseMs);
  }

  #awaitCommit({ epoch, operations, renewals }: LockUpdate, index: number): void {
    const { id: self } = this.#options;
    if (epoch !== undefined) {
      this.#epochIndex = index;
      this.#renewals = [];
      for (const id of [...this.#uncommitted.keys(), ...this.#session.reconsider()])
        this.#uncommitted.set(id, index);
    }
    for (const { member, id } of operations) if (member === self) this.#uncommitted.set(id, index);
    for (const { member, sequence } of renewals) {
      if (member !== self) continue;
      // Use the lease that is written in the tickets, because a leader may not have lengthened it to the one that this
      // process asked for.
      const leaseMs = this.#table.leaseOf(self) || this.#options.leaseMs;
      this.#renewals.push({ sequence, index, leaseMs });
    }
  }
}
