import type { Member } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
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
/** A packet to each of a thousand peers, many of which need a new connection, would block the event loop for 200 ms. */
const PEERS_PER_TURN = 64;

/**
 * Sends this member's changes straight to each peer that understands sync packets. A broadcast is worse in two ways:
 * members that lack the codec do not relay it, and each of the others receives it about eight times. K-83
 */
export class Announcer implements Disposable {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #peers: Pick<SyncPeers, 'capable'>;
  readonly #channel: SyncChannel;
  #recent: { readonly message: Uint8Array; readonly at: number }[] = [];
  /** The packets that wait for a later turn of the event loop, oldest first. */
  readonly #unsent: (readonly [Member, Uint8Array])[] = [];
  #nextTurn: Disposable | undefined;

  constructor(
    runtime: Pick<Runtime, 'clock' | 'timers'>,
    peers: Pick<SyncPeers, 'capable'>,
    channel: SyncChannel,
  ) {
    this.#runtime = runtime;
    this.#peers = peers;
    this.#channel = channel;
  }

  /** Returns whether it sends the message. @param peers Default: all that understand sync packets. */
  announce(message: Uint8Array, peers: readonly Member[] = this.#peers.capable): boolean {
    this.#expire();
    if (message.length > MAX_BYTES || this.#recent.length >= MAX_RECENT) return false;
    this.#recent.push({ message, at: this.#runtime.clock.now() });
    for (const peer of peers) this.#unsent.push([peer, message]);
    if (this.#nextTurn === undefined) this.#sendSome();
    return true;
  }

  /** Repeats the recent changes for a member that has just joined, because the state that it has copied may predate them. */
  repeatFor(member: Member): void {
    this.#expire();
    for (const { message } of this.#recent) this.#channel.send(member, message);
  }

  [Symbol.dispose](): void {
    this.#nextTurn?.[Symbol.dispose]();
  }

  #sendSome(): void {
    for (const [peer, message] of this.#unsent.splice(0, PEERS_PER_TURN))
      this.#channel.send(peer, message);
    this.#nextTurn =
      this.#unsent.length > 0 ? this.#runtime.timers.after(0, () => this.#sendSome()) : undefined;
  }

  #expire(): void {
    this.#recent = this.#recent.filter(({ at }) => this.#runtime.clock.now() < at + REPEAT_MS);
  }
}
