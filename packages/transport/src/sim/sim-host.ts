import type { DialOptions, Packet, Stream, Transport } from '../transport.ts';
import { TrafficCounter } from './traffic.ts';

export type StreamType = NonNullable<DialOptions['type']>;

/** One side of a connection, as its transport sees it. */
export interface HostStream extends Stream {
  /** Closes the connection at once. The other side is told if the path allows it. */
  reset(): void;
  /** The host is gone: closes this side, and nobody is told. */
  vanish(): void;
}

/** A transport, as the network sees it. */
export interface HostTransport extends Transport {
  readonly host: SimHost;
  /** Whether the transport accepts packets and streams. */
  readonly listening: boolean;
  receive(packet: Packet): void;
  accept(stream: HostStream, type: StreamType): void;
  /** The stream belongs to this transport from now on, until {@link drop}. */
  adopt(stream: HostStream): void;
  drop(stream: HostStream): void;
  /** The host is gone: closes everything, and nobody is told. */
  kill(): void;
}

/** Packets and segments that a paused host keeps for later, as the buffers of its sockets would. */
const MAX_HELD = 10_000;

/** One machine: an IP with transports at its ports. */
export class SimHost {
  readonly ip: string;
  readonly listeners: Map<number, HostTransport> = new Map<number, HostTransport>();
  readonly traffic: TrafficCounter = new TrafficCounter();
  up: boolean = true;
  /** Whether the host keeps persistent connections. If both ends do, a packet needs no TCP handshake. T-53 */
  keepsConnections: boolean = false;
  /** Pauses that have not ended. */
  pauses: number = 0;
  #held: (() => void)[] = [];

  constructor(ip: string) {
    this.ip = ip;
  }

  /** Runs `arrive` now, or when the host is no longer paused. */
  run(arrive: () => void): void {
    if (this.pauses === 0) arrive();
    else if (this.#held.length < MAX_HELD) this.#held.push(arrive);
    else this.traffic.dropped();
  }

  /**
   * Removes and returns the arrivals that were queued during a pause, in order. Returns none while the host is up and
   * still paused.
   */
  takeHeld(): readonly (() => void)[] {
    if (this.pauses > 0 && this.up) return [];
    const held = this.#held;
    this.#held = [];
    return held;
  }
}
