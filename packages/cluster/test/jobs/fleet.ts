import { StaticResolver } from '@ml/dns-discovery/testing';
import type { Random } from '@ml/runtime';
import { type VirtualNode, VirtualRuntime } from '@ml/runtime/virtual';
import type { Transport } from '@ml/transport';
import { SimNetwork } from '@ml/transport/sim';
import type { Cluster, ClusterMember, MessageHandler } from '../../src/api.ts';
import { startOnce } from '../../src/jobs/once.ts';
import type { Once, OnceOptions } from '../../src/jobs/types.ts';
import { openCluster } from '../../src/open-cluster.ts';

const PORT = 7946;

export interface FleetOptions extends Omit<OnceOptions, 'rerun'> {
  readonly seed: number;
  /** Share of the messages about jobs that are lost. Default 0. */
  readonly loss?: number;
  /** Starts a job again that a scheduler such as node-cron has begun in another process. */
  readonly rerun?: (process: Process, job: string, fire: Date) => unknown;
}

/** Processes that run jobs on a simulated network, and what can happen to them. */
export class Fleet {
  readonly runtime: VirtualRuntime;
  readonly network: SimNetwork;
  readonly options: FleetOptions;
  /** All that were ever started. */
  readonly processes: Process[] = [];

  constructor(options: FleetOptions) {
    this.options = options;
    this.runtime = new VirtualRuntime({ seed: options.seed });
    this.network = new SimNetwork({ runtime: this.runtime, mode: 'tcp' });
  }

  /** Those that have not ended. */
  get living(): readonly Process[] {
    return this.processes.filter(({ state }) => state === 'running' || state === 'frozen');
  }

  /** Starts processes that join the living ones. Give them some time to become voters. */
  async start(count: number, clockSkewMs = 0): Promise<readonly Process[]> {
    const join = this.living.map(({ host }) => `${host}:${PORT}`);
    const first = this.processes.length + 1;
    const started = Array.from({ length: count }, (_, i) => {
      return new Process(this, { number: first + i, clockSkewMs });
    });
    this.processes.push(...started);
    const all = [...join, ...started.map(({ host }) => `${host}:${PORT}`)];
    await Promise.all(started.map((process) => process.join(all)));
    return started;
  }

  /** Cuts the network between two groups, in both directions, until the result is disposed. */
  cut(one: readonly Process[], other: readonly Process[]): Disposable {
    const cut = this.network.partition(hostsOf(one), hostsOf(other));
    for (const a of one) for (const b of other) a.cutFrom(b, 1);
    return {
      [Symbol.dispose]: () => {
        cut[Symbol.dispose]();
        for (const a of one) for (const b of other) a.cutFrom(b, -1);
      },
    };
  }
}

/** One process. */
export class Process {
  readonly name: string;
  readonly host: string;
  readonly node: VirtualNode;
  state: 'running' | 'frozen' | 'ended' = 'running';
  readonly #fleet: Fleet;
  readonly #transport: Transport;
  readonly #random: Random;
  /** How many cuts are between this process and others. */
  readonly #cuts = new Map<Process, number>();
  #pause: Disposable | undefined;
  #cluster: Cluster | undefined;
  #once: Once | undefined;

  constructor(
    fleet: Fleet,
    { number, clockSkewMs }: { readonly number: number; readonly clockSkewMs: number },
  ) {
    this.#fleet = fleet;
    this.name = `p${number}`;
    this.host = `10.0.${number >> 8}.${number & 255}`;
    this.node = fleet.runtime.node(this.name, { clockSkewMs });
    this.#random = this.node.random.fork('loss');
    this.#transport = fleet.network.transport({ host: this.host, port: PORT });
  }

  /** Undefined until the process has joined. */
  get once(): Once | undefined {
    return this.#once;
  }

  /** The id of the member. */
  get id(): string {
    return this.#cluster?.self.id ?? '';
  }

  async join(join: readonly string[]): Promise<void> {
    const { rerun, loss = 0, seed: _, ...options } = this.#fleet.options;
    const { node } = this;
    const cluster = await openCluster({
      name: this.name,
      join,
      runtime: node,
      transport: this.#transport,
      resolver: new StaticResolver({ random: node.random }),
    });
    this.#cluster = cluster;
    const all: OnceOptions = {
      ...options,
      ...(rerun && { rerun: (job, fire) => rerun(this, job, fire) }),
    };
    this.#once = loss === 0 ? cluster.once(all) : this.#lossyOnce(cluster, all, loss);
  }

  /** Ends the process as `kill -9` does. Its machine lives, and refuses connections. */
  kill(): void {
    this.#end();
    void this.#transport[Symbol.asyncDispose]();
  }

  /** The machine is gone, and with it everything that could refuse. */
  vanish(): void {
    this.#end();
    this.#fleet.network.kill(this.host);
  }

  /** Leaves the cluster and ends. */
  async leave(): Promise<void> {
    this.thaw();
    this.state = 'ended';
    await this.#cluster?.leave();
    this.kill();
  }

  /** Stands still until {@link thaw}, as between SIGSTOP and SIGCONT. */
  freeze(): void {
    if (this.state !== 'running') return;
    this.state = 'frozen';
    this.#pause = this.#fleet.network.pause(this.host);
    this.node.pause();
  }

  thaw(): void {
    if (this.state !== 'frozen') return;
    this.state = 'running';
    // Timers that are due run before messages are read.
    this.node.resume();
    this.#pause?.[Symbol.dispose]();
  }

  cutFrom(other: Process, count: 1 | -1): void {
    this.#cuts.set(other, (this.#cuts.get(other) ?? 0) + count);
    other.#cuts.set(this, (other.#cuts.get(this) ?? 0) + count);
  }

  /** Whether the two could talk to each other now. */
  reaches(other: Process): boolean {
    const isCut = (this.#cuts.get(other) ?? 0) > 0;
    return this.state === 'running' && other.state === 'running' && !isCut;
  }

  /** As `cluster.once()`, but some messages do not arrive. */
  #lossyOnce(cluster: Cluster, options: OnceOptions, loss: number): Once {
    const topicOf = (topic: string): string => `${topic} with loss`;
    const lossy = {
      self: cluster.self,
      get members() {
        return cluster.members;
      },
      events: () => cluster.events(),
      handle: (topic: string, handler: MessageHandler) => cluster.handle(topicOf(topic), handler),
      send: (to: ClusterMember, topic: string, data: unknown) =>
        this.#random.float() < loss || cluster.send(to, topicOf(topic), data),
    };
    return startOnce(lossy, options, { runtime: this.node, signal: new AbortController().signal });
  }

  #end(): void {
    this.thaw();
    this.state = 'ended';
    this.node.crash();
  }
}

function hostsOf(processes: readonly Process[]): readonly string[] {
  return processes.map(({ host }) => host);
}
