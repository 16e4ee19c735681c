import { isProven } from '../../consensus/core/configuration.ts';
import { Consensus } from '../../consensus/core/consensus.ts';
import type { ConsensusOptions, Time } from '../../consensus/core/context.ts';
import type { Application, Proposer } from '../../consensus/core/document.ts';
import { Grants, type Reply } from './grants.ts';
import { RequestSender } from './request-sender.ts';
import { Requests, type RunEvent } from './requests.ts';
import { type Claim, isActive, isOpen, keyOf, type Outcome, type Run, type RunId } from './run.ts';
import { RunTable, type TableChange } from './run-table.ts';

export interface JobsCoreOptions extends ConsensusOptions {
  readonly leaseMs: number;
}

/** The table of runs as the replicated state of a consensus group: see docs/cluster/design/jobs.md. */
export class JobsCore implements Application {
  readonly consensus: Consensus;
  readonly #leaseMs: number;
  readonly #requests: Requests;
  readonly #sender: RequestSender;
  /** Records that are not known to be committed, with the index of the entry that wrote them. */
  readonly #uncommitted = new Map<string, { readonly id: RunId; readonly index: number }>();
  #table = new RunTable();
  #events: RunEvent[] = [];
  #renewedAt = 0;

  constructor(options: JobsCoreOptions, time: Time) {
    this.consensus = new Consensus(options, time, this);
    this.#leaseMs = options.leaseMs;
    this.#requests = new Requests(options.id, (event) => void this.#events.push(event));
    this.#sender = new RequestSender(this.consensus, this.#requests);
  }

  get isFull(): boolean {
    return this.#table.isFull;
  }

  get isIdle(): boolean {
    return this.#requests.isEmpty;
  }

  get dueAt(): number {
    return this.#sender.dueAt;
  }

  history(job?: string): readonly Run[] {
    return this.#table.list(job);
  }

  /** What has happened to runs since the last call. Call it after each flush. */
  takeEvents(): readonly RunEvent[] {
    this.#expire();
    const events = this.#events;
    this.#events = [];
    return events;
  }

  claim(claim: Claim): void {
    const key = keyOf(claim);
    const isNew = !this.#requests.claims.has(key);
    this.#requests.claims.set(key, claim);
    if (!isNew) return;
    const run = this.#table.get(claim);
    const isDecided = run !== undefined && run.state !== 'interrupted';
    if (!isDecided) this.#sender.claim(claim);
    else if (!this.#uncommitted.has(key)) this.#observe(run);
  }

  withdraw(run: RunId): void {
    this.#requests.claims.delete(keyOf(run));
  }

  report(id: RunId, outcome: Outcome): void {
    this.#sender.report(this.#requests.report(id, outcome));
    // If the run has ended elsewhere, no later record will come to answer the report.
    const run = this.#table.get(id);
    if (run !== undefined && !isOpen(run) && !this.#uncommitted.has(keyOf(id))) this.#observe(run);
  }

  apply(change: TableChange): void {
    this.#table.apply(change);
    this.#awaitCommit(change.runs, this.consensus.index);
  }

  restore(snapshot: TableChange): void {
    const before = [...[...this.#uncommitted.values()].map(({ id }) => id), ...this.#table.open];
    this.#table = new RunTable();
    this.#table.apply(snapshot);
    this.#awaitCommit([...before, ...snapshot.runs], this.consensus.index);
  }

  snapshot(): TableChange {
    return this.#table.snapshot();
  }

  combine(changes: readonly TableChange[]): TableChange {
    const table = this.#table;
    return {
      ...table.unchanged,
      runs: changes.flatMap(({ runs }) => runs).filter((run) => table.get(run) === run),
      pruned: changes.flatMap(({ pruned }) => pruned),
    };
  }

  leaseHolders(): ReadonlySet<string> {
    return new Set([...this.#table.open].filter(isActive).map(({ runner }) => runner));
  }

  lead(reply: (to: string, reply: Reply) => void): Proposer {
    const { time, peers } = this.consensus;
    return new Grants({
      time,
      peers,
      reply,
      table: this.#table,
      emit: (event) => void this.#events.push(event),
      onWritten: (runs, index) => this.#awaitCommit(runs, index),
    });
  }

  onReply({ runs, reason }: Reply): void {
    for (const run of runs) {
      if (this.#requests.claims.has(keyOf(run))) this.#requests.refuse(run, reason);
    }
  }

  /**
   * After a pause of this process, the leader's message may be as old as the pause. So expire the leases first, unless
   * this process is the group's only member.
   */
  onHeard(): void {
    if (this.consensus.configuration?.members.length !== 1) this.#expire();
    this.#renewedAt = this.consensus.time.monotonicMs;
  }

  sendRequests(repeats: boolean): void {
    this.#sender.send(repeats, this.#table);
  }

  /** Passes on the records that are now committed. An uncommitted record never starts a run or answers a call. */
  onCommit(commitIndex: number): void {
    for (const [key, { id, index }] of this.#uncommitted) {
      if (index > commitIndex) continue;
      this.#uncommitted.delete(key);
      const run = this.#table.get(id);
      if (run !== undefined) this.#observe(run);
      else if (!this.#requests.claims.has(key)) this.#requests.refuse(id, 'pruned');
    }
  }

  #awaitCommit(runs: readonly RunId[], index: number): void {
    for (const id of runs) this.#uncommitted.set(keyOf(id), { id, index });
  }

  #observe(run: Run): void {
    const { configuration } = this.consensus;
    // A new group can inherit a grant that an earlier group never committed, so an `atMostOnce` run checks the proof
    // again.
    const mayStart =
      !run.atMostOnce || (configuration !== undefined && isProven(configuration, run.at));
    this.#sender.report(this.#requests.observe(run, mayStart));
  }

  #expire(): void {
    if (this.consensus.time.monotonicMs - this.#renewedAt <= this.#leaseMs) return;
    for (const run of this.#requests.held.values()) this.#events.push({ type: 'expired', run });
  }
}
