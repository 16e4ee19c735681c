import { Deferred, type Timer } from '@ml/runtime';
import type { FeatureContext } from '../../peers/context.ts';
import type { LeaseGrants } from '../core/lease-grants.ts';
import { NO_VIEW, revokeQuorum, type View } from '../core/view.ts';
import type { Link, Links } from './links.ts';
import { TOPIC } from './protocol.ts';

/** A peer that is only busy acknowledges sooner. Revoking its lease would cost it a comparison of the maps. */
const SILENCE_MS = 100;

export interface QuorumWriteOptions {
  readonly context: FeatureContext;
  readonly links: Links;
  readonly grants: LeaseGrants;
}

/** The revocation of a silent peer's lease. */
interface Revocation {
  readonly view: View;
  /** When the grant of each member that has revoked ends, by this member's clock. In order. */
  readonly ends: number[];
}

/**
 * The wait for this member's writes to a map so far. It ends when each peer has them, is gone, or cannot read without catching
 * up on them, because a majority has them and has revoked its lease.
 */
export class QuorumWrite {
  readonly #options: QuorumWriteOptions;
  readonly #done = new Deferred<void>();
  readonly #writtenAt: number;
  /** The peers that have not acknowledged, each with the wait for that. */
  readonly #pending = new Map<Link, Disposable>();
  readonly #acknowledged: Link[] = [];
  /** Undefined until the pending peers count as silent. It lacks those that take no leases. */
  #revocations: Map<Link, Revocation> | undefined;
  #timer: Timer | undefined;

  /** @param writtenAt the time of the earliest write that is waited for */
  constructor(options: QuorumWriteOptions, map: string, writtenAt: number) {
    this.#options = options;
    this.#writtenAt = writtenAt;
    for (const link of options.links) {
      const wait = link.queue.onFlushed(map, (hasArrived) => this.#onFlushed(link, hasArrived));
      if (wait === undefined) this.#onArrived(link);
      else this.#pending.set(link, wait);
    }
    this.#review();
  }

  /** Never rejects. */
  get done(): Promise<void> {
    return this.#done.promise;
  }

  #onFlushed(link: Link, hasArrived: boolean): void {
    this.#pending.delete(link);
    if (hasArrived) this.#onArrived(link);
    this.#review();
  }

  #onArrived(link: Link): void {
    // A peer that has joined since may lack the writes, although its queue is empty.
    if (link.addedAt >= this.#writtenAt) return;
    this.#acknowledged.push(link);
    this.#askToRevoke(link);
  }

  #review(): void {
    const { clock, timers } = this.#options.context.runtime;
    if (this.#pending.size === 0) {
      this.#finish();
      return;
    }
    const hasMajority = 1 + this.#acknowledged.length > this.#pending.size;
    if (!hasMajority) return;
    const now = clock.now();
    if (this.#revocations === undefined && this.#nextStepAt() <= now) this.#revoke(now);
    const at = this.#nextStepAt();
    if (at <= now) this.#finish();
    else if (at < (this.#timer?.deadline ?? Number.POSITIVE_INFINITY)) {
      this.#timer?.[Symbol.dispose]();
      this.#timer = timers.after(Math.ceil(at - now), () => {
        this.#timer = undefined;
        this.#review();
      });
    }
  }

  /** When all pending peers count as silent; after the revocation, when all their leases have ended. */
  #nextStepAt(): number {
    let at = Number.NEGATIVE_INFINITY;
    for (const link of this.#pending.keys())
      at = Math.max(at, this.#revocations ? this.#leaseEndOf(link) : this.#silentAt(link));
    return at;
  }

  #silentAt({ queue }: Link): number {
    return Math.min(this.#writtenAt, queue.sentAt) + SILENCE_MS;
  }

  #leaseEndOf(link: Link): number {
    const revocation = this.#revocations?.get(link);
    return revocation?.ends[revokeQuorum(revocation.view) - 1] ?? Number.POSITIVE_INFINITY;
  }

  #revoke(now: number): void {
    const { context, grants } = this.#options;
    this.#revocations = new Map();
    for (const link of this.#pending.keys()) {
      const view = grants.viewOf(link.peer.id) ?? this.#viewBeforeFirst(link);
      if (view === undefined) continue;
      const revocation = { view, ends: [] };
      this.#revocations.set(link, revocation);
      this.#count(revocation, context.members.id, grants.revoke(link.peer.id, view.number, now));
    }
    for (const link of this.#acknowledged) this.#askToRevoke(link);
  }

  /** A program often blocks just after it has joined, while it loads its modules. Its first view will have these peers. */
  #viewBeforeFirst(link: Link): View | undefined {
    if (!link.isNewcomer) return undefined;
    const { context, links } = this.#options;
    const others = links.all.filter((each) => each !== link).map(({ peer }) => peer.id);
    return { number: NO_VIEW, peers: [context.members.id, ...others] };
  }

  /** Only a peer that has the writes is asked, because the holder of the lease will catch up from it. */
  #askToRevoke(grantor: Link): void {
    for (const [link, revocation] of this.#revocations ?? []) {
      if (!this.#pending.has(link)) continue;
      const body = [link.peer.id, revocation.view.number];
      this.#options.links.request(grantor, TOPIC.revoke, body).then(
        (leftMs) => {
          this.#count(revocation, grantor.peer.id, leftMs);
          this.#review();
        },
        (_othersMayMakeTheQuorum) => {},
      );
    }
  }

  #count({ view, ends }: Revocation, grantor: string, leftMs: unknown): void {
    // The holder takes no lease from a member outside its view.
    if (typeof leftMs !== 'number' || !view.peers.includes(grantor)) return;
    ends.push(this.#options.context.runtime.clock.now() + leftMs);
    ends.sort((one, other) => one - other);
  }

  #finish(): void {
    this.#timer?.[Symbol.dispose]();
    for (const wait of this.#pending.values()) wait[Symbol.dispose]();
    this.#pending.clear();
    this.#done.resolve();
  }
}
