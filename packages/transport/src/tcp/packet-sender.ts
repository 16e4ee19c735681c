import type { Runtime } from '@ml/runtime';
import { BoundedMap, errorCode, LimitedLog } from '@ml/runtime/internal';
import { md5 } from '@ml/wire/internal';
import { formatAddress, isDialable } from '../address.ts';
import type { DialFailure } from '../errors.ts';
import type { OnSent } from '../send-queues.ts';
import type { Address } from '../transport.ts';
import { Deadlines } from './deadlines.ts';
import type { TcpTransportMetrics } from './metrics.ts';
import type { TcpTransportSettings } from './options.ts';
import type { TcpSocket, TcpSockets } from './sockets.ts';
import { encodePacket } from './wire.ts';
import { Writers } from './writers.ts';

/** The most connections that may linger, that is, wait for the receiver to close them after their packet was sent. */
const MAX_LINGERING = 256;
const MAX_FAILING = 1024;
/** A failure to send to a member is logged once in this time. T-27 */
const LOG_INTERVAL_MS = 60_000;

/** What {@link PacketSender} needs. */
export interface PacketSenderOptions {
  readonly settings: TcpTransportSettings;
  readonly runtime: Runtime;
  readonly metrics: TcpTransportMetrics;
  readonly sockets: TcpSockets;
  /** Our address, which each packet tells to its receiver. */
  readonly sender: string;
}

/** Sends each packet over a connection of its own, when {@link Writers} allows it. T-1 */
export class PacketSender {
  readonly #settings: TcpTransportSettings;
  readonly #runtime: Runtime;
  readonly #deadlines: Readonly<Record<'dial' | 'write' | 'linger', Deadlines<TcpSocket>>>;
  readonly #metrics: TcpTransportMetrics;
  readonly #sockets: TcpSockets;
  readonly #sender: string;
  readonly #log: LimitedLog;
  readonly #sending = new Set<TcpSocket>();
  /** Sockets that have sent their packet and wait for the receiver to close. */
  readonly #lingering = new Set<TcpSocket>();
  /** The addresses to which the last packet could not be sent. */
  readonly #failing = new BoundedMap<string, true>(MAX_FAILING);
  readonly #writers: Writers;
  #closed: boolean = false;
  #onIdle: (() => void) | undefined;

  constructor(options: PacketSenderOptions) {
    this.#settings = options.settings;
    this.#runtime = options.runtime;
    const destroyAfter = (ms: number): Deadlines<TcpSocket> =>
      new Deadlines(options.runtime, ms, (socket) => socket.destroy());
    this.#deadlines = {
      dial: destroyAfter(options.settings.packetDialTimeoutMs),
      write: destroyAfter(options.settings.packetWriteTimeoutMs),
      linger: destroyAfter(options.sockets.lingerMs),
    };
    this.#metrics = options.metrics;
    this.#sockets = options.sockets;
    this.#sender = options.sender;
    this.#writers = new Writers(options.settings, options.runtime);
    this.#log = new LimitedLog(options.runtime, { intervalMs: LOG_INTERVAL_MS });
  }

  /** Packets that are being sent. */
  get sending(): number {
    return this.#sending.size;
  }

  /** The number of packets that wait for a writer. */
  get waiting(): number {
    return this.#writers.waiting;
  }

  /** As `Transport.isFailing`. */
  isFailing(to: Address): boolean {
    return this.#failing.size > 0 && this.#failing.has(formatAddress(to));
  }

  send(to: Address, payload: Uint8Array): void {
    if (this.#closed) {
      this.#metrics.packetsDropped.inc();
    } else if (isDialable(to)) {
      this.#writers.add({
        peer: formatAddress(to),
        bytes: payload.length,
        start: (done) => this.#send(to, payload, done),
        drop: () => this.#drop(to),
      });
    } else {
      this.#countAttempt(payload);
      this.#failed(to, 'invalid', 'the address is not an IP and a port');
    }
  }

  /** Gives the packets that wait or are being sent some time to finish, then cuts their connections. T-29 */
  async close(limitMs: number): Promise<void> {
    this.#closed = true;
    if (!this.#isIdle) {
      await new Promise<void>((resolve) => {
        const limit = this.#runtime.timers.after(limitMs, resolve);
        this.#onIdle = () => {
          limit[Symbol.dispose]();
          resolve();
        };
      });
    }
    this.#writers.clear();
    for (const socket of [...this.#sending, ...this.#lingering]) socket.destroy();
    for (const deadlines of Object.values(this.#deadlines)) deadlines.clear();
  }

  get #isIdle(): boolean {
    return this.#sending.size + this.#lingering.size === 0;
  }

  #drop(to: Address): void {
    this.#metrics.packetsDropped.inc();
    if (!this.#settings.transportDebug) return;
    this.#runtime.log.debug(
      { to: formatAddress(to) },
      'dropped a packet: too many others are being sent',
    );
  }

  #countAttempt(payload: Uint8Array): void {
    this.#metrics.packetsSent.inc();
    this.#metrics.packetsSentBytes.inc(payload.length);
  }

  /**
   * Sends at once, without waiting for a free writer. The caller limits how many are sent at a time. The process may exit
   * as soon as success is reported, so with TLS the packet counts as sent only when the receiver has closed (see
   * `#linger`).
   */
  sendNow(to: Address, payload: Uint8Array, done: OnSent): void {
    this.#send(to, payload, done, true);
  }

  #send(to: Address, payload: Uint8Array, done: OnSent, awaitsReceiver: boolean = false): void {
    const { dial, write, linger } = this.#deadlines;
    const metrics = this.#metrics;
    this.#countAttempt(payload);
    const socket = this.#sockets.dial(to, 'packet');
    this.#sending.add(socket);
    dial.add(socket);
    let isOpen = false;
    let isWritten = false;
    let hasReceiverClosed = false;
    let sent = false;
    const onSent = (): void => {
      sent = true;
      if (this.#failing.size > 0) this.#failing.delete(formatAddress(to));
      write.delete(socket);
      this.#linger(socket);
      this.#finished(socket, done);
    };
    socket.attach({
      onOpen: () => {
        isOpen = true;
        dial.delete(socket);
        write.add(socket);
        const bytes = encodePacket({ sender: this.#sender, payload, digest: md5(payload) });
        metrics.sentBytes.inc(bytes.length);
        // Without TLS, the socket is closed right after the write, without end(). Closing sends the FIN too, which
        // saves a system call and a turn of the event loop.
        const isPlain = this.#sockets.lingerMs === 0;
        socket.write(bytes, (error) => {
          if (isPlain && error === undefined) onSent();
        });
        if (isPlain) return;
        socket.end(() => {
          isWritten = true;
          if (!awaitsReceiver || hasReceiverClosed) onSent();
        });
      },
      onEnd: () => {
        hasReceiverClosed = awaitsReceiver && socket.resetError?.() === undefined;
        if (isWritten && hasReceiverClosed) onSent();
      },
      onData: (chunk) => metrics.receivedBytes.inc(chunk.length),
      onClose: (failure) => {
        dial.delete(socket);
        write.delete(socket);
        linger.delete(socket);
        if (sent) {
          this.#lingering.delete(socket);
          if (this.#isIdle) this.#onIdle?.();
          return;
        }
        // A member that shuts down resets the connections that it has not accepted yet. That is as routine as a refusal.
        const isTurnedAway =
          !isOpen && failure?.reason === 'broken' && errorCode(failure.error) === 'ECONNRESET';
        const reason = isTurnedAway ? 'refused' : (failure?.reason ?? 'timeout');
        const why = failure?.error.message ?? 'took too long';
        this.#failed(to, reason, why);
        this.#finished(socket, () => done({ reason, why }));
      },
    });
    socket.resume();
  }

  /**
   * Closes the connection of a packet that has been sent. With TLS, waits a while for the receiver to close first. The
   * receiver may still be sending session tickets; if we had closed, the system would answer them with a reset, which
   * can destroy the packet.
   */
  #linger(socket: TcpSocket): void {
    const { lingerMs } = this.#sockets;
    if (lingerMs === 0 || this.#lingering.size >= MAX_LINGERING) {
      socket.destroy();
      return;
    }
    this.#lingering.add(socket);
    this.#deadlines.linger.add(socket);
  }

  #finished(socket: TcpSocket, done: () => void): void {
    this.#sending.delete(socket);
    done();
    if (this.#isIdle) this.#onIdle?.();
  }

  #failed(to: Address, reason: DialFailure, err: string): void {
    this.#metrics.packetsSentErrors.inc();
    const fields = { to: formatAddress(to), reason, err };
    this.#failing.set(fields.to, true);
    const message = 'could not send a packet';
    if (this.#settings.transportDebug) this.#runtime.log.debug(fields, message);
    if (reason !== 'refused') this.#log.warn(fields, message, fields.to);
  }
}
