import { leaseQuorum, type View } from './view.ts';

/** A holder shortens each lease by this fraction, because the grantors' clocks may run faster than its own. */
const DRIFT_SHARE = 0.05;

/**
 * The holder's side of a quorum read lease. A read that starts before {@link validUntil} finds every write that has completed.
 * docs/cluster/design/maps.md has the argument.
 */
export class ReadLease {
  /** The latest view. */
  #view: View = { number: 0, peers: [] };
  /**
   * The views in which a write may have completed without reaching this member: the last view that all its peers have
   * confirmed, and all later ones. The lease must hold in each. Undefined until the first confirmation.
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

  /**
   * As {@link setPeers}, for a member that has just found its cluster. Its earlier views say nothing about that
   * cluster, and are dropped.
   */
  restart(peers: readonly string[]): void {
    this.#inForce = undefined;
    this.setPeers(peers);
  }

  /** Records that a peer knows a view, and that this member has since copied all that the peer held. */
  confirm(peer: string, view: View): void {
    if (view === this.#view && this.#unconfirmed.delete(peer)) this.#update();
  }

  /**
   * Records a peer's grant. This member must already have each write for which that peer revoked an earlier lease.
   *
   * @param askedAt the lease counts from this time, because the grant can have been delayed for any time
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
