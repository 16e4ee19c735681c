import { readSync } from 'node:fs';
import type { Socket } from 'node:net';
import { setImmediate as setNodeImmediate } from 'node:timers';
import { errorCode } from '@ml/runtime/internal';
import { LINGER_ABOVE_BYTES } from '../close-stream.ts';
import { type DialFailure, StreamError } from '../errors.ts';
import type { Security } from '../tls/node-security.ts';
import type { Address } from '../transport.ts';
import type { SocketEvents, SocketFailure, TcpSocket } from './sockets.ts';

/**
 * How long a TLS connection that has sent everything stays open to receive the server's session tickets (see
 * `destroy`). They are late if the server's event loop is blocked. The value is the same as the time limit of a
 * handshake.
 */
const TICKET_WAIT_MS = 10_000;
/** Copied at load time, so that a test's fake timers cannot keep a connection from ending. */
const afterIo: (run: () => void) => void = setNodeImmediate;

/** A socket of node:net or node:tls. */
export class NodeTcpSocket implements TcpSocket {
  readonly remote: Address;
  readonly isEncrypted: boolean;
  readonly #socket: Socket;
  readonly #tls: boolean;
  #events: SocketEvents | undefined;
  #connected: boolean = false;
  #open: boolean = false;
  #isReading: boolean = false;
  #hasReceived: boolean = false;
  /** Whether a TLS server has yet to send its session tickets, which follow the handshake and precede its data. */
  #awaitsTickets: boolean = false;
  #failure: SocketFailure | undefined;

  /** @param dialled is left out for an accepted socket, which can be used at once. */
  constructor(socket: Socket, remote: Address, dialled?: { readonly security?: Security }) {
    const security = dialled?.security;
    const opened = dialled && (security === undefined ? 'connect' : 'secureConnect');
    this.#socket = socket;
    this.remote = remote;
    this.isEncrypted = 'encrypted' in socket;
    this.#tls = opened === 'secureConnect';
    this.#open = opened === undefined;
    // Uses on() instead of once(): removing a listener is slow, and each of these events fires only once anyway.
    if (this.#tls) {
      socket.on('connect', () => {
        this.#connected = true;
        this.#awaitsTickets = true;
        this.#events?.onHandshake?.();
      });
      socket.on('session', () => {
        this.#awaitsTickets = false;
      });
    }
    if (opened !== undefined) {
      socket.on(opened, () => {
        this.#open = true;
        this.#events?.onOpen?.();
      });
    }
    socket.on('end', () => this.#onEnd());
    socket.on('error', (error) => {
      const reason = this.#reasonOf(error);
      this.#failure ??= { reason, error: (reason === 'tls' && security?.explain(error)) || error };
    });
    socket.on('close', () => this.#onClose());
  }

  attach(events: SocketEvents): void {
    this.#events = events;
  }

  resume(): void {
    // Adding a `data` listener starts the flow of data. Adding it only here saves a call of pause() in the constructor.
    if (!this.#isReading) this.#socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    this.#isReading = true;
    this.#socket.resume();
  }

  pause(): void {
    this.#socket.pause();
  }

  write(bytes: Uint8Array, done: (error: Error | undefined) => void): void {
    this.#socket.write(bytes, (error) => done(error ?? this.#lost()));
  }

  end(done: () => void, needsInput: boolean = false): void {
    this.#socket.on('finish', done);
    // This method may be called from within a read. A TLS shutdown can discard the records that the read has not
    // decrypted yet, so the shutdown is deferred.
    if (needsInput && this.isEncrypted && this.#hasReceived) afterIo(() => this.#socket.end());
    else this.#socket.end();
  }

  /**
   * Detects a reset that was reported as a normal end. libuv reports a hang-up after a short read as EOF, without the
   * further read that would return the error. Node.js has no public way to make that read, so it is made on the file
   * descriptor. On Windows, libuv does not skip the read, and sockets have no descriptor.
   */
  resetError(): Error | undefined {
    if (this.#failure !== undefined) return this.#failure.error;
    const fd: unknown = Reflect.get(this.#socket, '_handle')?.fd;
    try {
      if (typeof fd === 'number' && fd >= 0) readSync(fd, new Uint8Array(1));
    } catch (error) {
      if (error instanceof Error && errorCode(error) === 'ECONNRESET') return error;
    }
    return undefined;
  }

  destroy(): void {
    const socket = this.#socket;
    if (!(this.#awaitsTickets && socket.writableFinished) || socket.destroyed) {
      socket.destroy();
      return;
    }
    // If the socket were closed now, the kernel would answer the peer's session tickets with a reset, and drop what it
    // has not sent yet. So the socket stays open in the background until the peer closes, without keeping the process
    // alive.
    const close = (): void => void socket.destroy();
    socket.unref().setTimeout(TICKET_WAIT_MS, close).on('data', close);
    queueMicrotask(() => this.#onClose());
  }

  async drain(): Promise<void> {
    const socket = this.#socket;
    if (socket.destroyed || !this.#awaitsTickets || !(socket.bytesWritten > LINGER_ABOVE_BYTES))
      return;
    await new Promise((resolve) => socket.ref().once('session', resolve).once('close', resolve));
  }

  reset(): void {
    resetSocket(this.#socket);
  }

  #onData({ buffer, byteOffset, byteLength }: Buffer): void {
    this.#awaitsTickets = false;
    this.#hasReceived = true;
    // Passes a plain Uint8Array view, because slice() of a Buffer does not copy and slice() of a Uint8Array does.
    this.#events?.onData?.(new Uint8Array(buffer, byteOffset, byteLength));
  }

  #onEnd(): void {
    if (!hasUnsendableRecords(this.#socket)) {
      this.#events?.onEnd?.();
      return;
    }
    // Checks again after this iteration of the event loop. Until then, Node.js counts even TLS records that were
    // written successfully as unsent, so the first check can be a false alarm.
    afterIo(() => {
      if (this.#socket.destroyed || hasUnsendableRecords(this.#socket))
        this.#failure ??= { reason: 'broken', error: new StreamError('reset by the peer') };
      this.#events?.onEnd?.();
    });
  }

  #onClose(): void {
    const events = this.#events;
    this.#events = undefined;
    events?.onClose(this.#failure);
  }

  /** The error for a write to a destroyed socket. Node.js itself reports no error for a write that was lost in this way. */
  #lost(): Error | undefined {
    if (!this.#socket.destroyed) return undefined;
    return this.#failure?.error ?? new StreamError('the socket was closed');
  }

  #reasonOf(error: Error): DialFailure {
    if (this.#open) return 'broken';
    if (this.#tls && this.#connected) return 'tls';
    switch (errorCode(error)) {
      case 'ECONNREFUSED':
        return 'refused';
      case 'ETIMEDOUT':
        return 'timeout';
      case 'EHOSTUNREACH':
      case 'ENETUNREACH':
      case 'EHOSTDOWN':
      case 'EADDRNOTAVAIL':
      case 'EINVAL':
        return 'unreachable';
      default:
        return 'broken';
    }
  }
}

/**
 * Detects a reset that Node.js has hidden: a TLS socket still has records to write, but its connection is gone. The
 * kernel reports a reset only once. If Node.js gets that error while it writes the session tickets, it drops the error,
 * and the reader then sees a normal end.
 */
function hasUnsendableRecords(socket: Socket): boolean {
  const handle = Reflect.get(socket, '_handle');
  return handle?.writeQueueSize > 0 && handle._parent?.getpeername?.({}) < 0;
}

/** Closes a connection with a TCP reset, unless all its bytes and its end are already on their way. */
export function resetSocket(socket: Socket): void {
  const isFinished = socket.destroyed || (socket.writableEnded && socket.writableLength === 0);
  if (!isFinished) {
    // Resetting a TLS socket needs its private handle: resetAndDestroy() refuses a TLS socket, and no public property
    // leads to the TCP handle that destroy() closes.
    const handle = Reflect.get(socket, '_handle');
    // On Deno, a reset of that handle would keep the process alive.
    const tcp = 'Deno' in globalThis ? undefined : handle?._parent;
    if (!('encrypted' in socket)) socket.resetAndDestroy();
    else if (typeof tcp?.reset === 'function') tcp.close = tcp.reset;
    else handle?.terminate?.(); // Bun
  }
  socket.destroy();
}
