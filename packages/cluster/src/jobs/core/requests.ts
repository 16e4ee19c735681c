import {
  type Claim,
  isActive,
  keyOf,
  type Outcome,
  type Refusal,
  type Report,
  type Run,
  type RunId,
  reported,
} from './run.ts';

/** What the quorum or the store tells the process about runs. */
export type RunEvent =
  /** This process is to start the run. */
  | { readonly type: 'granted'; readonly run: Run }
  /** The committed record of a run that this process does not hold. */
  | { readonly type: 'recorded'; readonly run: Run }
  /** A finished run from the history of a store. */
  | { readonly type: 'seen'; readonly run: Run }
  | { readonly type: 'refused'; readonly run: RunId; readonly reason: Refusal }
  /** The lease of a run in this process could not be renewed. */
  | { readonly type: 'expired'; readonly run: RunId }
  /** This process has decided that a run is lost or skipped. Only one process gets the event. */
  | { readonly type: 'dropped'; readonly run: Run }
  /** Two groups have met, and each had started the run. */
  | { readonly type: 'doubled'; readonly run: Run; readonly other: string };

/**
 * What one process has asked of the quorum or the store, and which runs it holds. Requests stay here until a record answers
 * them, so they can be repeated after any loss.
 */
export class Requests {
  readonly claims: Map<string, Claim> = new Map();
  readonly reports: Map<string, Report> = new Map();
  /** Granted, and not yet reported as ended. */
  readonly held: Map<string, Run> = new Map();
  readonly #self: string;
  readonly #emit: (event: RunEvent) => void;

  constructor(self: string, emit: (event: RunEvent) => void) {
    this.#self = self;
    this.#emit = emit;
  }

  get isEmpty(): boolean {
    return this.claims.size + this.reports.size + this.held.size === 0;
  }

  /** Queues the outcome of a run that this process holds. */
  report(id: RunId, outcome: Outcome): Report | undefined {
    const key = keyOf(id);
    const run = this.held.get(key);
    if (outcome !== 'overdue') this.held.delete(key);
    return run && this.#queue(run, outcome);
  }

  refuse(id: RunId, reason: Refusal): void {
    this.claims.delete(keyOf(id));
    this.#emit({ type: 'refused', run: id, reason });
  }

  /**
   * Handles the committed record of a run. If the record grants this process a run that it will not start, returns the
   * report that gives the run back.
   *
   * @param mayStart false if a grant to this process is not safe to use
   */
  observe(run: Run, mayStart: boolean): Report | undefined {
    const key = keyOf(run);
    const report = this.reports.get(key);
    if (report && reported(run, this.#self, report, 0) === undefined) this.reports.delete(key);
    const isOurs = isActive(run) && run.runner === this.#self;
    // The claim on an interrupted run stands until somebody has taken it over.
    const wasWanted = run.state !== 'interrupted' && this.claims.delete(key);
    if (isOurs && this.held.get(key)?.attempt === run.attempt) return undefined;
    if (!isOurs || this.reports.has(key) || this.held.has(key)) {
      this.#emit({ type: 'recorded', run });
      return undefined;
    }
    if (wasWanted && mayStart) {
      this.held.set(key, run);
      this.#emit({ type: 'granted', run });
      return undefined;
    }
    if (wasWanted) this.#emit({ type: 'refused', run, reason: 'unproven' });
    return this.#queue(run, 'unused');
  }

  #queue({ job, at, attempt, startedAt, token }: Run, outcome: Outcome): Report {
    const report = { job, at, attempt, outcome, startedAt, ...(token !== undefined && { token }) };
    this.reports.set(keyOf(report), report);
    return report;
  }
}
