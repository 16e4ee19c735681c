import { BoundedMap } from '@ml/runtime/internal';
import { DEFAULT_MAX_INSTANCES } from '../model/codec.ts';
import { RingDesc } from '../model/desc.ts';
import type { InstanceDesc } from '../model/instance.ts';

/** This class sees the ring only at heartbeats, so an instance may have written this much later than it was last seen. */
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
 * The age of a heartbeat cannot identify such an entry: the instance's clock may be behind, and a ring with data keeps
 * the entries of instances that are away. So this class remembers the entries that it has seen removed.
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
      // The tombstone's time alone would also match a running instance whose clock is behind. Without a tombstone it is 0.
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
