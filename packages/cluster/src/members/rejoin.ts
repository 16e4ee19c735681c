import type { MemberlistKv } from '@ml/kv';
import { sleep } from '@ml/runtime';
import { formatAddress } from '@ml/transport';
import type { Peer } from './peer.ts';

/**
 * Time between attempts to join the addresses in `join` that are not members now. A sole seed that restarts knows nobody
 * until then.
 */
export const REJOIN_INTERVAL_MS = 10_000;
/** How often to push/pull with a member that has returned, and the time between. */
const RETURN_ATTEMPTS = 5;
const RETURN_INTERVAL_MS = 500;
/** The time that gossip gets to bring a new member. */
const CATCH_UP_DELAY_MS = 250;

interface Rejoining {
  readonly kv: MemberlistKv;
  readonly isMember: () => boolean;
  readonly signal: AbortSignal;
}

/**
 * Takes back a member that was partitioned or paused, by push/pull. When both sides must refute their deaths first, it
 * takes a second exchange. Never rejects.
 */
export async function rejoin(
  { name, address }: Peer,
  { kv, isMember, signal }: Rejoining,
): Promise<void> {
  try {
    for (let attempt = 0; attempt < RETURN_ATTEMPTS; attempt += 1) {
      await kv.memberlist?.join([formatAddress(address)]);
      await sleep(kv.runtime, RETURN_INTERVAL_MS, { signal });
      if (isMember()) return;
    }
  } catch (err) {
    kv.runtime.log.debug({ member: name, err }, 'a member that had returned is gone again');
  }
}

/**
 * Exchanges states with the member that `pick` gives after a moment, if any. Gossip can miss a member, above all between two
 * that join at the same time, and the next regular push/pull is half a minute away. Never rejects.
 */
export async function catchUp(
  pick: () => Peer | undefined,
  { kv, signal }: Omit<Rejoining, 'isMember'>,
): Promise<void> {
  try {
    await sleep(kv.runtime, CATCH_UP_DELAY_MS, { signal });
    const peer = pick();
    if (peer !== undefined) await kv.memberlist?.join([formatAddress(peer.address)]);
  } catch (err) {
    kv.runtime.log.debug({ err }, 'could not catch up with a member');
  }
}
