import type { Resolver } from '@ml/dns-discovery';
import { StaticResolver } from '@ml/dns-discovery/testing';
import type { Registerer } from '@ml/metrics';
import { assert, type RecordingLogger, recordingLogger } from '@ml/runtime';
import { type VirtualNode, VirtualRuntime } from '@ml/runtime/virtual';
import type { Transport } from '@ml/transport';
import { SimNetwork } from '@ml/transport/sim';
import type { Cluster } from '../../src/api.ts';
import type { AnyOnceOptions, JobContext, Once } from '../../src/jobs/types.ts';
import { type OpenClusterOptions, openCluster } from '../../src/wiring/open-cluster.ts';
import type { DialFirewall } from './dial-firewall.ts';

const PORT = 7946;

export interface FleetOptions {
  readonly seed?: number;
  /** The hosts of a static join list. Default: a DNS name that lists the living processes. */
  readonly staticHosts?: readonly string[];
  /** Replaces `staticHosts` with a list for each process. */
  readonly staticHostsOf?: (process: Process) => readonly string[];
  /** Without options, the process does not call `once()`. Default: the default options. */
  readonly once?: (process: Process) => AnyOnceOptions | undefined;
  readonly metrics?: Registerer;
  readonly busyTimeoutMs?: number | undefined;
  /** How long each DNS lookup takes. Default: no time. */
  readonly lookupMs?: number;
  /** The option `persist` of a process. Default: none. */
  readonly persistOf?: (process: Process) => OpenClusterOptions['persist'];
  /** Each clock is off by up to this much, in either direction. */
  readonly skewMs?: number;
  readonly firewall?: DialFirewall;
  /** The option `zone` of a process. Default: none. */
  readonly zoneOf?: (process: Process) => string;
  readonly onStart?: (process: Process) => void;
}

export function hostOf(number: number): string {
  return `10.0.${number >> 8}.${number & 255}`;
}

/** Processes that run jobs on a simulated network, and what can happen to them. */
export class Fleet {
  readonly runtime: VirtualRuntime;
  readonly network: SimNetwork;
  readonly options: FleetOptions;
  /** All that were ever started. */
  readonly processes: Process[] = [];
  /** Whether DNS shows one host to another. */
  shows: (asker: string, host: string) => boolean = () => true;

  constructor(options: FleetOptions = {}) {
    this.options = options;
    this.runtime = new VirtualRuntime({ seed: options.seed ?? 1 });
    this.network = new SimNetwork({
      runtime: this.runtime,
      mode: 'tcp',
      link: { latencyMs: [0.1, 5] },
    });
  }

  get living(): readonly Process[] {
    return this.processes.filter(({ isAlive }) => isAlive);
  }

  get unixMs(): number {
    return this.runtime.clock.unixMs();
  }

  /** The messages that any process has logged. */
  get logged(): readonly string[] {
    return this.processes.flatMap(({ log }) => log.lines.map(({ message }) => message));
  }

  wait(seconds: number): Promise<void> {
    return this.runtime.runFor(seconds * 1000);
  }

  /** Starts processes together, on new hosts or on the given ones, and lets time pass until they have joined. */
  start(hosts: number | readonly string[]): Promise<Process[]> {
    return this.runtime.settle(this.launch(hosts));
  }

  /** Starts a new cluster, and lets time pass until its members are ready. */
  async coldStart(hosts: number | readonly string[]): Promise<Process[]> {
    const started = await this.start(hosts);
    await this.runtime.settle(Promise.all(started.map(({ cluster }) => cluster.ready())));
    return started;
  }

  /** As {@link start}, but it lets no time pass. */
  launch(hosts: number | readonly string[]): Promise<Process[]> {
    const places =
      typeof hosts === 'number' ? Array.from({ length: hosts }, () => undefined) : hosts;
    const started = places.map((host) => {
      const number = this.processes.length + 1;
      const process = new Process(this, `p${number}`, host ?? hostOf(number));
      this.processes.push(process);
      return process;
    });
    return Promise.all(started.map((process) => process.join()));
  }

  /** Drains processes together, and lets them leave. */
  async stop(processes: readonly Process[]): Promise<void> {
    await this.runtime.settle(Promise.all(processes.map((process) => process.stop())));
  }

  /** Cuts the hosts of these processes off from all others, present and future, until the result is disposed. */
  isolate(processes: readonly Process[]): Disposable {
    const hosts = new Set(processes.map(({ host }) => host));
    return this.network.cut((from, to) => hosts.has(from) !== hosts.has(to));
  }

  /** Calls `once.run()` for a run that is due now. Resolves to the answers, or the errors. */
  fire(
    job: string,
    run: (process: Process, context: JobContext) => unknown,
    among: readonly Process[] = this.living,
  ): Promise<unknown[]> {
    const due = new Date(this.unixMs);
    const calls = among.map((process) =>
      process.once.run(job, due, (context) => run(process, context)).catch((error) => error),
    );
    return Promise.all(calls);
  }
}

export class Process {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly node: VirtualNode;
  readonly log: RecordingLogger = recordingLogger();
  isAlive: boolean = true;
  readonly #fleet: Fleet;
  readonly #transport: Transport;
  #cluster: Cluster | undefined;
  #once: Once | undefined;
  #pause: Disposable | undefined;

  constructor(fleet: Fleet, name: string, host: string) {
    const clockSkewMs = Math.round(
      (fleet.options.skewMs ?? 0) * (fleet.runtime.random.float() * 2 - 1),
    );
    this.#fleet = fleet;
    this.name = name;
    this.host = host;
    this.node = fleet.runtime.node(name, { clockSkewMs });
    const taken = fleet.living.filter((other) => other.host === host).map(({ port }) => port);
    this.port = taken.includes(PORT) ? Math.max(...taken) + 1 : PORT;
    const transport = fleet.network.transport({ host, port: this.port });
    this.#transport = fleet.options.firewall?.guard(transport) ?? transport;
  }

  get cluster(): Cluster {
    assert(this.#cluster !== undefined, `${this.name} has not joined`);
    return this.#cluster;
  }

  get once(): Once {
    assert(this.#once !== undefined, `${this.name} runs no jobs`);
    return this.#once;
  }

  get isPaused(): boolean {
    return this.#pause !== undefined;
  }

  async join(): Promise<this> {
    const { staticHostsOf, once = () => ({}), metrics, zoneOf, onStart } = this.#fleet.options;
    const staticHosts = staticHostsOf?.(this) ?? this.#fleet.options.staticHosts;
    const { clock, timers, random } = this.node;
    const persist = this.#fleet.options.persistOf?.(this);
    this.#cluster = await openCluster({
      name: this.name,
      join: staticHosts?.map((host) => `${host}:${PORT}`) ?? [`dns+shop:${PORT}`],
      runtime: { clock, timers, random, log: this.log },
      transport: this.#transport,
      resolver: this.#resolver(),
      busyTimeoutMs: this.#fleet.options.busyTimeoutMs,
      ...(persist && { persist }),
      ...(metrics && { metrics }),
      ...(zoneOf && { zone: zoneOf(this) }),
    });
    const options = once(this);
    this.#once = options && this.#cluster.once(options);
    onStart?.(this);
    return this;
  }

  sleep(seconds: number): Promise<void> {
    return new Promise((resolve) => void this.node.timers.after(seconds * 1000, resolve));
  }

  async stop(): Promise<void> {
    await this.#once?.drain();
    await this.cluster.leave();
    this.kill();
  }

  /** As `kill -9`: the machine lives, and refuses connections. */
  kill(): void {
    this.#end();
    void this.#transport[Symbol.asyncDispose]();
  }

  /** The machine is lost: nothing answers at its address. */
  lose(): void {
    this.#end();
    this.#fleet.network.kill(this.host);
  }

  /** As SIGSTOP, or a blocked event loop. */
  pause(): void {
    this.#pause ??= this.#fleet.network.pause(this.host);
    this.node.pause();
  }

  resume(): void {
    if (this.#pause === undefined) return;
    // Timers that are due run before messages are read.
    if (this.isAlive) this.node.resume();
    this.#pause[Symbol.dispose]();
    this.#pause = undefined;
  }

  /** Until the result is disposed, each turn of its event loop takes about so long, with timers and I/O in between. */
  overload(turnMs: number): Disposable {
    const { timers, random } = this.#fleet.runtime;
    const turn = (): void => {
      if (!this.isAlive) return;
      this.pause();
      next = timers.after(turnMs * (0.8 + 0.4 * random.float()), () => {
        this.resume();
        next = timers.after(0.01, turn);
      });
    };
    let next = timers.after(0, turn);
    return {
      [Symbol.dispose]: () => {
        next[Symbol.dispose]();
        this.resume();
      },
    };
  }

  #resolver(): Resolver {
    const records = new StaticResolver({ random: this.node.random });
    return {
      lookupSrv: (name, options) => records.lookupSrv(name, options),
      lookupAddresses: (name, options) => {
        const hosts = [...new Set(this.#fleet.living.map(({ host }) => host))];
        const shown = hosts.filter((host) => this.#fleet.shows(this.host, host));
        records.setAddresses('shop', shown);
        const { lookupMs } = this.#fleet.options;
        const lookUp = () => records.lookupAddresses(name, options);
        return lookupMs === undefined ? lookUp() : this.sleep(lookupMs / 1000).then(lookUp);
      },
    };
  }

  #end(): void {
    this.isAlive = false;
    this.node.crash();
    this.resume();
  }
}
