/** What the pods of one life share: the clock, the network, DNS, the ledger and the findings. */
import type { Logger } from '@ml/runtime';
import type { VirtualNode } from '@ml/runtime/virtual';
import { type Knowledge, Ledger, type Operation, RULES, type Verdict } from './ledger.ts';
import type { Library, Packages } from './library.ts';
import type { Setup } from './setup.ts';

export const PORT = 7946;
/** An error is allowed for this long after a fault. */
export const RECOVERY_MS = 60_000;
/** A write must reach every member within this time. */
const SPREAD_MS = 5000;
const LOSSES: readonly string[] = [RULES.absent, RULES.undeleted, RULES.stale, RULES.counter];
const DNS_SERVERS = 2;
const valuelessIp = (at: number) => `10.1.0.${at + 1}`;

/** What a deploy can change. */
export interface Program {
  readonly packages: Packages;
  /** Whether it runs on the release from which the life upgrades, whose known faults are not searched for. */
  readonly isPrevious: boolean;
  /** Its calls of `runPerKey()`, in their order. None has a name. */
  readonly calls: readonly string[];
  /** The version of its schema, which refuses the values of other versions. */
  readonly schema: number;
}

/** A volume with a values file. */
export interface Volume {
  text: string | undefined;
  knows: Knowledge;
}

export interface Process {
  readonly name: string;
  readonly ip: string;
  readonly program: Program;
  readonly isSeed: boolean;
  readonly volume: Volume | undefined;
  readonly runtime: VirtualNode;
  readonly knows: Knowledge;
  readonly state: 'starting' | 'ready' | 'stopping' | 'gone';
  /** What was special about its start, for a finding's text. */
  readonly circumstance: string | undefined;
  /** Records that its file has all that it knows. */
  onSaved(): void;
  /** Judges whether it shows a write that must have arrived. */
  expect(operation: Operation): void;
}

export class World<Pod extends Process = Process> {
  readonly time;
  readonly network;
  readonly random;
  readonly setup: Setup;
  readonly ledger: Ledger;
  /** The pods that the Service of all pods lists. That includes a crashed pod until Kubernetes has noticed. */
  readonly listed = new Set<Pod>();
  /** The first finding of each rule under each circumstance. */
  readonly findings = new Map<string, string>();
  /** What members that left without a fault have handed over. All members must know it after the next calm. */
  readonly handedOver: Knowledge = new Set();
  /** The pods that run each task now. */
  readonly tasks = new Map<string, Set<Pod>>();
  readonly trace: (text: string) => void;
  /** A network policy that is in force. It keeps the pods with these IPs from the older ones. */
  policy: { readonly ips: readonly string[]; readonly untilMs: number } | undefined;
  /** The same, also after it has been lifted. */
  lastPolicy: World['policy'];
  /** The IPs on the two sides of each partition so far. */
  readonly partitions: { few: string[]; rest: string[]; untilMs: number }[] = [];
  /** When a pod last started or ended, or a policy was lifted. */
  changedAtMs = 0;
  /** Set while all members are read after a minute without faults and writes. What is wrong then is wrong for good. */
  isCalm: boolean = false;
  #faultsEndAtMs = Number.NEGATIVE_INFINITY;
  readonly #library: Library;
  readonly #dnsCache = new Map<string, { untilMs: number; ips: string[] }>();

  constructor(library: Library, setup: Setup, print?: (line: string) => void) {
    this.trace = (text) => print?.(`${(this.now / 1000).toFixed(1)} ${text}`);
    const log = print && loggerTo(this.trace);
    this.time = new library.VirtualRuntime({ seed: setup.seed, ...(log && { log }) });
    const link = { latencyMs: [1, 5] } as const;
    this.network = new library.SimNetwork({ runtime: this.time, mode: 'tcp', link });
    this.random = this.time.random.fork('life');
    this.setup = setup;
    this.ledger = new Ledger(setup.skewMs);
    this.#library = library;
  }

  get now(): number {
    return this.time.now;
  }

  /** The pods whose process runs and is not stopping. */
  get running(): Pod[] {
    return [...this.listed].filter(({ state }) => state === 'starting' || state === 'ready');
  }

  get ready(): Pod[] {
    return this.running.filter(({ state }) => state === 'ready');
  }

  /** When the effects of all faults must have ended. */
  get recoveredAtMs(): number {
    return this.#faultsEndAtMs + RECOVERY_MS;
  }

  get isDisturbed(): boolean {
    return this.now < this.recoveredAtMs;
  }

  /** Records a fault that lasts this long, and calls `end` then. */
  fault(forMs: number, end: () => void = () => {}): void {
    this.#faultsEndAtMs = Math.max(this.#faultsEndAtMs, this.now + forMs);
    this.time.timers.after(forMs, end);
  }

  /** Call it when a write is acknowledged. Without a fault, every ready pod must have it in time. */
  expectToSpread(operation: Operation): void {
    const isSound = () =>
      !this.isDisturbed &&
      this.policy === undefined &&
      this.running.every(({ program }) => !program.isPrevious);
    if (!isSound()) return;
    const { ready } = this;
    this.time.timers.after(SPREAD_MS, () => {
      if (isSound()) for (const pod of ready) pod.expect(operation);
    });
  }

  drawSkewMs(): number {
    return this.random.int(2 * this.setup.skewMs + 1) - this.setup.skewMs;
  }

  /** @param circumstance what is special about the process or the key, if anything */
  report(pod: Pod, verdict: Verdict | undefined, circumstance?: string): void {
    if (verdict === undefined) return;
    const isLasting = this.isCalm && LOSSES.includes(verdict.rule);
    const kind = [verdict.rule, circumstance, isLasting && 'for good'].filter(Boolean).join(', ');
    if (this.findings.has(kind)) return;
    this.findings.set(kind, `${pod.name} at ${(this.now / 1000).toFixed(1)} s: ${verdict.detail}`);
    this.trace(`FOUND ${kind}: ${this.findings.get(kind)}`);
  }

  /** Judges the error of a call. */
  reportError(pod: Pod, error: unknown): void {
    const { code, message } = Object(error);
    this.trace(`${pod.name} got ${code}: ${message}`);
    const isAllowed =
      code !== undefined &&
      (this.isDisturbed ||
        this.policy !== undefined ||
        (pod.state === 'starting' && this.now < this.changedAtMs + RECOVERY_MS));
    if (!isAllowed) this.report(pod, { rule: RULES.error, detail: message }, code);
  }

  /** Asks one of the DNS servers, which cache addresses and their absence. */
  lookUp(service: string): string[] {
    const key = `${this.random.int(DNS_SERVERS)} ${service}`;
    const cached = this.#dnsCache.get(key);
    if (cached !== undefined && cached.untilMs > this.now) return cached.ips;
    const isListed = ({ state, isSeed }: Pod) =>
      service === 'all' || (service === 'seeds' ? isSeed : state === 'ready');
    const pods = [...this.listed].filter(isListed);
    const ips = service === 'valueless' ? [0, 1].map(valuelessIp) : pods.map(({ ip }) => ip);
    this.#dnsCache.set(key, { untilMs: this.now + this.setup.dnsCacheMs, ips });
    return ips;
  }

  /** Starts members without values. The seeds and half of the others gossip as Go members do, and the rest are open servers. */
  async startValuelessMembers(): Promise<void> {
    const { createMemberlist, createMemberlistKv, gossipPresets } = this.#library.tested;
    const join = [`${valuelessIp(0)}:${PORT}`];
    for (let at = 0; at < this.setup.valuelessCount; at++) {
      const name = valuelessIp(at);
      const transport = this.network.transport({ host: name, port: PORT });
      const parts = { name, runtime: this.time.node(name), transport };
      if (at >= 2 && at % 2 === 0)
        await this.time.settle(createMemberlistKv({ ...parts, join, refusesValues: true }));
      else {
        const member = await createMemberlist({ ...parts, config: gossipPresets.dskit });
        await this.time.settle(member.join(join));
      }
    }
  }
}

function loggerTo(trace: (text: string) => void, context: object = {}): Logger {
  const errorsAsText = (_key: string, value: unknown) =>
    value instanceof Error ? value.message : value;
  const line = (fields: object, message: string) =>
    trace(`  ${message} ${JSON.stringify({ ...context, ...fields }, errorsAsText)}`);
  const child = (more: object) => loggerTo(trace, { ...context, ...more });
  return { debug: () => {}, info: line, warn: line, error: line, child };
}
