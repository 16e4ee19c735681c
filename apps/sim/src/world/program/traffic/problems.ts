import { abridged, seconds } from '../../../format.ts';
import { type Disruption, RECOVERY_MS } from '../disruption.ts';
import type { Journal } from '../journal.ts';
import { SERIALIZED } from '../postgres/overlaps.ts';
import type { SimProcess } from '../process.ts';
import type { Evidence, Life, RequestProblem, TrafficRecord } from '../record.ts';
import type { Backend, Outcome } from './backend.ts';
import { type Judgement, judge, judgeOutage } from './excuses.ts';
import { OWN_LIMIT, problemKind } from './failure-text.ts';
import { type LoadBalancer, REMOVAL_LAG_MS } from './load-balancer.ts';
import type { PlannedRequest, TrafficPlan } from './options.ts';

/** A request that has just ended. */
export interface Exchange {
  readonly request: PlannedRequest;
  /** Undefined if no replica was ready. */
  readonly backend: Backend | undefined;
  /** Where it went before it was retried. */
  readonly firstTry: Backend | undefined;
  readonly outcome: Outcome;
  readonly atMs: number;
  readonly endMs: number;
}

/** What is known of one of the planned requests. */
interface History {
  successes: number;
  /** By dependency: during how many of those the replica used it. */
  readonly uses: Map<string, number>;
  /** The fault that excused its latest failure, unless it has succeeded everywhere since. */
  readonly excuses: Map<string, Disruption>;
}

const MAX_PROBLEMS = 5000;
const MAX_KINDS = 100;
const EVIDENCE_OF_EACH_KIND = 3;
const QUOTED_LINES = 8;
const BODY_CHARACTERS = 300;

/** Judges each request, and keeps the evidence for those that no fault excuses. */
export class Problems {
  readonly #plan: TrafficPlan;
  readonly #journal: Journal;
  readonly #balancer: LoadBalancer;
  readonly #counts = { failed: 0, slow: 0, excused: 0 };
  readonly #excusedBy = new Map<string, number>();
  readonly #problems: RequestProblem[] = [];
  readonly #kinds = new Map<string, number>();
  readonly #histories = new Map<PlannedRequest, History>();
  readonly #beforeFirstSuccess = new Set<Exchange & { readonly problem: RequestProblem }>();

  constructor(plan: TrafficPlan, journal: Journal, balancer: LoadBalancer) {
    this.#plan = plan;
    this.#journal = journal;
    this.#balancer = balancer;
  }

  get unexcused(): number {
    return this.#counts.failed + this.#counts.slow;
  }

  get record(): Pick<TrafficRecord, 'failed' | 'slow' | 'excused' | 'excusedBy' | 'problems'> {
    return {
      ...this.#counts,
      excusedBy: Object.fromEntries(this.#excusedBy),
      problems: this.#problems.map((problem) => ({ ...problem })),
    };
  }

  add(exchange: Exchange): void {
    const { request, backend, outcome, atMs, endMs } = exchange;
    const history = this.#histories.get(request) ?? {
      successes: 0,
      uses: new Map(),
      excuses: new Map(),
    };
    this.#histories.set(request, history);
    const tookMs = endMs - atMs;
    const hasFailed = outcome.error !== undefined || !request.accepts(outcome.status);
    if (!hasFailed && tookMs <= this.#plan.slowMs) {
      this.#onSuccess(exchange, history);
      return;
    }
    const type = hasFailed ? 'failed' : 'slow';
    const got = outcome.error ?? `status ${outcome.status}`;
    const text = `${request.label} ${hasFailed ? `got ${got}` : `took ${seconds(tookMs)}`}`;
    const replica = backend?.lifetime.replica ?? '';
    const facts = { type, atMs, tookMs, replica, text } as const;
    const judgement = this.#judge(exchange, history);
    if (judgement.type === 'excused') {
      const { label } = judgement.by.fault;
      history.excuses.set(replica, judgement.by);
      this.#excusedBy.set(label, (this.#excusedBy.get(label) ?? 0) + 1);
      if (++this.#counts.excused > MAX_PROBLEMS) return;
      this.#problems.push({ cause: '', excused: true, excusedBy: label, ...facts });
      return;
    }
    this.#counts[type]++;
    if (this.unexcused > MAX_PROBLEMS) return;
    const cause = this.#hasMetLimit(exchange, type)
      ? OWN_LIMIT
      : causeOf(exchange, judgement, history);
    const problem = { cause, excused: false, ...facts };
    const seen = this.#kinds.get(problemKind(problem)) ?? 0;
    if (seen < EVIDENCE_OF_EACH_KIND && this.#kinds.size < MAX_KINDS) {
      this.#kinds.set(problemKind(problem), seen + 1);
      Object.assign(problem, { evidence: evidenceOf(exchange, this.#journal) });
    }
    this.#problems.push(problem);
    if (backend === undefined || backend.served.has(request) || problem.cause !== '') return;
    this.#beforeFirstSuccess.add({ problem, ...exchange });
  }

  #judge(
    { backend, firstTry, outcome, atMs, endMs }: Exchange,
    { successes, uses }: History,
  ): Judgement {
    const recent = this.#journal.disruptionsSince(atMs);
    if (backend === undefined) return judgeOutage(this.#balancer.expected, recent);
    // A circuit breaker fails a request without calling what it needs.
    const usual = [...uses].filter(([, count]) => 2 * count >= successes).map(([name]) => name);
    const at = ({ owner }: Backend, hasTimedOut: boolean): Judgement => {
      const needs = new Set([...owner.activity.usedSince(atMs), ...usual]);
      return judge({ atMs, endMs, hasTimedOut, owner, needs }, recent);
    };
    const judgement = at(backend, outcome.error !== undefined && outcome.hasTimedOut === true);
    return judgement.type === 'unexplained' && firstTry !== undefined
      ? at(firstTry, false)
      : judgement;
  }

  #hasMetLimit({ backend, atMs }: Exchange, type: RequestProblem['type']): boolean {
    if (backend === undefined) return false;
    if ((this.#journal.lastRefusedMs.get(backend.owner.name) ?? -1) >= atMs) return true;
    return (
      type === 'slow' && callsOf(backend.owner, atMs).some((call) => call.includes(SERIALIZED))
    );
  }

  #onSuccess({ backend, request, atMs }: Exchange, history: History): void {
    if (backend === undefined) return;
    history.successes++;
    history.excuses.delete(backend.lifetime.replica);
    for (const name of backend.owner.activity.usedSince(atMs)) {
      history.uses.set(name, (history.uses.get(name) ?? 0) + 1);
    }
    if (backend.served.has(request)) return;
    backend.served.add(request);
    for (const early of this.#beforeFirstSuccess) {
      if (early.backend !== backend || early.request !== request) continue;
      Object.assign(early.problem, { cause: this.#earlyFailureCause() });
      this.#beforeFirstSuccess.delete(early);
    }
  }

  /** For a request that a replica failed at first, and then served. */
  #earlyFailureCause(): string {
    const { probePath } = this.#balancer;
    const readiness =
      probePath === undefined
        ? 'Readiness came too early: the replica had just opened its port. Listen later, or name a readiness probe.'
        : `Readiness came too early: ${probePath} succeeded before the replica could serve.`;
    if (this.#plan.requests.length === 1) return readiness;
    return `The request needs state that an earlier one left in the memory of another replica. Or: ${readiness}`;
  }
}

function causeOf({ backend }: Exchange, judgement: Judgement, history: History): string {
  if (judgement.type === 'hung') {
    return `A call has no timeout. The request hung until the client gave up, during "${judgement.by.fault.label}".`;
  }
  const lasting = history.excuses.get(backend?.lifetime.replica ?? '');
  if (lasting !== undefined) {
    return `The program has not recovered ${seconds(RECOVERY_MS)} after "${lasting.fault.label}". Look for a lock without an expiry, or for a connection that is never released or reopened.`;
  }
  return backend && history.successes > 0 ? shutdownCause(backend.lifetime) : '';
}

function shutdownCause({ end, stoppingMs }: Life): string {
  const lag = `connections still arrive for ${seconds(REMOVAL_LAG_MS)} after SIGTERM`;
  if (stoppingMs === undefined) return '';
  if (end === 'SIGTERM')
    return `The program has no SIGTERM handler, or raises the signal again at once; ${lag}.`;
  if (end === 'SIGKILL') return 'The replica was killed with requests in flight.';
  return `The replica was shutting down, but ${lag}: keep serving for a few seconds, and then finish the requests in flight.`;
}

function evidenceOf({ request, backend, outcome, atMs }: Exchange, journal: Journal): Evidence {
  const inForce = journal.faults.filter(({ endMs = atMs }) => endMs >= atMs);
  return {
    request: abridged(`${request.label} ${request.body ?? ''}`, BODY_CHARACTERS),
    ...(outcome.error === undefined && { body: abridged(outcome.body, BODY_CHARACTERS) }),
    log: backend === undefined ? [] : journal.linesOf(backend.owner.name, atMs, QUOTED_LINES),
    calls: backend === undefined ? [] : callsOf(backend.owner, atMs),
    faults: inForce.map(({ label }) => label),
  };
}

function callsOf({ activity }: SimProcess, sinceMs: number): readonly string[] {
  const lines = activity.callsSince(sinceMs).map(({ dependency, describe, endMs }) => {
    return `${dependency}: ${describe()}${endMs === undefined ? ' (no answer)' : ''}`;
  });
  return [...new Set(lines)];
}
