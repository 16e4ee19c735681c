/** The name of the simulated PostgreSQL among the dependencies of a program. A fake has its key in `replace`. */
export const POSTGRES = 'postgres';
/** The other replicas and DNS, as dependencies. No module has such a name. */
export const PEERS = 'the other replicas';
export const DNS = 'the DNS server';

/** The User-Agent of readiness probes, whose responses are no moments. */
export const PROBE_AGENT = 'kube-probe';

/** A call to a fake or to PostgreSQL. */
export interface Call {
  readonly dependency: string;
  readonly atMs: number;
  /** Such as `query('SELECT 1')`. Formatting is slow, and few calls are ever shown. */
  describe(): string;
  /** Absent while it has no answer. */
  endMs?: number;
}

/** An instant at which a process tends to have unfinished work. */
export type Moment = { readonly type: 'call'; readonly call: Call } | { readonly type: 'response' };

const KEPT_CALLS = 8;
/** How long work outside a request is taken to last after its latest call. */
const BACKGROUND_MS = 30_000;

/** What one process does with its dependencies. That decides which faults can have affected a request. */
export class Activity {
  /** Whether it has called `joinCluster()`. */
  isClustered: boolean = false;
  readonly #now: () => number;
  readonly #onMoment: (moment: Moment) => void;
  readonly #lastUseMs = new Map<string, number>();
  readonly #unanswered = new Set<Call>();
  readonly #latest: Call[] = [];
  /** The dependencies that were called for the requests in flight, and the latest calls outside any request. */
  readonly #calledInRequests = new Set<string>();
  readonly #backgroundCallMs = new Map<string, number>();
  #requests = 0;

  constructor(now: () => number, onMoment: (moment: Moment) => void) {
    this.#now = now;
    this.#onMoment = onMoment;
  }

  use(dependency: string): void {
    this.#lastUseMs.set(dependency, this.#now());
  }

  hasUsed(dependency: string): boolean {
    return this.#lastUseMs.has(dependency);
  }

  /** The process waits for a dependency until the result is called. */
  wait(dependency: string, describe: () => string): { readonly call: Call; end(): void } {
    const call: Call = { dependency, describe, atMs: this.#now() };
    this.use(dependency);
    this.#unanswered.add(call);
    if (this.#latest.push(call) > KEPT_CALLS) this.#latest.shift();
    const end = (): void => {
      if (!this.#unanswered.delete(call)) return;
      call.endMs = this.#now();
      this.use(dependency);
    };
    return { call, end };
  }

  /** A call has had its effect in the dependency. */
  tookEffect(call: Call): void {
    if (this.#requests > 0) this.#calledInRequests.add(call.dependency);
    else this.#backgroundCallMs.set(call.dependency, this.#now());
    this.#onMoment({ type: 'call', call });
  }

  beginRequest(): void {
    this.#requests++;
  }

  endRequest({ isAnswered }: { readonly isAnswered: boolean }): void {
    if (--this.#requests === 0) this.#calledInRequests.clear();
    if (isAnswered) this.#onMoment({ type: 'response' });
  }

  /** The dependencies that it has used or waited for between then and now. */
  usedSince(sinceMs: number): ReadonlySet<string> {
    const used = new Set<string>();
    for (const [dependency, atMs] of this.#lastUseMs) if (atMs >= sinceMs) used.add(dependency);
    for (const { dependency } of this.#unanswered) used.add(dependency);
    return used;
  }

  /** The dependencies in which it may hold something now, such as a lock. */
  get busyWith(): readonly string[] {
    const recent = [...this.#backgroundCallMs].filter(
      ([, atMs]) => atMs + BACKGROUND_MS >= this.#now(),
    );
    return [...this.#calledInRequests, ...recent.map(([dependency]) => dependency)];
  }

  /** Its latest calls that had not ended by then. */
  callsSince(sinceMs: number): readonly Call[] {
    return this.#latest.filter(({ endMs = sinceMs }) => endMs >= sinceMs);
  }
}
