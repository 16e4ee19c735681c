import { LimitedLog, type Runtime } from '@ml/runtime';
import {
  type Address,
  type DialOptions,
  formatAddress,
  type Stream,
  type Transport,
  type TransportHandler,
} from '@ml/transport';
import type { Peer } from '../members/peer.ts';
import { bytesFrame, FRAME, type ReceivedFrame, valueFrame } from './frames.ts';
import { greetingOf } from './greeting.ts';
import { Incoming } from './incoming.ts';
import { Outgoing } from './outgoing.ts';

/** While more than this waits for a member, gossip packets take connections of their own. */
const MAX_WAITING_BEFORE_PACKET = 64 * 1024;
/** Larger gossip packets take connections of their own. */
const MAX_PACKET_BYTES = 1024 * 1024;
/**
 * While frames arrive, their sender gets an answer at least this often. Its checks can wait behind a long backlog, and
 * without an answer it would open a new connection, and lose what is on the way.
 */
const ANSWER_INTERVAL_MS = 20_000;
/** Time for the greeting. */
const GREETING_LIMIT_MS = 5000;
/** How long a connection is kept to somebody who is not a member yet, or not any more. */
const STRANGER_LIMIT_MS = 30_000;
/** Dead members that are dialled to find out whether their process has ended. More are forgotten, the oldest first. */
const MAX_GONE = 256;
const LOG_INTERVAL_MS = 60_000;

export interface MessageTransportOptions {
  /** Belongs to this transport from now on. */
  readonly inner: Transport;
  readonly runtime: Runtime;
  /** Name of the cluster. */
  readonly label: string;
  /** This member. */
  readonly self: () => Peer;
  /** Gets all frames but gossip packets. */
  readonly onFrame: (from: Peer, frame: ReceivedFrame) => void;
  /** The process of a member has ended, although it did not leave. Comes again until {@link MessageTransport.forget}. */
  readonly onEnded: (member: Peer) => void;
  /** A member that gossip has declared dead can be reached again. */
  readonly onReturned: (member: Peer) => void;
  /** So many messages waited for a member that is gone, and are dropped. */
  readonly onDropped: (member: Peer, count: number) => void;
}

/** Another member with its connections. */
interface Connected {
  readonly peer: Peer;
  readonly outgoing: Outgoing;
  incoming: Incoming | undefined;
  /** False if it has connected, but gossip does not know it yet. */
  isMember: boolean;
  /** Gossip accuses it: it may be that only this connection hangs. */
  isSuspect: boolean;
  /** When its last frame arrived. */
  heardAt: number | undefined;
}

/**
 * A transport that keeps a connection to each member that uses this package, for messages and for gossip packets. A gossip
 * packet takes a connection of its own, as in dskit, when its receiver runs other software, and whenever the lasting
 * connection could hold it up.
 *
 * Each of two members dials the other, and sends on its own connection only. So there is nothing to agree on, and each
 * notices by itself when the process of the other one has ended.
 */
export class MessageTransport implements Transport {
  readonly #options: MessageTransportOptions;
  readonly #log: LimitedLog;
  readonly #connected = new Map<string, Connected>();
  readonly #byAddress = new Map<string, Connected>();
  readonly #incoming = new Set<Incoming>();
  #gossip: TransportHandler | undefined;

  constructor(options: MessageTransportOptions) {
    const { runtime } = options;
    this.#options = options;
    this.#log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
  }

  get advertised(): Address {
    return this.#options.inner.advertised;
  }

  get advertisedIp(): Uint8Array {
    return this.#options.inner.advertisedIp;
  }

  get maxPacketBytes(): number {
    return this.#options.inner.maxPacketBytes;
  }

  async listen(handler: TransportHandler): Promise<void> {
    this.#gossip = handler;
    await this.#options.inner.listen({
      onPacket: (packet) => handler.onPacket(packet),
      onStream: (stream) => handler.onStream(stream),
      onMessages: (stream) => void this.#serve(stream),
    });
  }

  sendPacket(to: Address, bytes: Uint8Array): void {
    const connected = this.#byAddress.get(formatAddress(to));
    const isFree =
      connected?.outgoing.isOpen === true &&
      connected.outgoing.waitingBytes <= MAX_WAITING_BEFORE_PACKET &&
      bytes.length <= MAX_PACKET_BYTES;
    const isSent = isFree && connected.outgoing.send(bytesFrame(FRAME.packet, bytes));
    // A suspect gets it twice: the lasting connection may hang, and a new one may take too long to refute in time.
    if (!isSent || connected.isSuspect) this.#options.inner.sendPacket(to, bytes);
  }

  async dial(to: Address, options: DialOptions): Promise<Stream> {
    return await this.#options.inner.dial(to, options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of [...this.#connected.keys()]) this.forget(name);
    for (const incoming of this.#incoming) incoming[Symbol.dispose]();
    await this.#options.inner[Symbol.asyncDispose]();
  }

  heardAt(from: Address): number | undefined {
    return this.#byAddress.get(formatAddress(from))?.heardAt;
  }

  /** The names of the members that take messages. */
  get peers(): readonly string[] {
    const living = [...this.#connected.values()].filter(({ outgoing }) => !outgoing.isGone);
    return living.map(({ peer }) => peer.name);
  }

  /** What waits for all members together, in bytes. */
  get waitingBytes(): number {
    let bytes = 0;
    for (const { outgoing } of this.#connected.values()) bytes += outgoing.waitingBytes;
    return bytes;
  }

  /** Sends a frame to a member. `gone`: there is no such member. `full`: too much waits for it already. */
  send(name: string, frame: Uint8Array): 'sent' | 'gone' | 'full' {
    const connected = this.#connected.get(name);
    if (connected === undefined || connected.outgoing.isGone) return 'gone';
    return connected.outgoing.send(frame) ? 'sent' : 'full';
  }

  /** Gossip knows this member, and it takes messages. */
  connect(peer: Peer): void {
    const connected = this.#connect(peer);
    connected.isMember = true;
    connected.incoming?.closeAfter(undefined);
  }

  /** Gossip accuses a member, or does not do so any more. */
  suspect(name: string, isSuspect: boolean): void {
    const connected = this.#connected.get(name);
    if (connected !== undefined) connected.isSuspect = isSuspect;
  }

  /** The member is dead for gossip, but its process may still run. */
  giveUp(name: string): void {
    const connected = this.#connected.get(name);
    if (connected === undefined) return;
    connected.outgoing.giveUp();
    connected.incoming?.[Symbol.dispose]();
    const gone = [...this.#connected.values()].filter(({ outgoing }) => outgoing.isGone);
    const [first] = gone;
    if (gone.length > MAX_GONE && first !== undefined) this.forget(first.peer.name);
  }

  /** The member has left, or its process has ended. What it sent before still arrives. */
  forget(name: string): void {
    const connected = this.#connected.get(name);
    if (connected === undefined) return;
    this.#connected.delete(name);
    const address = formatAddress(connected.peer.address);
    if (this.#byAddress.get(address) === connected) this.#byAddress.delete(address);
    connected.outgoing[Symbol.dispose]();
    connected.incoming?.closeAfter(STRANGER_LIMIT_MS);
  }

  #connect(peer: Peer): Connected {
    const known = this.#connected.get(peer.name);
    if (known?.outgoing.isGone === false) return known;
    this.forget(peer.name);
    const { inner, runtime, label, self, onReturned, onDropped } = this.#options;
    const connected: Connected = {
      peer,
      outgoing: new Outgoing({
        greeting: { label, to: peer.name, from: self() },
        to: peer.address,
        transport: inner,
        runtime,
        log: this.#log,
        onEnded: () => this.#onEnded(connected),
        onReturned: () => onReturned(peer),
        onDropped: (count) => onDropped(peer, count),
      }),
      incoming: undefined,
      // One that was declared dead comes back.
      isMember: known?.isMember === true,
      isSuspect: false,
      heardAt: undefined,
    };
    this.#connected.set(peer.name, connected);
    this.#byAddress.set(formatAddress(peer.address), connected);
    return connected;
  }

  #onEnded({ peer, isMember }: Connected): void {
    if (isMember) this.#options.onEnded(peer);
    else this.forget(peer.name);
  }

  /** Receives what another member sends. Never rejects. */
  async #serve(stream: Stream): Promise<void> {
    const incoming = new Incoming(stream, this.#options.runtime);
    this.#incoming.add(incoming);
    incoming.closeAfter(GREETING_LIMIT_MS);
    let from: Connected | undefined;
    let answeredAt = 0;
    await incoming.read((frame) => {
      const now = this.#options.runtime.clock.now();
      if (from === undefined) {
        answeredAt = now;
        return this.#accept(incoming, frame).then((accepted) => {
          from = accepted;
        });
      }
      from.heardAt = now;
      if (frame.type !== FRAME.check) this.#receive(from.peer, frame, stream.remote.host);
      if (frame.type !== FRAME.check && now - answeredAt < ANSWER_INTERVAL_MS) return undefined;
      answeredAt = now;
      return this.#welcome(incoming);
    });
    this.#incoming.delete(incoming);
    if (from?.incoming !== incoming) return;
    from.incoming = undefined;
    if (!from.isMember && this.#connected.get(from.peer.name) === from) this.forget(from.peer.name);
  }

  /** Answers a greeting. @throws when it is meant for somebody else */
  async #accept(incoming: Incoming, frame: ReceivedFrame): Promise<Connected> {
    const { label, to, from } = greetingOf(frame);
    const { self, label: ownLabel } = this.#options;
    const { name } = self();
    if (label === ownLabel) await this.#welcome(incoming);
    if (label !== ownLabel || to !== name || from.name === name) {
      throw new TypeError(`${from.name} looks for ${to} in cluster ${JSON.stringify(label)}`);
    }
    if (this.#connected.get(from.name)?.outgoing.isGone === true) this.#options.onReturned(from);
    const connected = this.#connect(from);
    connected.incoming?.[Symbol.dispose]();
    connected.incoming = incoming;
    incoming.closeAfter(connected.isMember ? undefined : STRANGER_LIMIT_MS);
    return connected;
  }

  /** Says who is here. */
  async #welcome(incoming: Incoming): Promise<void> {
    await incoming.stream.write(valueFrame(FRAME.welcome, [this.#options.self().name]));
  }

  /** @param source the IP that the frame really came from: limits for each sender go by it */
  #receive(from: Peer, frame: ReceivedFrame, source: string): void {
    if (frame.type !== FRAME.packet) {
      this.#options.onFrame(from, frame);
      return;
    }
    const receivedAt = this.#options.runtime.clock.now();
    this.#gossip?.onPacket({
      bytes: frame.body,
      from: { ...from.address, source },
      receivedAt,
    });
  }
}
