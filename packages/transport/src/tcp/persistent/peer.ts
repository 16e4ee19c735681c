import { Backoff, type Random, withGraceTurns } from '@ml/runtime';
import type { Address, PeerConnection } from '../../transport.ts';
import type { Connection, ConnectionContext, ConnectionEvents } from './connection.ts';
import { encodeFrame, MAX_BODY_BYTES } from './frames.ts';

/** After a failed dial, packets take connections of their own for this long. */
const REDIAL_BACKOFF = { minMs: 500, maxMs: 30_000, maxRetries: 0 };
/** From the TCP handshake to the peer's hello. Dialling a busy peer again would only lengthen its accept queue. */
const HELLO_LIMIT_MS = 30_000;
/** A connection is pinged when packets have gone unanswered for this long. */
const SILENCE_MS = 3000;
/** It is also pinged this often while in use, since the answers may come over the peer's own connection. */
const PING_INTERVAL_MS = 60_000;
/** Without an answer it is replaced: after a partition, TCP's backoff would hold its packets back for as long again. */
const PING_LIMIT_MS = 5000;
/** A peer that reports lag counts as busy for this many of its turns, plus a margin for the network. */
const BUSY_TURNS = 3;
const BUSY_MARGIN_MS = 1000;
const MAX_UNCONFIRMED_PACKETS = 256;

/** What a {@link Peer} needs of its pool. */
export interface PeerContext extends Pick<ConnectionContext, 'settings' | 'runtime'> {
  readonly random: Random;
  /** The first byte and this member's hello. */
  readonly greeting: Uint8Array;
  /** Undefined if no more connections may be opened. */
  readonly dial: (to: Address, events: ConnectionEvents) => Connection | undefined;
  /** The newest connection that the member with this id has dialled. */
  readonly acceptedFrom: (id: string) => Connection | undefined;
  /** Sends a packet on a connection of its own. */
  readonly sendAlone: (to: Address, packet: Uint8Array) => void;
  readonly onDisposed: (peer: Peer) => void;
}

/**
 * Chooses the connection for each packet to one member. Each side dials the other with its first packet, so there is
 * nothing to negotiate. While a busy member has not accepted our connection, we send on the one that it has dialled.
 */
export class Peer implements PeerConnection {
  readonly address: Address;
  readonly id: string;
  readonly #context: PeerContext;
  readonly #backoff: Backoff;
  #dialled: Connection | undefined;
  /** Packets for {@link #dialled} before its hello. If the dial fails, they are sent another way. */
  #unconfirmed: Uint8Array[] = [];
  /** Whether our last dial completed its TCP handshake. Undefined until the first has an outcome. */
  #isReachable: boolean | undefined;
  #redialAt: number = Number.NEGATIVE_INFINITY;
  /** When the first packet after {@link heardAt} was sent. */
  #unansweredSince: number = Number.NEGATIVE_INFINITY;
  /** Set while {@link #dialled} owes us its handshake, its hello or a status. */
  #timeout: Disposable | undefined;

  constructor(address: Address, id: string, context: PeerContext) {
    this.address = address;
    this.id = id;
    this.#context = context;
    this.#backoff = new Backoff(REDIAL_BACKOFF, context.random);
  }

  get heardAt(): number | undefined {
    const connections = this.#established();
    if (connections.length === 0) return undefined;
    return Math.max(...connections.map(({ heardAt }) => heardAt));
  }

  get isBusy(): boolean {
    const now = this.#context.runtime.clock.now();
    return this.#established().some(
      ({ status }) =>
        status !== undefined &&
        status.lagMs > 0 &&
        now < status.at + BUSY_TURNS * status.lagMs + BUSY_MARGIN_MS,
    );
  }

  /** False if the packet needs a connection of its own. */
  send(bytes: Uint8Array): boolean {
    const connection = this.#route();
    if (connection === undefined || !this.#hasRoom(connection, bytes)) return false;
    connection.write(encodeFrame({ type: 'packet', bytes }));
    if (connection.peerId === undefined) this.#unconfirmed.push(bytes);
    else if (connection === this.#dialled) this.#pingIfSilent(connection);
    return true;
  }

  sendStatus(): void {
    const connection = this.#route();
    (connection?.isOpen ? connection : this.#context.acceptedFrom(this.id))?.sendStatus();
  }

  [Symbol.dispose](): void {
    if (this.#dialled?.isOpen) this.#unconfirmed = [];
    this.#hangUp();
    this.#context.acceptedFrom(this.id)?.close();
    this.#context.onDisposed(this);
  }

  /**
   * The connections that show this member to be running. Another process at its address has another id, and must not keep
   * it alive. Nor must its own connection if we cannot dial it: it could then neither hear an accusation nor refute it.
   */
  #established(): readonly Connection[] {
    if (this.#isReachable === false) return [];
    return [this.#dialled, this.#context.acceptedFrom(this.id)].filter(
      (connection): connection is Connection => connection?.peerId === this.id && connection.isOpen,
    );
  }

  #route(): Connection | undefined {
    if (this.#dialled?.peerId !== undefined) return this.#dialled;
    // Without the test, a member that advertises a wrong address would get packets, and never notice its mistake. G-56
    const accepted = this.#isReachable || this.isBusy ? this.#established()[0] : undefined;
    const mayDial = this.#context.runtime.clock.now() >= this.#redialAt && !this.isBusy;
    if (this.#dialled === undefined && mayDial) this.#dial();
    return accepted ?? this.#dialled;
  }

  #hasRoom(connection: Connection, { length }: Uint8Array): boolean {
    if (connection.peerId !== undefined) {
      return connection.isOpen && connection.unsentBytes + length <= MAX_BODY_BYTES;
    }
    const bytes = this.#unconfirmed.reduce((sum, packet) => sum + packet.length, length);
    return bytes <= MAX_BODY_BYTES && this.#unconfirmed.length < MAX_UNCONFIRMED_PACKETS;
  }

  #dial(): void {
    const { dial, greeting, settings } = this.#context;
    let isConnected = false;
    const onConnected = (): void => {
      isConnected = true;
      this.#isReachable = true;
      this.#after(HELLO_LIMIT_MS, () => this.#hangUp());
    };
    const onFailed = (): void => {
      if (this.#dialled !== connection) return;
      this.#isReachable = isConnected;
      this.#hangUp();
    };
    const connection: Connection | undefined = dial(this.address, {
      onHandshake: onConnected,
      onOpen: () => {
        onConnected();
        connection?.write(greeting);
        connection?.sendStatus();
        for (const bytes of this.#unconfirmed) {
          connection?.write(encodeFrame({ type: 'packet', bytes }));
        }
      },
      onHello: () => {
        if (this.#dialled !== connection) return;
        this.#unconfirmed = [];
        this.#backoff.reset();
        this.#cancelTimeout();
      },
      onClose: onFailed,
    });
    this.#dialled = connection;
    if (connection) this.#after(settings.packetDialTimeoutMs || HELLO_LIMIT_MS, onFailed);
  }

  #pingIfSilent(connection: Connection): void {
    if (this.#timeout !== undefined) return;
    const now = this.#context.runtime.clock.now();
    const { heardAt } = connection;
    if (this.#unansweredSince <= (this.heardAt ?? heardAt)) this.#unansweredSince = now;
    if (now - this.#unansweredSince < SILENCE_MS && now - heardAt < PING_INTERVAL_MS) return;
    connection.write(encodeFrame({ type: 'ping' }));
    this.#after(PING_LIMIT_MS, () => {
      if (connection.heardAt === heardAt) this.#hangUp();
    });
  }

  #hangUp(): void {
    const { runtime, sendAlone } = this.#context;
    const connection = this.#dialled;
    if (connection === undefined) return;
    this.#dialled = undefined;
    this.#cancelTimeout();
    connection.close();
    if (connection.peerId !== undefined) return;
    this.#redialAt = runtime.clock.now() + this.#backoff.nextDelayMs();
    // A connection for each packet would clog the accept queue of a busy member.
    const [accepted] = this.#established();
    for (const bytes of this.#unconfirmed.splice(0)) {
      if (accepted === undefined) sendAlone(this.address, bytes);
      else accepted.write(encodeFrame({ type: 'packet', bytes }));
    }
  }

  #after(ms: number, run: () => void): void {
    this.#cancelTimeout();
    this.#timeout = withGraceTurns(this.#context.runtime.timers).after(ms, () => {
      this.#timeout = undefined;
      run();
    });
  }

  #cancelTimeout(): void {
    this.#timeout?.[Symbol.dispose]();
    this.#timeout = undefined;
  }
}
