/** One process of the program, from its start to its end. */
import type { MemberlistKv } from '@ml/kv';
import type { JoinedRing } from '@ml/ring';
import { Client, isSaved, tenantCodecOf } from './client.ts';
import {
  type Knowledge,
  type Operation,
  RULES,
  TOMBSTONE_TIMEOUT_MS,
  UNDECIDABLE,
} from './ledger.ts';
import { PORT, type Process, type Program, type Volume, type World } from './world.ts';

/** The keys of each call of `runPerKey()`. */
export const TASK_KEYS = 6;
/** The shortest suspicion with dskit's settings. No member that hangs for less may be declared dead. */
const SUSPICION_MS = 20_000;
/** How long members that find no running cluster wait for one. */
const FIRST_WAIT_MS = 15_000;
/** How long running members need to dial their seeds again. */
const DIAL_MS = 10_000;

export class Pod implements Process {
  readonly name: string;
  readonly ip: string;
  readonly program: Program;
  readonly isSeed: boolean;
  readonly volume: Volume | undefined;
  readonly runtime;
  readonly knows: Knowledge;
  /** When its last hang began. */
  pausedAtMs = 0;
  state: Process['state'] = 'starting';
  /** Set when its first read has succeeded. */
  client: Client | undefined;
  readonly circumstance: string | undefined;
  readonly #world: World<Pod>;
  readonly #startedAtMs: number;
  /** What all running members knew when this one started. */
  readonly #common: readonly Operation[];
  /** Its answers from DNS. */
  readonly #lookups: { atMs: number; ips: readonly string[] }[] = [];
  /** Set if no holder could dial it in time. It then has no more than the values files of its fellow seeds. */
  #wasUndialled = false;
  #kv: MemberlistKv | undefined;
  #ring: JoinedRing | undefined;

  static ipOf(number: number): string {
    return `10.0.${number >> 7}.${(number & 127) + 1}`;
  }

  constructor(
    world: World<Pod>,
    number: number,
    { program, volume, isSeed }: Pick<Process, 'program' | 'volume' | 'isSeed'>,
  ) {
    this.name = `pod-${number}`;
    this.ip = Pod.ipOf(number);
    this.program = program;
    this.volume = volume;
    this.isSeed = isSeed;
    this.#startedAtMs = world.now;
    this.runtime = world.time.node(this.name, { clockSkewMs: world.drawSkewMs() });
    this.knows = new Set(volume?.knows);
    this.#world = world;
    if (world.setup.join.includes('valueless')) this.circumstance = 'behind seeds without values';
    if (world.setup.seedCount > 0) this.circumstance = 'if few pods are seeds';
    if (world.policy?.ips.includes(this.ip))
      this.circumstance = `${this.circumstance ?? ''} in a blocked rollout`.trim();
    world.trace(
      `${this.name} starts at ${this.ip}${isSeed ? ' as a seed' : ''}${volume?.text ? ' with a file' : ''}`,
    );
    world.changedAtMs = world.now;
    const [first, ...others] = world.running.filter(({ client }) => client !== undefined);
    // A pod that is stopping still answers joins, and a fault may have kept writes from it.
    const stopping = [...world.listed].filter(
      ({ state, client }) => world.isDisturbed && state === 'stopping' && client !== undefined,
    );
    others.push(...stopping);
    this.#common = [...(first?.knows ?? [])].filter((one) =>
      others.every(({ knows }) => knows.has(one)),
    );
    world.listed.add(this);
    this.#run().catch((error) => {
      if (this.state === 'starting')
        world.report(this, { rule: RULES.error, detail: error.stack }, 'at the start');
    });
  }

  async waitingFor(): Promise<string> {
    return (await this.#ring?.waitingFor()) ?? this.#kv?.waitingFor ?? 'the start has not ended';
  }

  onSaved(): void {
    for (const operation of this.knows) if (isSaved(operation)) this.volume?.knows.add(operation);
  }

  expect(operation: Operation): void {
    void this.client?.expect(operation);
  }

  /** As SIGTERM. Never rejects. */
  async stop(): Promise<void> {
    const world = this.#world;
    const hadJoined = this.client !== undefined;
    this.state = 'stopping';
    world.trace(`${this.name} stops`);
    // A pod that is stopped while no other is ready may find nobody to take its data.
    const canHandOver = () => !world.isDisturbed && world.ready.length > 0;
    const couldHandOver = canHandOver();
    const isClean = await this.#kv?.shutdown().then(
      () => true,
      (error) => world.reportError(this, error),
    );
    if (isClean && hadJoined) this.onSaved();
    if (isClean && couldHandOver && canHandOver())
      for (const operation of this.knows) world.handedOver.add(operation);
    else world.handedOver.clear();
    this.#end();
    world.listed.delete(this);
  }

  /** The machine is lost. DNS lists the pod for `listedMs` longer. */
  crash(listedMs: number): void {
    const world = this.#world;
    world.trace(`${this.name} crashes`);
    world.handedOver.clear();
    this.#end();
    world.fault(listedMs, () => world.listed.delete(this));
  }

  #end(): void {
    this.state = 'gone';
    this.runtime.crash();
    this.#world.network.kill(this.ip);
    this.#world.changedAtMs = this.#world.now;
    for (const pods of this.#world.tasks.values()) pods.delete(this);
  }

  async #run(): Promise<void> {
    const world = this.#world;
    const { setup, network } = world;
    const lookupAddresses = async (service: string) => {
      const ips = world.lookUp(service);
      this.#lookups.push({ atMs: world.now, ips });
      return ips;
    };
    const { packages } = this.program;
    const kv = packages.prepareMemberlistKv({
      name: this.name,
      join: setup.join.map((service) => `dns+${service}:${PORT}`),
      codecs: [tenantCodecOf(packages)],
      runtime: this.runtime,
      transport: network.transport({ host: this.ip, port: PORT }),
      resolver: { lookupAddresses, lookupSrv: async () => [] },
      tombstoneTimeoutMs: TOMBSTONE_TIMEOUT_MS,
      valuesFile: this.volume && this.#fileOn(this.volume),
      ...setup.limits,
      ...setup.queues,
    });
    this.#kv = kv;
    await kv.start();
    const ring = setup.hasTasks
      ? await packages.joinRing({ kv, name: 'workers', config: { numTokens: 16 } })
      : undefined;
    this.#ring = ring;
    for (const call of this.program.calls) {
      const keys = Array.from({ length: TASK_KEYS }, (_, at) => `${call}-${at}`);
      ring?.runPerKey(keys, (key, { signal }) => this.#task(key, signal));
    }
    const client = new Client(world, this, kv);
    // A program that reads at once, and tries again after an error.
    while (!(await client.isAnswering())) await this.#sleep(1000);
    this.#inherit();
    await client.readAll();
    this.client = client;
    await (ring ?? kv).ready({ timeoutMs: 0 });
    if (this.state === 'starting') this.state = 'ready';
    world.trace(`${this.name} is ready`);
  }

  /** Whether the manual's exception for new pods that outnumber the old ones applies to this pod. If so, it is reported. */
  #isOutnumbering(): boolean {
    const world = this.#world;
    const { running, setup } = world;
    const policy = this.#recentPolicy;
    const isNew = ({ ip }: Pod) => policy?.ips.includes(ip) === true;
    const listed = setup.seedCount > 0 ? running.filter(({ isSeed }) => isSeed) : running;
    const newcomers = listed.filter(isNew).length;
    const oldCount = listed.length - newcomers;
    if (
      ['all', 'seeds'].includes(setup.join.join()) &&
      isNew(this) &&
      newcomers > oldCount &&
      !running.every(isNew)
    ) {
      world.report(this, {
        rule: UNDECIDABLE.outnumbered,
        detail: `${newcomers} against ${oldCount}`,
      });
      // The two clusters are as the sides of a partition.
      world.fault(Math.max(policy.untilMs - world.now, DIAL_MS));
      return true;
    }
    return false;
  }

  /** Whether the manual's exception for restarted seeds that no holder can dial applies to this pod. If so, it is reported. */
  #isUndialled(): boolean {
    const world = this.#world;
    const { policy, running, setup } = world;
    if (setup.seedCount === 0 || world.now - this.#firstStartMs() < FIRST_WAIT_MS) return false;
    const holders = running.filter(
      (pod) =>
        pod.client !== undefined &&
        !pod.#wasUndialled &&
        this.#common.some((one) => pod.knows.has(one)),
    );
    const isOutOfReach = (holder: Pod) => !this.#lists(holder) && !holder.#couldDialSeeds();
    if (holders.length === 0 || !holders.every(isOutOfReach)) return false;
    this.#wasUndialled = true;
    world.report(this, { rule: UNDECIDABLE.undialled, detail: holders[0].name });
    // The two clusters are as the sides of a partition.
    world.fault(Math.max(setup.dnsCacheMs, DIAL_MS, (policy?.untilMs ?? 0) - world.now));
    return true;
  }

  #startsSecondCluster(): boolean {
    return this.#isOutnumbering() || this.#isUndialled();
  }

  /** A newcomer must know what all members knew before it started, as far as one of them is still there. */
  #inherit(): void {
    if (this.#startsSecondCluster()) return;
    const world = this.#world;
    const { running } = world;
    for (const operation of this.#common) {
      const holders = running.filter(({ knows }) => knows.has(operation));
      if (holders.some((holder) => !this.#cannotTellFromCrashed(holder))) this.knows.add(operation);
      else if (holders[0] !== undefined)
        world.report(this, { rule: UNDECIDABLE.hungHolders, detail: holders[0].name });
    }
  }

  /** The network policy that is in force, or may have blocked a dial that has not timed out yet. */
  get #recentPolicy(): World['policy'] {
    const { now, lastPolicy } = this.#world;
    return lastPolicy && now < lastPolicy.untilMs + DIAL_MS ? lastPolicy : undefined;
  }

  #lists({ ip }: Pod): boolean {
    return this.#kv?.memberlist.members().some(({ address }) => address.host === ip) === true;
  }

  /** When the first of the running seeds started. The others end their wait with it. */
  #firstStartMs(): number {
    const seeds = this.#world.running.filter((pod) => pod.isSeed || pod === this);
    return Math.min(...seeds.map((pod) => pod.#startedAtMs));
  }

  /** False if this pod hangs, if a partition or a recent policy has kept it from the running seeds, or if its lookups have not shown one in time. */
  #couldDialSeeds(): boolean {
    const { running, now } = this.#world;
    const policy = this.#recentPolicy;
    const partitions = this.#world.partitions.filter(({ untilMs }) => now < untilMs);
    const isBlocked = ({ ip }: Pod) =>
      policy?.ips.includes(ip) !== policy?.ips.includes(this.ip) ||
      partitions.some(({ few, rest }) =>
        [few, rest].every((side) => side.includes(ip) || side.includes(this.ip)),
      );
    const seeds = running.filter((pod) => pod.isSeed && !isBlocked(pod) && !pod.runtime.paused);
    if (this.runtime.paused || seeds.length === 0) return false;
    const earlier = this.#lookups.filter(({ atMs }) => atMs < now - 1000);
    // A pod that has stopped asking has no excuse.
    const hasAsked = this.#lookups.some(({ atMs }) => now - atMs <= FIRST_WAIT_MS);
    return !hasAsked || earlier.some(({ ips }) => seeds.some(({ ip }) => ips.includes(ip)));
  }

  /** Whether a pod has hung until this one declared it dead. Only a Service that lists it could still tell that it has not crashed. */
  #cannotTellFromCrashed(holder: Pod): boolean {
    const { runtime, pausedAtMs } = holder;
    return (
      this.#world.setup.join.join() === 'valueless' &&
      runtime.paused &&
      this.#world.now - pausedAtMs >= SUSPICION_MS &&
      !this.#lists(holder)
    );
  }

  async #task(key: string, signal: AbortSignal): Promise<void> {
    const world = this.#world;
    const pods = world.tasks.get(key) ?? new Set();
    const [other] = pods;
    // A pod's first tasks can start before its first read, which is when `#inherit()` looks for the exceptions.
    const isExcused = () => this.client === undefined && this.#startsSecondCluster();
    if (other !== undefined && !world.isDisturbed && !isExcused()) {
      const isChanged = other.program.calls.length !== this.program.calls.length;
      const verdict = { rule: RULES.overlap, detail: `${key} still runs on ${other.name}` };
      world.report(
        this,
        verdict,
        isChanged ? 'when a deploy adds or drops a call' : this.circumstance,
      );
    }
    world.tasks.set(key, pods.add(this));
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    await this.#sleep(world.setup.drainMs);
    pods.delete(this);
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.runtime.timers.after(ms, resolve));
  }

  #fileOn(volume: Volume) {
    const write = (text: string): boolean => {
      if (this.state !== 'gone') volume.text = text;
      return true;
    };
    return {
      path: `/data/${this.name}`,
      read: async () => volume.text,
      write: async (text: string) => void write(text),
      append: async (text: string) => volume.text !== undefined && write(volume.text + text),
    };
  }
}
