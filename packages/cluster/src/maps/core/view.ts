import { majority } from '../../consensus/core/configuration.ts';

/** The view number of a member that has not announced a view yet. */
export const NO_VIEW = 0;

/** The members from which one member takes its read leases: itself and its peers. */
export interface View {
  /** Grows with each change of the peers. */
  readonly number: number;
  readonly peers: readonly string[];
}

/** How many peers have to revoke a member's lease before a write can complete without it: a majority of its view. */
export function revokeQuorum({ peers }: View): number {
  return majority(peers.length + 1);
}

/** From how many peers a member needs a lease, so that every {@link revokeQuorum} includes one of them. */
export function leaseQuorum(view: View): number {
  return view.peers.length + 1 - revokeQuorum(view);
}
