import type { Member } from '@ml/gossip';
import type { Clock } from '@ml/runtime';
import type { SyncChannel } from './channel.ts';
import type { SyncPeers } from './peers.ts';

/**
 * How long a change is repeated for members that join. Members that start together take up to this long to hear of each
 * other.
 */
const REPEAT_MS = 5000;
/**
 * A change is sent straight to each peer only if it has at most `MAX_BYTES`, and fewer than `MAX_RECENT` were sent in
 * the last `REPEAT_MS`. Larger or more frequent changes are broadcast instead. That is cheaper for this member, because
 * the others share the work of relaying, and because a newer broadcast replaces an older one in the queue.
 */
const MAX_BYTES = 16 * 1024;
const MAX_RECENT = 32;

/**
 * Sends this member's changes straight to each peer that understands sync packets. A broadcast is worse in two ways:
 * members that lack the codec do not relay it, and each of the others receives it about eight times. K-83
 */
export class Announcer {
  readonly #clock: Clock;
  readonly #peers: SyncPeers;
  readonly #channel: SyncChannel;
  #recent: { readonly message: Uint8Array; readonly at: number }[] = [];

  constructor(clock: Clock, peers: SyncPeers, channel: SyncChannel) {
    this.#clock = clock;
    this.#peers = peers;
    this.#channel = channel;
  }

  /** Returns whether it has sent the message. */
  announce(message: Uint8Array): boolean {
    this.#expire();
    if (message.length > MAX_BYTES || this.#recent.length >= MAX_RECENT) return false;
    this.#recent.push({ message, at: this.#clock.now() });
    for (const peer of this.#peers.capable) this.#channel.send(peer, message);
    return true;
  }

  /** Repeats the recent changes for a member that has just joined, because the state that it has copied may predate them. */
  repeatFor(member: Member): void {
    this.#expire();
    for (const { message } of this.#recent) this.#channel.send(member, message);
  }

  #expire(): void {
    this.#recent = this.#recent.filter(({ at }) => this.#clock.now() < at + REPEAT_MS);
  }
}
