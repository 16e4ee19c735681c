/** The life of one cluster: random deploys and faults under a steady load, as Kubernetes and its operators cause them. */
import { RULES, UNDECIDABLE } from './ledger.ts';
import { KEPT_TOMBSTONES, type Library } from './library.ts';
import { Pod, TASK_KEYS } from './pod.ts';
import { pick, type Setup, type Step } from './setup.ts';
import { type Program, RECOVERY_MS, type Volume, World } from './world.ts';

const STEPS_IN_A_LIFE = 10;
const MAX_REPLICAS = 4;
/** More writes than a tiny queue holds. */
const BURST = 40;
/** How many old files return at the end. */
const LAST_RETURNS = 3;
/** A rollout that makes no progress for this long after the last fault is given up. */
const STALL_MS = 3 * RECOVERY_MS;

export interface Outcome {
  /** The first violation of each rule under each circumstance. */
  readonly violations: ReadonlyMap<string, string>;
  readonly undecidable: readonly string[];
  readonly operations: number;
  readonly livedMs: number;
}

/** @param print gets a line for each step, each write and each line of the members' logs */
export async function live(
  library: Library,
  setup: Setup,
  print?: (line: string) => void,
): Promise<Outcome> {
  const world = new World<Pod>(library, setup, print);
  await new Life(world, library).run();
  const isUndecidable = (kind: string) => Object.values<string>(UNDECIDABLE).includes(kind);
  return {
    violations: new Map([...world.findings].filter(([kind]) => !isUndecidable(kind))),
    undecidable: [...world.findings.keys()].filter(isUndecidable),
    operations: world.ledger.operations.length,
    livedMs: world.now,
  };
}

class Life implements Record<Step, () => unknown> {
  readonly #world: World<Pod>;
  readonly #library: Library;
  #program: Program;
  #replicas: number;
  #pods = 0;
  #tombstones = 0;
  /** The volumes of removed pods, and backups, the oldest first. */
  #oldVolumes: Volume[] = [];

  constructor(world: World<Pod>, library: Library) {
    const packages = world.setup.isUpgraded ? library.previous : library.tested;
    this.#world = world;
    this.#library = library;
    this.#program = { packages, isPrevious: world.setup.isUpgraded, calls: ['feeds'], schema: 1 };
    this.#replicas = world.setup.replicas;
  }

  async run(): Promise<void> {
    const world = this.#world;
    const { setup, random } = world;
    if (setup.join.includes('valueless')) await world.startValuelessMembers();
    while (world.running.length < this.#replicas) this.#start();
    await this.#work(40_000);
    await this.#calm();
    if (setup.isUpgraded) {
      await this.#rollOut({ packages: this.#library.tested, isPrevious: false });
      // The upgrade guide asks for this: the previous release does not record what its writes have replaced.
      this.#oldVolumes = [];
      await this.#calm();
    }
    for (let done = 0; done < STEPS_IN_A_LIFE; done++) {
      const step = pick(random, setup.steps);
      world.trace(`STEP ${step}`);
      await this[step]();
      await this.#work(pick(random, [0, 1000, 5000, 20_000]));
      if (random.int(3) === 0) await this.#calm();
    }
    await this.#calm();
    for (const volume of this.#oldVolumes.splice(0, LAST_RETURNS)) this.#start(volume);
    await this.#calm();
  }

  async rollout(): Promise<void> {
    await this.#rollOut({});
  }

  /** A network policy keeps the new pods from the old ones for a while. */
  async blockedRollout(): Promise<void> {
    const world = this.#world;
    // An older DNS answer may lack the old pods, and then nothing tells a blocked pod of them.
    await this.#calm();
    const forMs = pick(world.random, [20_000, 70_000, 150_000]);
    const ips = Array.from({ length: this.#replicas }, (_, at) => Pod.ipOf(this.#pods + at));
    const cut = world.network.partition(
      world.running.map(({ ip }) => ip),
      ips,
    );
    world.policy = { ips, untilMs: world.now + forMs };
    world.lastPolicy = world.policy;
    world.time.timers.after(forMs, () => {
      cut[Symbol.dispose]();
      world.policy = undefined;
      world.changedAtMs = world.now;
      world.trace('the policy is lifted');
    });
    await this.#rollOut({});
    while (world.policy !== undefined) await this.#work(1000);
  }

  async changeCalls(): Promise<void> {
    const added = pick(this.#world.random, [
      ['reports', 'feeds'],
      ['feeds', 'reports'],
    ]);
    await this.#rollOut({ calls: this.#program.calls.length > 1 ? ['feeds'] : added });
  }

  async changeSchema(): Promise<void> {
    await this.#rollOut({ schema: this.#program.schema + 1 });
  }

  /** A pod that is added gets the volume of one that was removed long ago. */
  async scale(): Promise<void> {
    const world = this.#world;
    this.#replicas = 1 + world.random.int(MAX_REPLICAS);
    while (world.running.length < this.#replicas) this.#start(this.#oldVolumes.shift());
    const seedsFirst = world.running.toSorted((a, b) => Number(b.isSeed) - Number(a.isSeed));
    await this.#until(
      Promise.all(seedsFirst.slice(this.#replicas).map((pod) => this.#remove(pod))),
    );
  }

  /** Takes a backup of one pod's file, and restores an earlier one in its place. */
  async restore(): Promise<void> {
    const pod = this.#anyPod();
    if (pod?.volume === undefined) return;
    const backup = this.#oldVolumes.shift();
    this.#oldVolumes.push({ text: pod.volume.text, knows: new Set(pod.volume.knows) });
    if (backup === undefined) return;
    await this.#until(this.#remove(pod));
    this.#start(backup);
  }

  /** Stops a pod gracefully, and starts another with its volume. */
  async restart(): Promise<void> {
    const pod = this.#anyPod();
    if (pod === undefined || pod.runtime.paused) return;
    await this.#until(pod.stop());
    this.#start(pod.volume);
  }

  async restartSeeds(): Promise<void> {
    const { random, running } = this.#world;
    const seeds = running.filter(({ isSeed, runtime }) => isSeed && !runtime.paused);
    const isCrash = random.int(2) === 0;
    await this.#until(Promise.all(seeds.map((pod) => (isCrash ? pod.crash(0) : pod.stop()))));
    await this.#work(pick(random, [0, 3000, 25_000]));
    for (const { volume } of seeds) this.#start(pick(random, [volume, undefined]));
  }

  /** One pod makes many calls at one instant. */
  burst(): void {
    const client = this.#anyClient();
    for (let done = 0; done < BURST; done++) void client?.work();
  }

  /** One pod deletes all counters of usage at once, as a billing job does, while all keep adding to them. */
  async bill(): Promise<void> {
    const addToAll = () => Promise.all(this.#clients().map((client) => client.addToUsage()));
    void addToAll();
    await this.#work(pick(this.#world.random, [1000, 5000]));
    void this.#anyClient()?.deleteUsage();
    void addToAll();
  }

  async stopAll(): Promise<void> {
    const { random, running } = this.#world;
    const isPowerCut = random.int(2) === 0;
    await this.#until(Promise.all(running.map((pod) => (isPowerCut ? pod.crash(0) : pod.stop()))));
    // Each part of the cluster that starts by itself serves its own files, as in a partition.
    for (const { volume } of random.shuffle(running)) {
      this.#world.fault(0);
      this.#start(volume);
      await this.#work(pick(random, [0, 3000, 25_000]));
    }
  }

  crash(): void {
    const { random } = this.#world;
    const pod = this.#anyPod();
    if (pod === undefined) return;
    pod.crash(random.int(40_000));
    this.#start(pick(random, [pod.volume, undefined]));
  }

  partition(): void {
    const world = this.#world;
    const { random, network } = world;
    const ips = random.shuffle(world.running).map(({ ip }) => ip);
    const [few, rest] = [ips.splice(0, 1 + random.int(2)), ips];
    const cut = random.int(3) === 0 ? network.block(few, rest) : network.partition(few, rest);
    const forMs = pick(random, [5000, 40_000, 150_000]);
    world.trace(`${few} are cut off for ${forMs} ms`);
    world.partitions.push({ few, rest, untilMs: world.now + forMs });
    world.fault(forMs, () => cut[Symbol.dispose]());
  }

  pause(): void {
    const world = this.#world;
    const pod = this.#anyPod();
    if (pod === undefined || pod.runtime.paused) return;
    const held = world.network.pause(pod.ip);
    const forMs = world.random.int(60_000);
    pod.runtime.pause();
    pod.pausedAtMs = world.now;
    world.trace(`${pod.name} hangs for ${forMs} ms`);
    world.fault(forMs, () => {
      if (pod.state !== 'gone') pod.runtime.resume();
      held[Symbol.dispose]();
    });
  }

  stepClock(): void {
    this.#anyPod()?.runtime.setSkewMs(this.#world.drawSkewMs());
    this.#world.fault(0);
  }

  /** Makes one side forget all earlier tombstones. The store looks for old ones only when it gets new ones. */
  async manyDeletes(): Promise<void> {
    const pod = this.#anyPod();
    for (const count of [KEPT_TOMBSTONES + 5, 5]) {
      for (let done = 0; done < count; done++) {
        if (!pod?.runtime.paused) void pod?.client?.leaveTombstone(String(this.#tombstones++));
        await this.#world.time.runFor(5);
      }
      await this.#work(25_000);
    }
  }

  /** All pods add keys at once, so that their writes cross on the way. */
  async fill(): Promise<void> {
    for (let round = 0; round < 5; round++) {
      for (const client of this.#clients())
        for (let count = 0; count < 4; count++) void client.addTenant();
      await this.#world.time.runFor(500);
    }
  }

  /** The tombstone of a whole key lasts only for `deletedKeyTimeoutMs`, so all members must be there. */
  async cleanUp(): Promise<void> {
    await this.#calm();
    void this.#clients()[0]?.deleteTenants();
    this.#world.changedAtMs = this.#world.now;
    await this.#calm();
  }

  /** Replaces all pods as a Deployment does, or without a surge as a StatefulSet does. */
  async #rollOut(change: Partial<Program>): Promise<void> {
    const world = this.#world;
    const replicas = this.#replicas;
    const surge = world.random.int(replicas + 1);
    const unavailable = surge === 0 ? 1 : pick(world.random, [0, 0, 1]);
    const startedAtMs = world.now;
    const old = world.running;
    const fresh: Pod[] = [];
    const freeVolumes: (Volume | undefined)[] = [];
    this.#program = { ...this.#program, ...change };
    world.trace(`rollout of ${replicas}, surge ${surge}, unavailable ${unavailable}`);
    const stopping = () => [...world.listed].filter(({ state }) => state === 'stopping').length;
    while (old.length + stopping() > 0 || fresh.length < replicas) {
      while (
        old[0] &&
        world.ready.length - Number(old[0].state === 'ready') >= replicas - unavailable
      ) {
        const pod = old.shift() as Pod;
        if (surge > 0) void this.#remove(pod);
        else void pod.stop().then(() => freeVolumes.push(pod.volume));
      }
      await this.#work(250);
      const taken = () => world.running.length + (surge === 0 ? stopping() : 0);
      while (fresh.length < replicas && taken() < replicas + surge)
        fresh.push(this.#start(freeVolumes.shift(), fresh.length < world.setup.seedCount));
      const waitedMs = world.now - Math.max(startedAtMs, world.changedAtMs, world.recoveredAtMs);
      if (world.policy === undefined && waitedMs > STALL_MS) return await this.#calm();
    }
  }

  /** @param isSeed by default, a pod is a seed if one is missing */
  #start(
    volume: Volume = { text: undefined, knows: new Set() },
    isSeed = this.#world.running.filter((pod) => pod.isSeed).length < this.#world.setup.seedCount,
  ): Pod {
    const world = this.#world;
    const kept = world.setup.hasFiles ? volume : undefined;
    return new Pod(world, this.#pods++, { program: this.#program, volume: kept, isSeed });
  }

  async #remove(pod: Pod): Promise<void> {
    await pod.stop();
    if (pod.volume?.text !== undefined) this.#oldVolumes.push(pod.volume);
  }

  #anyPod(): Pod | undefined {
    const { random, running } = this.#world;
    return running[random.int(running.length || 1)];
  }

  #anyClient() {
    const clients = this.#clients();
    return clients[this.#world.random.int(clients.length || 1)];
  }

  #clients() {
    return this.#world.running.flatMap(({ client, runtime }) =>
      runtime.paused ? [] : (client ?? []),
    );
  }

  /** Lets time pass, with about one call a second. */
  async #work(forMs: number): Promise<void> {
    const { time, random } = this.#world;
    for (let leftMs = forMs; leftMs > 0;) {
      const clients = this.#clients();
      const pauseMs = Math.min(leftMs, pick(random, [2, 250, 1000, 3000]));
      if (clients.length > 0 && (forMs >= 1000 || random.int(4) === 0))
        void pick(random, clients).work();
      await time.runFor(pauseMs);
      leftMs -= pauseMs;
    }
  }

  async #until(done: Promise<unknown>): Promise<void> {
    await this.#world.time.settle(done);
  }

  /** Waits until a minute has passed without a fault or a write. All members must then be ready, and know what any of them knows. */
  async #calm(): Promise<void> {
    const world = this.#world;
    await this.#work(world.recoveredAtMs - RECOVERY_MS - world.now);
    await world.time.runFor(RECOVERY_MS);
    world.trace('CALM');
    world.isCalm = true;
    const all = [...world.handedOver, ...world.running.flatMap(({ knows }) => [...knows])];
    world.handedOver.clear();
    for (const lost of new Set(world.ledger.operations).difference(new Set(all)))
      world.ledger.stranded.add(lost);
    const contents = new Set<string | undefined>();
    for (const pod of world.running) {
      if (pod.state !== 'ready') {
        world.report(pod, { rule: RULES.error, detail: await pod.waitingFor() }, 'not ready');
        continue;
      }
      for (const operation of all) pod.knows.add(operation);
      pod.onSaved();
      const text = await world.time.settle(pod.client.readAll());
      await world.time.settle(pod.client.readEphemeral());
      await world.time.settle(pod.client.compareWatch());
      if (text !== undefined && contents.add(text).size > 1)
        world.report(pod, {
          rule: RULES.diverged,
          detail: 'its content differs from that of an older pod',
        });
    }
    world.isCalm = false;
    this.#checkTasks();
  }

  #checkTasks(): void {
    const { tasks, ready, setup } = this.#world;
    const [pod] = ready;
    if (!setup.hasTasks || pod === undefined) return;
    for (const call of this.#program.calls) {
      for (let at = 0; at < TASK_KEYS; at++) {
        const count = tasks.get(`${call}-${at}`)?.size ?? 0;
        const rule = count === 0 ? RULES.idle : RULES.overlap;
        if (count !== 1)
          this.#world.report(pod, { rule, detail: `${call}-${at} has ${count} tasks` });
      }
    }
  }
}
