import type { SimProcess } from './process.ts';

/** An IP and a port. */
export interface SocketAddress {
  readonly address: string;
  readonly port: number;
}

/** What happens to a packet between two processes. */
export type LinkState = 'open' | 'drop' | 'reject';

/** The way from one end of a connection to the other. */
export interface Path {
  linkState(): LinkState;
  latencyMs(): number;
  onClose(): void;
}

/** The socket in front of an {@link Endpoint}. It is called inside its process. */
export interface Receiver {
  /** False asks for no more until {@link Endpoint.resume}. */
  onData(bytes: Buffer): boolean;
  onEnd(): void;
  onError(code: 'ECONNRESET' | 'ETIMEDOUT'): void;
}

type Segment = Buffer | 'end' | 'ECONNRESET' | 'ETIMEDOUT';

/** Bytes that the two kernels hold before a writer has to wait. */
const WINDOW_BYTES = 1024 * 1024;
/** Retransmission as on Linux: the timeout doubles from 200 ms to 120 s, and 15 retries end the connection. */
const FIRST_RETRY_MS = 200;
const MAX_RETRY_MS = 120_000;
const MAX_RETRIES = 15;

/** One end of a TCP connection, as the kernel keeps it. It outlives its process, but not its machine. */
export class Endpoint {
  readonly local: SocketAddress;
  readonly #owner: SimProcess;
  readonly #path: Path;
  readonly #outbox: { readonly segment: Segment; readonly arrivesAt: number }[] = [];
  readonly #inbox: Segment[] = [];
  readonly #unwatch: () => void;
  #peer: Endpoint = this;
  #receiver: Receiver | undefined;
  #onDrain: (() => void) | undefined;
  #unreadBytes = 0;
  #lastSentAt = -1;
  #lastArrivalAt = 0;
  #retries = 0;
  #paused: boolean = false;
  #endSent: boolean = false;
  #closed: boolean = false;

  constructor(owner: SimProcess, local: SocketAddress, path: Path) {
    this.#owner = owner;
    this.local = local;
    this.#path = path;
    this.#unwatch = owner.onEnd(() => this.close());
  }

  get remote(): SocketAddress {
    return this.#peer.local;
  }

  get remoteProcess(): SimProcess {
    return this.#peer.#owner;
  }

  get hasUnread(): boolean {
    return this.#unreadBytes > 0;
  }

  /** Makes one connection of two ends. */
  pair(peer: Endpoint): void {
    this.#peer = peer;
    peer.#peer = this;
  }

  attach(receiver: Receiver): void {
    this.#receiver = receiver;
    this.#readSoon();
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    this.#readSoon();
  }

  /** Calls `done` when the window has room for more. */
  write(bytes: Buffer, done: () => void): void {
    this.#unreadBytes += bytes.length;
    if (bytes.length > 0) this.#send(bytes);
    if (this.#unreadBytes <= WINDOW_BYTES) done();
    else this.#onDrain = done;
  }

  end(): void {
    if (!this.#endSent) this.#send('end');
    this.#endSent = true;
  }

  /** Closing with unread bytes resets the connection, as in TCP. */
  close(reset: boolean = this.#inbox.some((segment) => typeof segment !== 'string')): void {
    if (this.#closed) return;
    if (reset) this.#send('ECONNRESET');
    else this.end();
    this.#closed = true;
    this.#inbox.length = 0;
    this.#receiver = undefined;
    this.#unwatch();
    this.#path.onClose();
  }

  #send(segment: Segment): void {
    if (this.#closed) return;
    const { now } = this.#owner.scheduler;
    if (now !== this.#lastSentAt) {
      this.#lastSentAt = now;
      this.#lastArrivalAt = Math.max(this.#lastArrivalAt, now + this.#path.latencyMs());
    }
    if (this.#outbox.push({ segment, arrivesAt: this.#lastArrivalAt }) === 1) {
      this.#owner.scheduler.after(this.#lastArrivalAt - now, this.#transmit);
    }
  }

  readonly #transmit = (): void => {
    const { scheduler } = this.#owner;
    const peer = this.#peer;
    if (this.#owner.ending?.type === 'lost') return;
    const linkState = peer.#owner.ending?.type === 'lost' ? 'drop' : this.#path.linkState();
    if (linkState === 'drop' && this.#retries < MAX_RETRIES) {
      const waitMs = Math.min(FIRST_RETRY_MS * 2 ** this.#retries++, MAX_RETRY_MS);
      scheduler.after(waitMs, this.#transmit);
      return;
    }
    if (linkState !== 'open' || peer.#closed) {
      const hadData = this.#outbox.splice(0).some(({ segment }) => typeof segment !== 'string');
      if (this.#closed || (linkState === 'open' && !hadData)) return;
      this.#inbox.push(linkState === 'drop' ? 'ETIMEDOUT' : 'ECONNRESET');
      this.#owner.run(this.#read);
      return;
    }
    this.#retries = 0;
    const dueAt = Math.max(scheduler.now, this.#outbox[0]?.arrivesAt ?? 0);
    let next = this.#outbox[0];
    for (; next !== undefined && next.arrivesAt <= dueAt; next = this.#outbox[0]) {
      this.#outbox.shift();
      peer.#inbox.push(next.segment);
    }
    if (next !== undefined) scheduler.after(next.arrivesAt - scheduler.now, this.#transmit);
    peer.#owner.run(peer.#read);
  };

  #readSoon(): void {
    if (this.#inbox.length > 0) this.#owner.complete(0, this.#read);
  }

  readonly #read = (): void => {
    while (this.#receiver !== undefined && !this.#paused) {
      const segment = this.#inbox.shift();
      if (segment === undefined) return;
      if (segment === 'end') this.#receiver.onEnd();
      else if (typeof segment === 'string') this.#receiver.onError(segment);
      else {
        this.#peer.#acknowledge(segment.length);
        this.#paused = !this.#receiver.onData(segment);
      }
    }
  };

  #acknowledge(bytes: number): void {
    this.#unreadBytes -= bytes;
    if (this.#onDrain === undefined || this.#unreadBytes > WINDOW_BYTES) return;
    this.#owner.complete(this.#path.latencyMs(), this.#onDrain);
    this.#onDrain = undefined;
  }
}
