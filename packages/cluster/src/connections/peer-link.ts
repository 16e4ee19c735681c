import type { Clock } from '@ml/runtime';
import type { Health } from '../liveness/health.ts';
import type { Endpoint } from '../members/endpoint.ts';
import { bytesFrame, FRAME } from './frames.ts';
import type { Incoming } from './incoming.ts';
import type { Outgoing } from './outgoing.ts';

/** While more than this many bytes are queued for a member, each gossip packet opens a connection of its own. */
const MAX_WAITING_BEFORE_PACKET = 64 * 1024;
/** Larger gossip packets take connections of their own. */
const MAX_PACKET_BYTES = 1024 * 1024;
/** A link is checked when nothing has come back for this long after a gossip packet. */
const SILENCE_LIMIT_MS = 3000;

/** Another member with its connections. Decides which way each gossip packet takes to it. */
export class PeerLink {
  readonly peer: Endpoint;
  readonly outgoing: Outgoing;
  readonly #health: Health;
  incoming: Incoming | undefined;
  /** False if it has connected, but gossip does not know it yet. */
  isMember: boolean = false;
  /** Whether gossip suspects the member. The cause may be that only this connection hangs. */
  isSuspect: boolean = false;
  readonly #clock: Clock;
  #heardAt: number | undefined;
  /** When the first gossip packet after `#heardAt` was sent to the member. */
  #silentSince: number | undefined;
  /** When the next gossip packet may take a connection of its own. */
  #aloneFrom = 0;

  constructor(peer: Endpoint, outgoing: Outgoing, clock: Clock, health: Health) {
    this.peer = peer;
    this.outgoing = outgoing;
    this.#clock = clock;
    this.#health = health;
  }

  /** When its last bytes arrived. */
  get heardAt(): number | undefined {
    return this.#heardAt;
  }

  hear(): void {
    this.#heardAt = this.#clock.now();
    this.#silentSince = undefined;
    this.#health.onHeard(this.peer.name, this.#heardAt);
  }

  /**
   * Sends a gossip packet on the persistent connection, keeps it for the next connection, or drops it. Returns false if
   * the caller must also, or instead, send it on a connection of its own.
   */
  carry(bytes: Uint8Array, isLast: boolean = false): boolean {
    const { outgoing } = this;
    const { connection } = outgoing;
    const now = this.#clock.now();
    // A busy member would accept a new connection later than it reads this one.
    const isSlow = this.#health.isBusy(this.peer.name);
    const hasBacklog = (connection?.backlogBytes ?? 0) > MAX_WAITING_BEFORE_PACKET;
    if (hasBacklog || bytes.length > MAX_PACKET_BYTES) return isSlow;
    // A connection of its own would be no faster than the first attempt to connect.
    if (connection === undefined && outgoing.isBroken && !isSlow && this.#maySendAlone())
      return false;
    outgoing.sendPacket(bytesFrame(FRAME.packet, bytes));
    if (connection === undefined) return true;
    this.#silentSince ??= now;
    if (now - this.#silentSince >= SILENCE_LIMIT_MS) {
      this.#silentSince = undefined;
      connection.check();
    }
    // A closing member has no time to notice that the connection has gone silent.
    if (isLast) return this.#health.hasAnnouncedLag(this.peer.name);
    // Send to suspects on the persistent connection and a new one: the first may hang, and the second may be too slow.
    return !(this.isSuspect && !isSlow && this.#maySendAlone());
  }

  /**
   * Limits the packets that open a connection of their own to one a second, or fewer for a slow member, because each
   * costs a TLS handshake.
   */
  #maySendAlone(): boolean {
    const now = this.#clock.now();
    if (now < this.#aloneFrom) return false;
    this.#aloneFrom = now + this.outgoing.timeoutMs / 2;
    return true;
  }
}
