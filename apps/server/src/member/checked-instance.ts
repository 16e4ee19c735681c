import type { KvClient } from '@ml/kv';
import { type Counter, noMetrics, type Registerer } from '@ml/metrics';
import type { JoinedRing } from '@ml/ring';
import type { InstanceIdentity, TokensStore } from '@ml/ring/lifecycle';
import type { RingDesc, Tokens } from '@ml/ring/model';
import { errorMessage, type Runtime, sleep } from '@ml/runtime';
import { onAbort, untilAborted } from '@ml/runtime/internal';
import type { HealthCheckConfig } from '../config/health-check-config.ts';

/** Checks a service once. Resolves to why it failed, or to undefined if it passed. Never rejects. */
export type HealthProbe = () => Promise<string | undefined>;

export interface CheckedInstanceOptions {
  readonly config: HealthCheckConfig;
  readonly probe: HealthProbe;
  readonly runtime: Runtime;
  /** Default: no metrics. */
  readonly metrics?: Registerer;
  readonly identity: InstanceIdentity;
  readonly key: string;
  /** Must not wait for the join, which would hold up the checks. */
  readonly client: KvClient<RingDesc>;
  readonly tokensStore: TokensStore | undefined;
  /** Registers the instance. */
  readonly join: (tokensStore: TokensStore, signal: AbortSignal) => Promise<JoinedRing>;
}

/**
 * An instance that is in its ring only while a health check passes, and returns with the same tokens.
 *
 * It unregisters instead of changing its state. An instance that is not ACTIVE raises the write quorum, so with
 * replication factor 1 its keys would fail instead of moving.
 */
export class CheckedInstance implements AsyncDisposable {
  readonly #options: CheckedInstanceOptions;
  readonly #stop = new AbortController();
  readonly #checks: Counter<'result'>;
  #ring: JoinedRing | undefined;
  #tokens: Tokens | undefined;
  #isRegistered: boolean = false;
  #failures = 0;
  #passes = 0;
  #waitingFor: string | undefined = 'the health check has not passed yet';
  #running: Promise<void> = Promise.resolve();

  constructor(options: CheckedInstanceOptions) {
    this.#options = options;
    const { metrics = noMetrics } = options;
    this.#checks = metrics.counter({
      name: 'ml_health_checks_total',
      help: 'Checks of -health-check.url, by result: pass or fail.',
      labels: ['result'],
    });
    for (const result of ['pass', 'fail']) this.#checks.labels({ result }).inc(0);
    metrics.gauge({
      name: 'ml_health_check_in_ring',
      help: '1 while the health check keeps the instance in its ring, otherwise 0.',
      aggregator: 'min',
      signal: this.#stop.signal,
      collect: (gauge) => gauge.set(Number(this.#isRegistered)),
    });
  }

  /** Why the instance is out of the ring. Undefined while it is in. */
  get waitingFor(): string | undefined {
    const { passes } = this.#options.config;
    if (this.#isRegistered || this.#passes === 0 || this.#passes >= passes) return this.#waitingFor;
    return `the health check has passed ${this.#passes} of ${passes} times in a row`;
  }

  /** Resolves after the first check, whatever its result. @throws as `joinRing` */
  async start(signal: AbortSignal | undefined): Promise<void> {
    using _link = onAbort(signal, () => this.#stop.abort(signal?.reason));
    const first = this.#check();
    this.#running = first.then(
      () => this.#run(),
      () => {},
    );
    await first;
  }

  /** Ends the checks. Without this, one that passes could register the instance again after it has left. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await this.#ring?.close();
  }

  async #run(): Promise<void> {
    const { runtime, config } = this.#options;
    const { signal } = this.#stop;
    while (!signal.aborted) {
      try {
        await sleep(runtime, config.intervalMs, { signal });
        await this.#check();
      } catch (error) {
        if (!signal.aborted) this.#report(errorMessage(error));
      }
    }
  }

  async #check(): Promise<void> {
    const { probe, config } = this.#options;
    const failure = await untilAborted(probe(), this.#stop.signal, 'the health check');
    this.#failures = failure === undefined ? 0 : this.#failures + 1;
    this.#passes = failure === undefined ? this.#passes + 1 : 0;
    this.#checks.labels({ result: failure === undefined ? 'pass' : 'fail' }).inc();
    if (failure === undefined) {
      if (!this.#isRegistered && this.#passes >= config.passes) await this.#register();
    } else if (!this.#isRegistered || this.#failures >= config.failures) {
      // Anybody can read the reason, and a query can hold a token.
      this.#report(`the health check of ${config.url.replace(/[?#].*/s, '')} fails (${failure})`);
      await this.#unregister();
    }
  }

  async #register(): Promise<void> {
    const { join, tokensStore, runtime } = this.#options;
    const remembering: TokensStore = {
      load: async () => this.#tokens ?? (await tokensStore?.load()),
      store: async (tokens) => {
        this.#tokens = tokens;
        await tokensStore?.store(tokens);
      },
      delete: async () => await tokensStore?.delete(),
    };
    await this.#ring?.close();
    this.#ring = await join(remembering, this.#stop.signal);
    this.#isRegistered = true;
    this.#waitingFor = undefined;
    runtime.log.info({}, 'the health check passes, and the instance is in the ring');
  }

  async #unregister(): Promise<void> {
    const { client, key, identity } = this.#options;
    this.#isRegistered = false;
    await this.#ring?.leave();
    // The entry remains with -ring.unregister-on-shutdown=false, or from a process that crashed.
    const entry = (await client.get(key))?.get(identity.id);
    if (entry === undefined) return;
    // Tokens are known after the first removal. An entry that returns with another address is a live namesake's.
    if (entry.addr !== identity.addr && this.#tokens !== undefined) return;
    this.#tokens = entry.tokens;
    await client.cas(key, (ring) => ring?.delete(identity.id));
  }

  #report(reason: string): void {
    if (reason !== this.#waitingFor)
      this.#options.runtime.log.warn({ reason }, 'the instance owns no keys');
    this.#waitingFor = reason;
  }
}
