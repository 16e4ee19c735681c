import type { Clock } from '@ml/runtime';
import type { Peer } from './handover-messages.ts';

/** For so long after a join or a leave, member lists may still differ. */
export const RECENT_MS = 10_000;
const MAX_PEERS = 1000;

/** The peers that were added in the last {@link RECENT_MS}, by address. */
export class RecentPeers {
  readonly #clock: Clock;
  /** The oldest first. */
  readonly #peers = new Map<string, { readonly peer: Peer; readonly until: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(peer: Peer): void {
    this.#peers.delete(peer.addr);
    this.#peers.set(peer.addr, { peer, until: this.#clock.now() + RECENT_MS });
    this.#prune();
  }

  get(addr: string): Peer | undefined {
    this.#prune();
    return this.#peers.get(addr)?.peer;
  }

  all(): readonly Peer[] {
    this.#prune();
    return Array.from(this.#peers.values(), ({ peer }) => peer);
  }

  #prune(): void {
    for (const [addr, { until }] of this.#peers) {
      if (until > this.#clock.now() && this.#peers.size <= MAX_PEERS) return;
      this.#peers.delete(addr);
    }
  }
}
