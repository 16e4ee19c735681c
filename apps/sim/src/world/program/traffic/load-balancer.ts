import { PROBE_AGENT } from '../activity.ts';
import type { Host } from '../builtins/host.ts';
import { isLoopback } from '../network.ts';
import type { SimProcess } from '../process.ts';
import type { Life } from '../record.ts';
import { Backend } from './backend.ts';
import { planRequest, type TrafficPlan } from './options.ts';

/** How long after SIGTERM, a crash or a failed probe new connections still arrive: the default sync period of kube-proxy. */
export const REMOVAL_LAG_MS = 1000;

/** Probes come more often than by Kubernetes' default, so that an early "ready" is believed as early as it can be. */
const PROBE = { everyMs: 1000, startingEveryMs: 100, timeoutMs: 1000, failures: 3 };
const USUAL_PROBES = [
  ...['/readyz', '/ready', '/readiness', '/health/ready', '/health/readiness', '/healthz/ready'],
  ...['/healthz', '/health', '/healthcheck'],
];

/**
 * A Kubernetes Service. It balances connections, not requests: an open connection stays with its process after the endpoint
 * has been removed.
 */
export class LoadBalancer {
  /** The path of the readiness probe; undefined if an open port is enough. */
  probePath: string | undefined;
  /** The address of a server that a real load balancer could not reach. Requests go to it anyway, for the other checks. */
  loopback: string | undefined;
  /** Whether the replicas share one machine, where a load balancer can run too. */
  isLocal: boolean = false;
  isStopped: boolean = false;
  readonly backends: Map<SimProcess, Backend> = new Map();
  readonly #client: Host;
  readonly #port: number | undefined;
  readonly #onChange: (backend: Backend) => void;
  #turn = 0;

  /** @param onChange called when a backend becomes an endpoint, or begins to terminate */
  constructor(client: Host, plan: TrafficPlan, onChange: (backend: Backend) => void) {
    this.#client = client;
    this.#port = plan.port;
    this.#onChange = onChange;
    this.probePath = plan.readinessProbe;
  }

  /** The processes that have been ready, and have neither ended nor been asked to. */
  get expected(): readonly SimProcess[] {
    return [...this.backends.values()]
      .filter(
        ({ lifetime: { readyMs, stoppingMs, endMs } }) =>
          readyMs !== undefined && (stoppingMs ?? endMs) === undefined,
      )
      .map(({ owner }) => owner);
  }

  /** The endpoints take turns. */
  next(): Backend | undefined {
    const endpoints = [...this.backends.values()].filter(({ isEndpoint }) => isEndpoint);
    return endpoints[this.#turn++ % endpoints.length];
  }

  /**
   * Looks for a readiness route with a usual name.
   * @param isInSource tells routes apart in a program that answers every path
   */
  async findProbe(
    process: { owner: SimProcess; lifetime: Life },
    isInSource: (path: string) => boolean,
  ): Promise<void> {
    const backend = new Backend(process, this.#client, this.#port);
    const answersAll = (await this.#statusOf(backend, '/ml-sim-no-such-route')) !== 404;
    for (const path of USUAL_PROBES) {
      if (answersAll && !isInSource(path)) continue;
      const status = await this.#statusOf(backend, path);
      if (status === undefined || (status >= 400 && status < 500)) continue;
      this.probePath = path;
      return;
    }
  }

  /** Probes a process until it ends. Calls `onReady` whenever it becomes an endpoint. */
  add(process: { owner: SimProcess; lifetime: Life }, onReady: () => void): void {
    const backend = new Backend(process, this.#client, this.#port);
    const { owner } = backend;
    this.backends.set(owner, backend);
    owner.onEnd(() => this.#remove(backend, () => this.backends.delete(owner)));
    void this.#probe(backend, onReady);
  }

  /** The process is about to get SIGTERM. */
  terminate(owner: SimProcess): void {
    const backend = this.backends.get(owner);
    if (backend === undefined) return;
    this.#remove(backend);
    this.#onChange(backend);
  }

  #remove(backend: Backend, then?: () => void): void {
    backend.owner.scheduler.after(REMOVAL_LAG_MS, () => {
      backend.isEndpoint = false;
      then?.();
    });
  }

  async #probe(backend: Backend, onReady: () => void): Promise<void> {
    const { owner, lifetime } = backend;
    const isOver = (): boolean => owner.ending !== undefined || lifetime.stoppingMs !== undefined;
    for (let failures = 0; !isOver() && (!this.isStopped || lifetime.readyMs === undefined);) {
      const isReady = await this.#isReady(backend);
      failures = isReady ? 0 : failures + 1;
      if (failures === PROBE.failures && backend.isEndpoint) this.#remove(backend);
      if (isReady && !backend.isEndpoint && !isOver()) {
        backend.isEndpoint = true;
        this.#onChange(backend);
        onReady();
      }
      await owner.scheduler.sleep(
        lifetime.readyMs === undefined ? PROBE.startingEveryMs : PROBE.everyMs,
      );
    }
  }

  async #isReady(backend: Backend): Promise<boolean> {
    const { listener } = backend;
    if (listener === undefined) return false;
    if (isLoopback(listener.address) && !this.isLocal)
      this.loopback ??= `${listener.address}:${listener.port}`;
    if (this.probePath === undefined) return true;
    return ((await this.#statusOf(backend, this.probePath)) ?? 500) < 400;
  }

  async #statusOf(backend: Backend, path: string): Promise<number | undefined> {
    const request = planRequest({ path, headers: { 'user-agent': PROBE_AGENT } });
    const outcome = await backend.send(request, { keepAlive: false, timeoutMs: PROBE.timeoutMs });
    return 'status' in outcome ? outcome.status : undefined;
  }
}
