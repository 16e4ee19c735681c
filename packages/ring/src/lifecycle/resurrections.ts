import { BoundedMap } from '@ml/runtime/internal';
import { DEFAULT_MAX_INSTANCES } from '../model/codec.ts';
import { RingDesc } from '../model/desc.ts';
import type { InstanceDesc } from '../model/instance.ts';

/**
 * {@link Resurrections} sees the ring only at our own heartbeats, so it may have missed the last heartbeats of an
 * instance that is then removed. It assumes that those were at most this many seconds later than the last one that it
 * saw.
 */
const UNSEEN_S = 60;

interface Removed {
  readonly registeredUnixS: number;
  /** The latest heartbeat that the instance can have written before its removal. */
  readonly untilUnixS: number;
}

/**
 * Finds entries that have come back after their tombstones expired. A member that was frozen or cut off for longer than
 * tombstones last still has the entries of instances that have left, and its peers merge them as new ones. R-95
 *
 * An old heartbeat does not prove that an entry has come back: the instance's clock may be behind, and some rings keep
 * the entries of instances that are down on purpose. So this class remembers the entries that it has seen removed, and
 * recognises them when they reappear.
 */
export class Resurrections {
  readonly #removed = new BoundedMap<string, Removed>(DEFAULT_MAX_INSTANCES);
  #last: RingDesc = RingDesc.empty;

  /** The ring without the resurrected entries. Call it with the stored ring at each heartbeat. */
  without(ring: RingDesc): RingDesc {
    // The same layout means the same instances.
    if (ring.layout === this.#last.layout) {
      this.#last = ring;
      return ring;
    }
    for (const { id, registeredUnixS, heartbeatUnixS } of this.#last.instances) {
      if (ring.has(id)) continue;
      // Computes the latest heartbeat that a stale copy of this entry can have. The tombstone's time is one bound. But
      // it was set by the remover's clock, so it could also cover new heartbeats of a running instance whose clock is
      // behind. Hence the second bound, from the last heartbeat that we saw. If there is no tombstone, `leftUnixS()` is
      // 0, and nothing is remembered.
      const untilUnixS = Math.min(ring.leftUnixS(id), heartbeatUnixS + UNSEEN_S);
      if (untilUnixS > 0) this.#removed.set(id, { registeredUnixS, untilUnixS });
    }
    this.#last = ring.filter((instance) => !this.#isResurrected(instance));
    return this.#last;
  }

  /** An instance that has really returned has registered again, or has at least sent a newer heartbeat. */
  #isResurrected({ id, registeredUnixS, heartbeatUnixS }: InstanceDesc): boolean {
    const removed = this.#removed.get(id);
    return removed?.registeredUnixS === registeredUnixS && heartbeatUnixS <= removed.untilUnixS;
  }
}
