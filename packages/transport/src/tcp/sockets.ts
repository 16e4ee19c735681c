import type { DialFailure } from '../errors.ts';
import type { Address } from '../transport.ts';

/** Why a connection broke. */
export interface SocketFailure {
  readonly reason: DialFailure;
  readonly error: Error;
}

/** What happens on a socket. No function is called while a call on the socket is running, and none after `onClose`. */
export interface SocketEvents {
  /** The TCP connection of a dialled socket is established, and its TLS handshake begins. */
  onHandshake?(): void;
  /** A dialled socket is connected. With TLS the certificate of the peer has been checked. */
  onOpen?(): void;
  onData?(chunk: Uint8Array): void;
  /** The peer sends no more bytes. We can still send. */
  onEnd?(): void;
  /** The connection is gone. `failure` is undefined after a normal close and after `destroy`. */
  onClose(failure: SocketFailure | undefined): void;
}

/** One TCP connection, with or without TLS. */
export interface TcpSocket {
  readonly remote: Address;
  /** Whether the connection uses TLS. Default false. */
  readonly isEncrypted?: boolean;
  /** Sets the receiver of all further events. Nothing is read before the first {@link resume}. */
  attach(events: SocketEvents): void;
  resume(): void;
  pause(): void;
  /** `done` is called once: when the bytes have been handed to the system, or with an error. */
  write(bytes: Uint8Array, done: (error: Error | undefined) => void): void;
  /**
   * Half-closes the connection after all bytes written so far. `done` is called when the FIN has been sent, and never
   * if the connection breaks first. With `needsInput`, a TLS connection finishes its current read first, which delays
   * the end in a busy process.
   */
  end(done: () => void, needsInput?: boolean): void;
  /** During `onEnd`: the error, if the end was really a reset. */
  resetError?(): Error | undefined;
  /** Closes the connection at once. Bytes that were not sent are lost. */
  destroy(): void;
  /**
   * Call it after `onClose`. A finished TLS connection stays open in the background while the peer has yet to finish its
   * handshake. Resolves when that wait is over, or at once if the kernel has sent all bytes anyway.
   */
  drain?(): Promise<void>;
  /** As {@link destroy}, but the peer reads an error instead of the end. */
  reset?(): void;
}

/** What happens on a listener. */
export interface ListenerEvents {
  /**
   * Whether recent connections have carried single packets. If so, the listener may wait briefly for a whole packet and
   * call {@link onPacket}.
   */
  readonly expectsPackets: boolean;
  /** Somebody connects. With TLS the handshake follows. False refuses the connection. */
  onAccept(remote: Address): boolean;
  /** An accepted connection can be used. */
  onSocket(socket: TcpSocket): void;
  /**
   * Called instead of all other events for a connection that has delivered a whole packet and is already closed.
   * `bytes` lacks the connection's first byte.
   */
  onPacket(remote: Address, bytes: Uint8Array, how: 'ended' | 'broken'): void;
  /** An accepted connection is gone, whether it could be used or not. Called once for each. */
  onRelease(remote: Address): void;
  /** A TLS handshake with `remote` failed. If `remote` is undefined, the listener could not accept a connection. */
  onFailure(error: Error, remote: Address | undefined): void;
}

export interface TcpListener {
  /** The port that the system gave, if port 0 was asked for. */
  readonly port: number;
  /** How many sockets listen on the port. */
  readonly sockets: number;
  /** Resets the connections that wait to be accepted, and accepts faster from now on if the system allows that. */
  shed(): void;
  /** Accepts no more connections. Those accepted stay open. */
  close(): Promise<void>;
}

/** Opens connections. The real ones are in node-sockets.ts; tests have some in memory and in virtual time. */
export interface TcpSockets {
  /** After a packet is sent, how long to wait for the receiver to close the connection. 0: close it at once. */
  readonly lingerMs: number;
  /** @throws {BindError} if the address cannot be listened on. */
  listen(at: Address, events: ListenerEvents): Promise<TcpListener>;
  /** Starts to connect to an IP. Success and failure are told as events. A `probe` has no TLS. */
  dial(to: Address, use: 'packet' | 'stream' | 'probe'): TcpSocket;
  /** Frees what the sockets share. Open sockets are not closed. */
  close(): void;
}
