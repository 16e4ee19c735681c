import type { Address } from '../transport.ts';

/** What happens on a UDP socket. */
export interface DatagramEvents {
  onDatagram(bytes: Uint8Array, from: Address): void;
  onError(error: Error): void;
}

/** A bound UDP socket. */
export interface DatagramSocket {
  /** Whether the socket's address family lets it send to this IP. */
  reaches(host: string): boolean;
  /** `done` is called once, later: when the system has taken the datagram, or with an error. */
  send(to: Address, bytes: Uint8Array, done: (error: Error | null) => void): void;
  close(): Promise<void>;
}

/** Binds a UDP socket. The real one is in node-udp-socket.ts. @throws {BindError} */
export type BindDatagrams = (at: Address, events: DatagramEvents) => Promise<DatagramSocket>;
