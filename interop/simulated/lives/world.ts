/** What the pods of one life share: the clock, the network, DNS, the ledger and the findings. */
import type { Logger } from '@ml/runtime';
import type { VirtualNode } from '@ml/runtime/virtual';
import { type Knowledge, Ledger, RULES, type Verdict } from './ledger.ts';
import type { Library, Packages } from './library.ts';
import type { Setup } from './setup.ts';

export const PORT = 7946;
/** An error is allowed for this long after a fault. */
export const RECOVERY_MS = 60_000;
const LOSSES: readonly string[] = [RULES.absent, RULES.undeleted, RULES.stale, RULES.counter];
const DNS_SERVERS = 2;
const VALUELESS_SEEDS = ['10.1.0.1', '10.1.0.2'];

/** What a deploy can change. */
export interface Program {
  readonly packages: Packages;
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
  readonly volume: Volume | undefined;
  readonly runtime: VirtualNode;
  readonly knows: Knowledge;
  readonly state: 'starting' | 'ready' | 'stopping' | 'gone';
  /** What was special about its start, for a finding's text. */
  readonly circumstance: string | undefined;
  /** Records that its file has all that it knows. */
  onSaved(): void;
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

  /** Each lookup asks one of the DNS servers, which cache addresses and their absence. */
  readonly resolver = {
    lookupSrv: async () => [],
    lookupAddresses: async (service: string) => {
      const key = `${this.random.int(DNS_SERVERS)} ${service}`;
      const cached = this.#dnsCache.get(key);
      if (cached !== undefined && cached.untilMs > this.now) return cached.ips;
      const pods = [...this.listed].filter((pod) => service === 'all' || pod.state === 'ready');
      const ips = service === 'valueless' ? VALUELESS_SEEDS : pods.map(({ ip }) => ip);
      this.#dnsCache.set(key, { untilMs: this.now + this.setup.dnsCacheMs, ips });
      return ips;
    },
  };

  /** Starts members that gossip as Go members do, and have no store. */
  async startValuelessSeeds(): Promise<void> {
    const { createMemberlist, gossipPresets } = this.#library.tested;
    for (const host of VALUELESS_SEEDS) {
      const seed = await createMemberlist({
        name: host,
        config: gossipPresets.dskit,
        runtime: this.time.node(host),
        transport: this.network.transport({ host, port: PORT }),
      });
      await this.time.settle(seed.join([`${VALUELESS_SEEDS[0]}:${PORT}`]));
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
