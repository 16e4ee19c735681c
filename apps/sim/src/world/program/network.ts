import type { Random } from '@ml/runtime';
import { PEERS } from './activity.ts';
import { Endpoint, type LinkState, type Path, type SocketAddress } from './connection.ts';
import type { Scheduler } from './node-scheduler.ts';
import type { Machine, SimProcess } from './process.ts';

/** A network fault: what happens to the connections that one replica opens to another. */
export type Rule = (dialer: string, target: string) => LinkState;

/** Whether the connections that are open now lose what one replica sends to another. */
export type Silence = (sender: string, receiver: string) => boolean;

/** A port at which a process accepts connections. */
export interface Listener extends SocketAddress {
  readonly owner: SimProcess;
  readonly speaksHttp: boolean;
  /** Whether it is down for a replica. */
  refuses?(dialer: string): boolean;
  /** Called inside the process. */
  accept(endpoint: Endpoint): void;
}

/** What a dial calls inside its process. */
export interface Dial {
  readonly to: SocketAddress;
  /** Whether the caller still waits. */
  wanted(): boolean;
  done(outcome: Endpoint | 'ECONNREFUSED' | 'ETIMEDOUT'): void;
}

const LATENCY_MS = { least: 0.2, spread: 0.8 };
/** As on Linux: a SYN is sent again after 1 s, then after twice as long each time, 127 s in all. */
const SYN_RETRIES = 6;
const SHARED_LOOPBACK = 'loopback';
const EPHEMERAL = { first: 32_768, count: 28_232 };

/** Whether an IP means "this machine". */
export function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}

/** Whether an IP means "all addresses". */
export function isWildcard(address: string): boolean {
  return address === '::' || address === '0.0.0.0';
}

/** TCP between the machines of a simulation. */
export class Network {
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #machines = new Map<string, Machine>();
  /** By the address of the machine and the port. */
  readonly #listeners = new Map<string, Listener>();
  readonly #addresses = new Set<string>();
  readonly #rules = new Set<Rule>();
  readonly #silences: Silence[] = [];
  /** The names at the ends of each connection that neither end has closed, and which of its directions are silent. */
  readonly #open = new Map<readonly [string, string], Silence>();
  readonly #sharingLoopback = new WeakSet<SimProcess>();
  readonly #everListened = new Set<number>();
  #portCount = 0;
  /** How often a latency was drawn: a fingerprint of all traffic so far. */
  #flights = 0;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
    this.#random = scheduler.random.fork('network');
  }

  get flights(): number {
    return this.#flights;
  }

  /** A machine at an address that no other has had: 10.0.0.1 and up. */
  addMachine(name: string): Machine {
    const n = this.#addresses.size + 1;
    const machine = { name, address: `10.${n >> 16}.${(n >> 8) & 0xff}.${n & 0xff}` };
    this.#addresses.add(machine.address);
    this.#machines.set(machine.address, machine);
    return machine;
  }

  /** A machine that is no replica, at a fixed address. */
  addServer(machine: Machine): void {
    this.#machines.set(machine.address, machine);
  }

  /** What a process depends on if it talks to this address: the name of a server, or {@link PEERS}. */
  dependencyAt(address: string, from: Machine): string | undefined {
    if (address === from.address) return undefined;
    return this.#addresses.has(address) ? PEERS : this.#machines.get(address)?.name;
  }

  /** Nothing answers at its address from now on. */
  removeMachine({ address }: Machine): void {
    this.#machines.delete(address);
  }

  /** Whether a machine has this address, or had it. */
  isMachine(address: string): boolean {
    return this.#addresses.has(address);
  }

  machineNamed(name: string): Machine | undefined {
    return [...this.#machines.values()].find((machine) => machine.name === name);
  }

  /** Applies a fault until the result is called. */
  addRule(rule: Rule): () => void {
    this.#rules.add(rule);
    return () => this.#rules.delete(rule);
  }

  /** What {@link silence} has been given, oldest first. */
  get silences(): readonly Silence[] {
    return this.#silences;
  }

  /** The names at the ends of each open connection. */
  get connections(): readonly (readonly [string, string])[] {
    return [...this.#open.keys()];
  }

  /** Whether a connection between the two is silent in some direction, and still open. */
  hasSilentConnection(one: string, other: string): boolean {
    if (this.#silences.length === 0) return false;
    return this.#open
      .entries()
      .some(
        ([ends, isSilent]) =>
          ends.includes(one) &&
          ends.includes(other) &&
          (isSilent(one, other) || isSilent(other, one)),
      );
  }

  /** Silences open connections for good, as when a NAT forgets them. Later ones work. */
  silence(silence: Silence): void {
    this.#silences.push(silence);
  }

  /** From now on, all processes that do so reach each other's ports over loopback, apart from those for HTTP. */
  shareLoopback(owner: SimProcess): void {
    this.#sharingLoopback.add(owner);
  }

  freePort(): number {
    return EPHEMERAL.first + (this.#portCount++ % EPHEMERAL.count);
  }

  /** Listens until the result is called or the process ends. */
  listen(listener: Listener): (() => void) | 'EADDRINUSE' | 'EADDRNOTAVAIL' {
    const { owner, address, port } = listener;
    const own = owner.machine.address;
    if (!isWildcard(address) && !isLoopback(address) && address !== own) return 'EADDRNOTAVAIL';
    const isShared = this.#sharingLoopback.has(owner) && !listener.speaksHttp;
    const keys = [`${own}:${port}`, ...(isShared ? [`${SHARED_LOOPBACK}:${port}`] : [])];
    if (keys.some((key) => this.#listeners.has(key))) return 'EADDRINUSE';
    for (const key of keys) this.#listeners.set(key, listener);
    if (this.isMachine(own)) this.#everListened.add(port);
    const close = (): void => {
      unwatch();
      for (const key of keys)
        if (this.#listeners.get(key) === listener) this.#listeners.delete(key);
    };
    const unwatch = owner.onEnd(close);
    return close;
  }

  /** Whether any replica has listened at this port so far. */
  hasListened(port: number): boolean {
    return this.#everListened.has(port);
  }

  /** The HTTP servers of a process, oldest first. */
  httpListeners(owner: SimProcess): readonly Listener[] {
    return [...this.#listeners.values()].filter((each) => each.owner === owner && each.speaksHttp);
  }

  dial(owner: SimProcess, dial: Dial, attempt = 0): void {
    this.#scheduler.after(this.#latencyMs(), () => {
      if (owner.ending !== undefined || !dial.wanted()) return;
      const { address, port } = dial.to;
      const machine = isLoopback(address) ? owner.machine : this.#machines.get(address);
      const shared = isLoopback(address) && this.#listeners.get(`${SHARED_LOOPBACK}:${port}`);
      const bound = shared || (machine && this.#listeners.get(`${machine.address}:${port}`));
      const listener =
        bound && hears(bound, address) && !bound.refuses?.(owner.name) ? bound : undefined;
      const target = listener?.owner.name ?? machine?.name;
      const linkState = target === undefined ? 'drop' : this.linkState(owner.name, target);
      const waitMs = 1000 * 2 ** attempt;
      if (linkState === 'open' && listener !== undefined) this.connect(owner, listener, dial);
      else if (linkState !== 'drop')
        owner.complete(this.#latencyMs(), () => dial.done('ECONNREFUSED'));
      else if (attempt === SYN_RETRIES) owner.timer(waitMs, () => dial.done('ETIMEDOUT'));
      else this.#scheduler.after(waitMs, () => this.dial(owner, dial, attempt + 1));
    });
  }

  /** Opens a connection to a listener, wherever it is bound. */
  connect(
    owner: SimProcess,
    listener: Listener,
    dial: Pick<Dial, 'to'> & { done(endpoint: Endpoint): void },
  ): void {
    const silences = this.#silences;
    const earlier = silences.length;
    const ends = [owner.name, listener.owner.name] as const;
    const isSilent: Silence = (sender, receiver) =>
      silences.some((silence, at) => at >= earlier && silence(sender, receiver));
    this.#open.set(ends, isSilent);
    const pathOf = (sender: string, receiver: string): Path => ({
      linkState: () =>
        isSilent(sender, receiver) ? 'drop' : this.linkState(owner.name, listener.owner.name),
      latencyMs: () => this.#latencyMs(),
      onClose: () => this.#open.delete(ends),
    });
    const [out, back] = [
      pathOf(owner.name, listener.owner.name),
      pathOf(listener.owner.name, owner.name),
    ];
    const source = isLoopback(dial.to.address) ? dial.to.address : owner.machine.address;
    const near = new Endpoint(owner, { address: source, port: this.freePort() }, out);
    const far = new Endpoint(listener.owner, dial.to, back);
    near.pair(far);
    listener.owner.complete(0, () => listener.accept(far));
    owner.complete(this.#latencyMs(), () => dial.done(near));
  }

  /** What happens to a new connection. */
  linkState(dialer: string, target: string): LinkState {
    if (this.#rules.size === 0 || dialer === target) return 'open';
    for (const rule of this.#rules) {
      const linkState = rule(dialer, target);
      if (linkState !== 'open') return linkState;
    }
    return 'open';
  }

  #latencyMs(): number {
    this.#flights++;
    return LATENCY_MS.least + LATENCY_MS.spread * this.#random.float();
  }
}

function hears(listener: Listener, address: string): boolean {
  return isWildcard(listener.address) || isLoopback(listener.address) === isLoopback(address);
}
