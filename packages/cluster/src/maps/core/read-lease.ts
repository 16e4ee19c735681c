import { leaseQuorum, type View } from './view.ts';

/** A holder gives up this share of each lease, because the clocks of the others may run faster than its own. */
const DRIFT_SHARE = 0.05;

/**
 * The holder's side of a quorum read lease. A read that starts before {@link validUntil} finds every write that has completed.
 * docs/cluster/design/maps.md has the argument.
 */
export class ReadLease {
  /** The latest view. */
  #view: View = { number: 0, peers: [] };
  /**
   * The views by which a write may have gone on without this member, and not reached it since: the last one that all its
   * peers have confirmed, and all later ones. Undefined until the first confirmation.
   */
  #inForce: View[] | undefined;
  /** The peers that have yet to confirm the latest view. */
  #unconfirmed = new Set<string>();
  /** When the grant of each peer ends. */
  #grants = new Map<string, number>();
  #validUntil: number = Number.NEGATIVE_INFINITY;

  get view(): View {
    return this.#view;
  }

  get validUntil(): number {
    return this.#validUntil;
  }

  grantedUntil(peer: string): number {
    return this.#grants.get(peer) ?? Number.NEGATIVE_INFINITY;
  }

  hasConfirmed(peer: string): boolean {
    return !this.#unconfirmed.has(peer);
  }

  /** Begins a new view. */
  setPeers(peers: readonly string[]): void {
    this.#view = { number: this.#view.number + 1, peers };
    this.#inForce?.push(this.#view);
    this.#unconfirmed = new Set(peers);
    this.#grants = new Map(peers.map((peer) => [peer, this.grantedUntil(peer)]));
    this.#update();
  }

  /** As {@link setPeers}, for a member that has just met its cluster: no earlier view says anything about that. */
  restart(peers: readonly string[]): void {
    this.#inForce = undefined;
    this.setPeers(peers);
  }

  /** A peer has learnt of a view, and afterwards this member has copied all that the peer held. */
  confirm(peer: string, view: View): void {
    if (view === this.#view && this.#unconfirmed.delete(peer)) this.#update();
  }

  /**
   * A peer has granted a lease, and this member has each write for which that peer had revoked one.
   * @param askedAt the lease counts from here, because the grant can have been on its way for any time
   */
  grant(peer: string, askedAt: number, leaseMs: number): void {
    if (!this.#grants.has(peer)) return;
    const until = askedAt + leaseMs * (1 - DRIFT_SHARE);
    this.#grants.set(peer, Math.max(until, this.grantedUntil(peer)));
    this.#update();
  }

  #update(): void {
    if (this.#unconfirmed.size === 0) this.#inForce = [this.#view];
    const ends = this.#inForce?.map((view) => this.#endIn(view)) ?? [Number.NEGATIVE_INFINITY];
    this.#validUntil = Math.min(...ends);
  }

  #endIn(view: View): number {
    const ends = view.peers.map((peer) => this.grantedUntil(peer));
    // With a quorum of 0, no write can go on without this member.
    return (
      ends.sort((one, other) => other - one)[leaseQuorum(view) - 1] ?? Number.POSITIVE_INFINITY
    );
  }
}
