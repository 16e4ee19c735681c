import { seconds } from '../../../format.ts';
import type { Host } from '../builtins/host.ts';
import type { Life, RequestProblem, TrafficRecord } from '../record.ts';
import type { Backend, Outcome } from './backend.ts';
import { LoadBalancer, REMOVAL_LAG_MS } from './load-balancer.ts';
import type { PlannedRequest, TrafficPlan } from './options.ts';

/** The mean pause between two requests of a client. Load peaks while a replica starts or stops, where the bugs are. */
const KEEP_ALIVE_PAUSE_MS = { calm: 1000, peak: 6 };
const NEW_CONNECTION_PAUSE_MS = { calm: 500, peak: 50 };
const PEAK_MS = 2000;
const TIMEOUT_MS = 10_000;
const MAX_PROBLEMS = 5000;

/** Clients of the load balancer: one keep-alive connection to each endpoint, and a steady flow of new connections. */
export class Clients {
  readonly balancer: LoadBalancer;
  readonly #client: Host;
  readonly #plan: TrafficPlan;
  readonly #counts = { sent: 0, failed: 0, slow: 0, excused: 0 };
  readonly #problems: RequestProblem[] = [];
  readonly #heldOpen = new Set<string>();
  readonly #succeeded = new Set<PlannedRequest>();
  readonly #beforeFirstSuccess = new Set<{
    backend: Backend;
    request: PlannedRequest;
    problem: RequestProblem;
  }>();
  readonly #inFlight = new Set<Promise<void>>();
  #peakUntilMs = 0;
  #nextConnection: Disposable | undefined;

  constructor(client: Host, plan: TrafficPlan) {
    this.#client = client;
    this.#plan = plan;
    this.balancer = new LoadBalancer(client, plan, (backend) => {
      this.#peakUntilMs = this.#now + PEAK_MS;
      this.#connectIn(1);
      if (backend.wake !== undefined) backend.wake();
      else if (backend.isEndpoint) void this.#keepAlive(backend);
    });
  }

  get record(): TrafficRecord {
    const { requests, isNamed, slowMs } = this.#plan;
    const { probePath } = this.balancer;
    return {
      ...{ requests: requests.map(({ label }) => label), named: isNamed, slowMs },
      ...(probePath !== undefined && { readinessProbe: probePath }),
      ...this.#counts,
      problems: this.#problems.map((problem) => ({ ...problem })),
      heldOpen: [...this.#heldOpen],
    };
  }

  /** Resolves when the requests in flight have ended. */
  async stop(): Promise<void> {
    this.balancer.isStopped = true;
    await Promise.all(this.#inFlight);
    for (const backend of this.balancer.backends.values()) backend.disconnect();
  }

  get #now(): number {
    return this.#client.owner.scheduler.now;
  }

  #connectIn(ms: number): void {
    this.#nextConnection?.[Symbol.dispose]();
    this.#nextConnection = this.#client.owner.timer(ms, () => {
      if (this.balancer.isStopped) return;
      void this.#request(this.balancer.next(), false);
      this.#connectIn(NEW_CONNECTION_PAUSE_MS[this.#now < this.#peakUntilMs ? 'peak' : 'calm']);
    });
  }

  async #keepAlive(backend: Backend): Promise<void> {
    const { lifetime, owner } = backend;
    backend.wake = () => {};
    while (!this.balancer.isStopped && (backend.isEndpoint || backend.isConnected)) {
      await this.#request(backend, true);
      const isStopping = lifetime.stoppingMs !== undefined && owner.ending === undefined;
      const isLate = isStopping && this.#now > (lifetime.stoppingMs ?? 0) + TIMEOUT_MS;
      if (isLate && backend.listener === undefined) this.#heldOpen.add(lifetime.replica);
      await new Promise<void>((resolve) => {
        backend.wake = resolve;
        // Without jitter, the program's timers would meet the same phase of a request in every shutdown.
        const jitter = 2 * this.#client.owner.random.float();
        owner.scheduler.after(jitter * KEEP_ALIVE_PAUSE_MS[isStopping ? 'peak' : 'calm'], resolve);
      });
    }
    backend.wake = undefined;
  }

  #request(backend: Backend | undefined, keepAlive: boolean): Promise<void> {
    const work = this.#send(backend, keepAlive).finally(() => this.#inFlight.delete(work));
    this.#inFlight.add(work);
    return work;
  }

  async #send(first: Backend | undefined, keepAlive: boolean): Promise<void> {
    const { requests, slowMs } = this.#plan;
    // The index is in range.
    const request = requests[this.#counts.sent++ % requests.length] as PlannedRequest;
    const atMs = this.#now;
    const timeoutMs = Math.max(TIMEOUT_MS, 2 * slowMs);
    const nobody: Outcome = { error: 'no replica that is ready', canRetry: false };
    let backend = first;
    let outcome = (await backend?.send(request, { keepAlive, timeoutMs })) ?? nobody;
    if (outcome.error !== undefined && outcome.canRetry) {
      backend = this.balancer.next();
      outcome = (await backend?.send(request, { keepAlive: false, timeoutMs })) ?? nobody;
    }
    const tookMs = this.#now - atMs;
    const hasFailed = outcome.error !== undefined || !request.accepts(outcome.status);
    if (!hasFailed && tookMs <= slowMs) return this.#onSuccess(backend, request);
    const type = hasFailed ? 'failed' : 'slow';
    const excused = this.#client.journal.wasDisruptedSince(atMs);
    this.#counts[excused ? 'excused' : type]++;
    const kept = excused ? this.#counts.excused : this.#counts.failed + this.#counts.slow;
    if (kept > MAX_PROBLEMS) return;
    const got = outcome.error ?? `status ${outcome.status}`;
    const problem = {
      ...{ atMs, tookMs, excused, replica: backend?.lifetime.replica ?? '' },
      type,
      text: `${request.label} ${hasFailed ? `got ${got}` : `took ${seconds(tookMs)}`}`,
      cause: backend && this.#succeeded.has(request) ? shutdownCause(backend.lifetime) : '',
    } as const;
    this.#problems.push(problem);
    if (backend === undefined || backend.served.has(request) || problem.cause !== '') return;
    this.#beforeFirstSuccess.add({ backend, request, problem });
  }

  /** A request that a replica failed at first, and then served, shows that the replica was not ready. */
  #onSuccess(backend: Backend | undefined, request: PlannedRequest): void {
    if (backend === undefined || backend.served.has(request)) return;
    backend.served.add(request);
    this.#succeeded.add(request);
    const { probePath } = this.balancer;
    const cause =
      probePath === undefined
        ? 'Readiness came too early: the replica had just opened its port. Listen later, or name a readiness probe.'
        : `Readiness came too early: ${probePath} succeeded before the replica could serve.`;
    for (const early of this.#beforeFirstSuccess) {
      if (early.backend !== backend || early.request !== request) continue;
      Object.assign(early.problem, { cause });
      this.#beforeFirstSuccess.delete(early);
    }
  }
}

function shutdownCause({ end, stoppingMs }: Life): string {
  const lag = `connections still arrive for ${seconds(REMOVAL_LAG_MS)} after SIGTERM`;
  if (stoppingMs === undefined) return '';
  if (end === 'SIGTERM')
    return `The program has no SIGTERM handler, or raises the signal again at once; ${lag}.`;
  if (end === 'SIGKILL') return 'The replica was killed with requests in flight.';
  return `The replica was shutting down, but ${lag}: keep serving for a few seconds, and then finish the requests in flight.`;
}

/** Why the requests did not all succeed in time, by cause; undefined if they did, apart from excused ones. */
export function trafficFailure({
  sent,
  failed,
  slow,
  problems,
}: TrafficRecord): string | undefined {
  if (sent === 0) return 'no request was sent';
  if (failed + slow === 0) return undefined;
  const firsts = new Map<string, RequestProblem>();
  for (const problem of problems.filter(({ excused }) => !excused)) {
    const key = problem.cause || problem.text.replace(/ took .*/, '');
    if (!firsts.has(key)) firsts.set(key, problem);
  }
  const examples = [...firsts.values()]
    .slice(0, 4)
    .map(({ atMs, replica, text, cause }) =>
      `at ${seconds(atMs)}, ${text}${replica === '' ? '' : ` from ${replica}`}. ${cause}`.trim(),
    );
  return [`of ${sent} requests, ${failed} failed and ${slow} were slow:`, ...examples].join('\n');
}
