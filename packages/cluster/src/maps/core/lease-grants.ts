import { BoundedMap } from '@ml/runtime/internal';
import type { Place } from './item.ts';
import type { View } from './view.ts';

/** Beyond this, the holder that was heard of longest ago is forgotten. */
const MAX_HOLDERS = 4096;
/** A holder that has missed more writes compares hashes instead. */
const MAX_MISSED = 10_000;

/** The writes for which a lease was revoked, after the first `since` revocations. */
export interface Missed {
  readonly since: number;
  readonly places: Place[];
}

interface Holder {
  view: View | undefined;
  grantedUntil: number;
  revocations: number;
  /** The writes that the holder has missed. Undefined if one of them is unknown. */
  missed: Missed | undefined;
}

/**
 * The grantor's side of quorum read leases. It remembers a holder that was declared dead, because that may still be running.
 */
export class LeaseGrants {
  readonly #holders = new BoundedMap<string, Holder>(MAX_HOLDERS);

  /**
   * The view that a member has announced, if any. A member without one, unless it is new, may read without a lease, so
   * each write has to wait for it.
   */
  viewOf(id: string): View | undefined {
    return this.#holders.get(id)?.view;
  }

  setView(id: string, view: View): void {
    const holder = this.#holder(id);
    if (view.number > (holder.view?.number ?? 0)) holder.view = view;
  }

  /**
   * Grants a lease, and returns the number of revocations so far. If that number has changed, the holder must catch up
   * before it uses the lease.
   */
  grant(id: string, now: number, leaseMs: number): number {
    const holder = this.#holder(id);
    holder.grantedUntil = Math.max(holder.grantedUntil, now + leaseMs);
    return holder.revocations;
  }

  /** What the holder has missed since the last call, if that is known. */
  takeMissed(id: string): Missed | undefined {
    const holder = this.#holder(id);
    const { missed } = holder;
    holder.missed = { since: holder.revocations, places: [] };
    return missed;
  }

  /**
   * Revokes a holder's lease, because this member has a write that the holder lacks. Returns how long this member's
   * grant still lets the holder read. Returns undefined if the writer counts its quorum in an outdated view, which the
   * holder may no longer use.
   */
  revoke(
    id: string,
    viewNumber: number,
    now: number,
    places?: readonly Place[],
  ): number | undefined {
    const holder = this.#holder(id);
    if (viewNumber < (holder.view?.number ?? 0)) return undefined;
    holder.revocations += 1;
    const known = holder.missed?.places;
    if (places && known && known.length + places.length <= MAX_MISSED) known.push(...places);
    else holder.missed = undefined;
    return Math.max(0, holder.grantedUntil - now);
  }

  /** Writes no longer wait for a member that was declared dead, so it has to catch up if it returns. */
  lose(id: string): void {
    const holder = this.#holders.get(id);
    if (holder === undefined) return;
    holder.revocations += 1;
    holder.missed = undefined;
  }

  /** Forgets a holder whose process has ended. */
  forget(id: string): void {
    this.#holders.delete(id);
  }

  #holder(id: string): Holder {
    const holder = this.#holders.get(id) ?? {
      view: undefined,
      grantedUntil: Number.NEGATIVE_INFINITY,
      revocations: 0,
      missed: { since: 0, places: [] },
    };
    this.#holders.set(id, holder);
    return holder;
  }
}
