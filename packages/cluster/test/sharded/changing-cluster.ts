import { type Random, seededRandom, sleep } from '@ml/runtime';
import type { LinkFaults } from '@ml/transport/sim';
import { pick } from '../support/changes.ts';
import { type Process, World } from '../support/world.ts';

interface Replica<Stores> {
  readonly process: Process;
  readonly stores: Stores;
  /** Operations under way. */
  busy: number;
}

/** Replicas behind a load balancer, in virtual time, and the changes that they go through. */
export class ChangingCluster<Stores> {
  readonly world: World;
  readonly random: Random;
  readonly crashedAt: number[] = [];
  partitions = 0;
  /** The clock of each new replica runs at one of these rates. Default: at the true speed. */
  clockRates: readonly number[] | undefined;
  isPaused: boolean = false;
  isPartitioned: boolean = false;
  readonly #open: (process: Process) => Promise<Stores>;
  /** Those that the load balancer uses. */
  readonly #serving = new Set<Replica<Stores>>();

  constructor(seed: number, open: (process: Process) => Promise<Stores>, link?: LinkFaults) {
    this.world = new World(seed, link);
    this.random = seededRandom(seed);
    this.#open = open;
  }

  /** Runs an operation in a random replica. */
  async use<T>(operation: (stores: Stores) => Promise<T>): Promise<T> {
    const replica = this.pick([...this.#serving]);
    replica.busy += 1;
    try {
      return await operation(replica.stores);
    } finally {
      replica.busy -= 1;
    }
  }

  /** A replica blocks its event loop with requests under way, too briefly to be declared dead. */
  async block(): Promise<void> {
    using _frozen = this.pick([...this.#serving]).process.freeze();
    await this.wait(1400);
  }

  /** One direction of a link is slow, or is down too briefly for anybody to be declared dead. */
  async stallLink(): Promise<void> {
    const [from, to] = this.#hosts();
    if (from === undefined || to === undefined) return;
    const { network } = this.world;
    if (this.random.int(2) === 0) {
      using _blocked = network.block([from], [to]);
      await this.wait(700);
    } else {
      network.setLink(from, to, { latencyMs: this.random.int(300) });
      await this.wait(2000);
      network.setLink(from, to, undefined);
    }
  }

  async scaleTo(count: number): Promise<void> {
    const surplus = this.random.shuffle([...this.#serving]).slice(count);
    const missing = Math.max(0, count - this.#serving.size);
    await Promise.all([
      ...surplus.map((replica) => this.#stop(replica)),
      ...Array.from({ length: missing }, () => this.start()),
    ]);
  }

  /** Each old replica stops while the next new one starts. */
  async rollingDeploy(): Promise<void> {
    const old = [...this.#serving];
    await this.start();
    for (const replica of old) {
      await Promise.all([this.#stop(replica), replica === old.at(-1) || this.start()]);
    }
  }

  async blueGreenDeploy(): Promise<void> {
    const old = [...this.#serving];
    await Promise.all(old.map(() => this.start()));
    await Promise.all(old.map((replica) => this.#stop(replica)));
  }

  /** Requests of its own clients would time out, so it has none. */
  async pause(): Promise<void> {
    if (this.#serving.size < 2) return;
    const replica = this.pick([...this.#serving]);
    await this.#drain(replica);
    this.isPaused = true;
    const frozen = replica.process.freeze();
    await this.wait(8000);
    frozen[Symbol.dispose]();
    this.#serving.add(replica);
    await this.#untilComplete();
    this.isPaused = false;
  }

  async breakLink(): Promise<void> {
    if (this.#serving.size < 3) return;
    const hosts = this.#hosts();
    using _cut = this.world.network.partition(hosts.slice(0, 1), hosts.slice(1, 2));
    await this.wait(5000);
  }

  async partition(): Promise<void> {
    if (this.#serving.size < 2) return;
    const hosts = this.#hosts();
    const at = 1 + this.random.int(hosts.length - 1);
    this.isPartitioned = true;
    this.partitions += 1;
    const cut = this.world.network.partition(hosts.slice(0, at), hosts.slice(at));
    await this.wait(8000);
    cut[Symbol.dispose]();
    await this.#untilComplete();
    this.isPartitioned = false;
  }

  async crash(): Promise<void> {
    if (this.#serving.size < 2) return;
    const replica = this.pick([...this.#serving]);
    await this.#drain(replica);
    await this.wait(20);
    replica.process.kill();
    this.crashedAt.push(this.world.runtime.now);
    if (this.random.int(2) === 0) this.world.network.kill(replica.process.host);
    await sleep(this.world.runtime, 4000);
  }

  /** Waits until all have known each other for as long as a suspicion takes. */
  async #untilComplete(): Promise<void> {
    for (let calmMs = 0; calmMs < 3000; calmMs += 100) {
      await sleep(this.world.runtime, 100);
      const sizes = [...this.#serving].map(({ process }) => process.cluster.members.length);
      if (sizes.some((size) => size !== this.#serving.size)) calmMs = 0;
    }
  }

  async start(): Promise<void> {
    await this.wait(20);
    const join = [...this.#serving].map(({ process }) => process.cluster.address);
    const clockRate = this.clockRates && this.pick(this.clockRates);
    // Some pauses outlast it, and some do not.
    const options = { join, busyTimeoutMs: 3000 };
    const process = await this.world.startOne('web', options, undefined, clockRate);
    await this.wait(20);
    this.#serving.add({ process, stores: await this.#open(process), busy: 0 });
  }

  async #stop(replica: Replica<Stores>): Promise<void> {
    await this.wait(20);
    await this.#drain(replica);
    await replica.process.cluster.leave();
    replica.process.kill();
  }

  async #drain(replica: Replica<Stores>): Promise<void> {
    this.#serving.delete(replica);
    while (replica.busy > 0) await sleep(this.world.runtime, 1);
  }

  #hosts(): string[] {
    return this.random.shuffle([...this.#serving].map(({ process }) => process.host));
  }

  wait(maxMs: number): Promise<void> {
    return sleep(this.world.runtime, 1 + this.random.int(maxMs));
  }

  pick<T>(items: readonly T[]): T {
    return pick(this.random, items);
  }
}
