import type { Random } from '@ml/runtime';
import type { VirtualRuntime } from '@ml/runtime/virtual';
import { canonicalIp } from '../ip.ts';
import type { Address } from '../transport.ts';
import { DEFAULT_REORDER_MS, drawLatencyMs, flipBit, happens, type LinkFaults } from './link.ts';
import { Partitions } from './partitions.ts';
import { type HostTransport, SimHost } from './sim-host.ts';
import { TrafficCounter } from './traffic.ts';

/** How a simulated network carries packets and streams. */
export interface PathsOptions {
  readonly runtime: VirtualRuntime;
  /**
   * The faults of each link that has none set with `setLink()`, or a function that returns them for the IPs of two
   * hosts. Default: none.
   */
  readonly link?: LinkFaults | ((from: string, to: string) => LinkFaults);
  /**
   * `datagram`: a packet takes one latency, and can be lost, duplicated, delayed or corrupted. `tcp`: each packet is a
   * connection, as in dskit. The packet takes `connectRoundTrips` extra round trips, and loss only delays it. Default
   * `datagram`.
   */
  readonly mode?: 'datagram' | 'tcp';
  /** Round trips before the first byte of a connection: 1 for TCP (the default), 2 with TLS 1.3. */
  readonly connectRoundTrips?: number;
  /**
   * In mode `tcp`, a packet whose connection takes longer is lost. Default 2000. As -memberlist.packet-dial-timeout in
   * dskit.
   */
  readonly packetDialTimeoutMs?: number;
  /**
   * How long a stream stays open while its path is cut, before it breaks. Default 15,000, the interval of TCP
   * keep-alive probes in Go.
   */
  readonly streamTimeoutMs?: number;
}

/** A connection between two hosts. */
export interface PathUser {
  /** Breaks the connection if its path is cut in either direction. */
  breakIfCut(): void;
}

/**
 * The delays before the first retransmission of data and of a SYN, in milliseconds. Each further retransmission waits
 * twice as long.
 */
const DATA_RETRY_MS = 200;
const CONNECT_RETRY_MS = 1000;
const MAX_RETRIES = 6;
/** A datagram that would wait longer for its link is dropped. */
const MAX_QUEUE_MS = 1000;
/** When more links than this have a queue, those with an empty one are deleted. */
const MAX_QUEUES = 4096;

/**
 * Hosts and what lies between them: carries packets, and says how long bytes take. Its random numbers come from the
 * runtime.
 */
export class Paths {
  readonly runtime: VirtualRuntime;
  readonly streamTimeoutMs: number;
  readonly partitions: Partitions = new Partitions();
  readonly total: TrafficCounter = new TrafficCounter();
  readonly #options: PathsOptions;
  readonly #random: Random;
  readonly #hosts = new Map<string, SimHost>();
  readonly #links = new Map<string, Map<string, Link>>();
  /** For each link, keyed by "from to": the time at which its last queued byte will have left. */
  readonly #busyUntil = new Map<string, number>();
  readonly #connections = new Set<PathUser>();

  constructor(options: PathsOptions) {
    this.#options = options;
    this.runtime = options.runtime;
    this.#random = options.runtime.random.fork('network');
    this.streamTimeoutMs = options.streamTimeoutMs ?? 15_000;
  }

  /** The host with this IP, created if it is new. */
  host(ip: string): SimHost {
    const known = this.#hosts.get(ip);
    if (known !== undefined) return known;
    const made = new SimHost(ip);
    this.#hosts.set(ip, made);
    return made;
  }

  /** The transport that listens at an address; undefined when nobody does or the host is down. */
  listener(at: Address): HostTransport | undefined {
    const host = this.#hosts.get(at.host);
    const transport = host?.up === true ? host.listeners.get(at.port) : undefined;
    return transport?.listening === true ? transport : undefined;
  }

  /** Whether bytes from one host reach another now. */
  reaches(from: string, to: string): boolean {
    if (this.#hosts.get(from)?.up !== true || this.#hosts.get(to)?.up !== true) return false;
    return from === to || !this.partitions.blocks(from, to);
  }

  /** Gives a directed link faults and counters of its own; undefined removes both. */
  setLink(from: string, to: string, faults: LinkFaults | undefined): void {
    const row = this.#links.get(from) ?? new Map<string, Link>();
    if (faults === undefined) row.delete(to);
    else row.set(to, { faults, traffic: row.get(to)?.traffic ?? new TrafficCounter() });
    if (row.size === 0) this.#links.delete(from);
    else this.#links.set(from, row);
  }

  /** Counters of a host; undefined when there is no such host. */
  hostTraffic(ip: string): TrafficCounter | undefined {
    return this.#hosts.get(ip)?.traffic;
  }

  /** Counters of a link that {@link setLink} was called for; the others have none. */
  linkTraffic(from: string, to: string): TrafficCounter | undefined {
    return this.#links.get(from)?.get(to)?.traffic;
  }

  /** Carries a packet, or loses it. */
  sendPacket(from: HostTransport, to: Address, bytes: Uint8Array): void {
    const source = from.host;
    // Hosts are known by their canonical IPs.
    const known = this.#hosts.has(to.host);
    const toHost = known ? to.host : (canonicalIp(to.host) ?? to.host);
    const { faults, traffic } = this.#link(source.ip, toHost);
    const counters = [this.total, source.traffic, traffic];
    for (const counter of counters) counter?.sent(bytes.length);
    const delay = this.#packetDelay(source.ip, toHost, faults, bytes.length);
    if (delay === undefined) {
      for (const counter of counters) counter?.dropped();
      return;
    }
    const random = this.#random;
    const happening = this.#options.mode === 'tcp' ? NO_FAULTS : faults;
    const arriving = happens(happening.corrupt, random) ? flipBit(bytes, random) : bytes;
    const held = happens(happening.reorder, random)
      ? (happening.reorderMs ?? DEFAULT_REORDER_MS)
      : 0;
    const target = known ? to : { host: toHost, port: to.port };
    const arrive = (): void => this.#deliver(from.advertised, target, arriving, traffic);
    this.runtime.timers.after(delay + held, arrive);
    if (happens(happening.duplicate, random)) {
      this.runtime.timers.after(delay + drawLatencyMs(happening, random), arrive);
    }
  }

  /** How long a segment of a stream takes. Loss makes it longer. */
  segmentDelay(from: string, to: string, bytes: number): number {
    const { faults, traffic } = this.#link(from, to);
    for (const counter of [this.total, this.#hosts.get(from)?.traffic, traffic]) {
      counter?.streamed(bytes);
    }
    const delay = drawLatencyMs(faults, this.#random) + this.#retries(faults, DATA_RETRY_MS);
    return delay + this.#queueing(from, to, faults, bytes);
  }

  /** How long it takes to connect, until the dialer can write. */
  connectDelay(from: string, to: string): number {
    const there = this.#link(from, to).faults;
    const back = this.#link(to, from).faults;
    let delay = this.#retries(there, CONNECT_RETRY_MS);
    for (let trip = 0; trip < (this.#options.connectRoundTrips ?? 1); trip++) {
      delay += drawLatencyMs(there, this.#random) + drawLatencyMs(back, this.#random);
    }
    return delay;
  }

  /** Registers an open connection, until {@link closed} is called for it. */
  opened(connection: PathUser): void {
    this.#connections.add(connection);
  }

  closed(connection: PathUser): void {
    this.#connections.delete(connection);
  }

  /** To be called when a path was cut: connections whose path is still cut after the timeout break. */
  breakLater(): void {
    if (this.#connections.size === 0) return;
    this.runtime.timers.after(this.streamTimeoutMs, () => {
      for (const connection of [...this.#connections]) connection.breakIfCut();
    });
  }

  #link(from: string, to: string): { faults: LinkFaults; traffic?: TrafficCounter } {
    const own = this.#links.get(from)?.get(to);
    if (own !== undefined) return own;
    if (from === to) return LOOPBACK;
    const { link = NO_FAULTS } = this.#options;
    return { faults: typeof link === 'function' ? link(from, to) : link };
  }

  /** Undefined when the packet is lost. */
  #packetDelay(from: string, to: string, faults: LinkFaults, bytes: number): number | undefined {
    if (!this.reaches(from, to)) return undefined;
    if (this.#options.mode === 'tcp') {
      if (!this.reaches(to, from)) return undefined;
      const isOpen = this.host(from).keepsConnections && this.host(to).keepsConnections;
      const connect = isOpen ? 0 : this.connectDelay(from, to);
      if (connect > (this.#options.packetDialTimeoutMs ?? 2000)) return undefined;
      const data = drawLatencyMs(faults, this.#random) + this.#retries(faults, DATA_RETRY_MS);
      return connect + data + this.#queueing(from, to, faults, bytes);
    }
    if (happens(faults.loss, this.#random)) return undefined;
    const queueing = this.#queueing(from, to, faults, bytes);
    if (queueing > MAX_QUEUE_MS) return undefined;
    return drawLatencyMs(faults, this.#random) + queueing;
  }

  #retries({ loss }: LinkFaults, firstMs: number): number {
    let delay = 0;
    for (let retry = 0; retry < MAX_RETRIES && happens(loss, this.#random); retry++) {
      delay += firstMs * 2 ** retry;
    }
    return delay;
  }

  #queueing(from: string, to: string, { bytesPerSecond }: LinkFaults, bytes: number): number {
    if (bytesPerSecond === undefined) return 0;
    const { now } = this.runtime;
    const key = `${from} ${to}`;
    const wait = Math.max(0, (this.#busyUntil.get(key) ?? 0) - now);
    const total = wait + (bytes * 1000) / bytesPerSecond;
    if (wait <= MAX_QUEUE_MS) this.#busyUntil.set(key, now + total);
    if (this.#busyUntil.size > MAX_QUEUES) {
      for (const [link, until] of this.#busyUntil) if (until <= now) this.#busyUntil.delete(link);
    }
    return total;
  }

  #deliver(from: Address, to: Address, bytes: Uint8Array, link: TrafficCounter | undefined): void {
    const host = this.#hosts.get(to.host);
    const lost =
      host?.up !== true || (from.host !== to.host && this.partitions.blocks(from.host, to.host));
    if (host === undefined || lost) {
      this.total.dropped();
      link?.dropped();
      return;
    }
    host.run(() => {
      const target = host.up ? host.listeners.get(to.port) : undefined;
      const listens = target?.listening === true;
      for (const counter of [this.total, host.traffic, link]) {
        counter?.arrived(bytes.length, listens);
      }
      if (listens) target.receive({ bytes, from, receivedAt: this.runtime.now });
    });
  }
}

const NO_FAULTS: LinkFaults = {};
const LOOPBACK = { faults: NO_FAULTS };

interface Link {
  readonly faults: LinkFaults;
  readonly traffic: TrafficCounter;
}
