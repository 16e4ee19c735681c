import { type Runtime, sleep } from '@ml/runtime';
import { formatAddress } from '@ml/transport/internal';
import type { Memberlist } from '../api.ts';
import type { Member } from '../events.ts';

/** How many push/pulls are tried with a member that has returned, and the time between them. */
const RETURN_ATTEMPTS = 5;
const RETURN_INTERVAL_MS = 500;
/** How long {@link catchUp} first waits for gossip to announce a new member. */
const CATCH_UP_DELAY_MS = 250;

type Peer = Pick<Member, 'name' | 'address'>;

interface Rejoining {
  /** `memberlist` is undefined until the node has started. */
  readonly node: { readonly runtime: Runtime; readonly memberlist: Memberlist | undefined };
  readonly isMember: () => boolean;
  readonly signal: AbortSignal;
}

/**
 * Takes back a member that was partitioned or paused, by push/pull. If each side has declared the other dead, one
 * exchange is not enough: it only makes each side learn of its own death and refute it. The next exchange carries the
 * refutations. Never rejects.
 */
export async function rejoin(
  { name, address }: Peer,
  { node, isMember, signal }: Rejoining,
): Promise<void> {
  try {
    for (let attempt = 0; attempt < RETURN_ATTEMPTS; attempt += 1) {
      await node.memberlist?.join([formatAddress(address)]);
      await sleep(node.runtime, RETURN_INTERVAL_MS, { signal });
      if (isMember()) return;
    }
  } catch (err) {
    node.runtime.log.debug({ member: name, err }, 'a member that had returned is gone again');
  }
}

/**
 * Exchanges states with the member that `pick` gives after a short delay, if any. Gossip can miss a member, above all between two
 * that join at the same time, and the next regular push/pull is half a minute away. Never rejects.
 */
export async function catchUp(
  pick: () => Peer | undefined,
  { node, signal }: Omit<Rejoining, 'isMember'>,
): Promise<void> {
  try {
    await sleep(node.runtime, CATCH_UP_DELAY_MS, { signal });
    const peer = pick();
    if (peer !== undefined) await node.memberlist?.join([formatAddress(peer.address)]);
  } catch (err) {
    node.runtime.log.debug({ err }, 'could not catch up with a member');
  }
}
