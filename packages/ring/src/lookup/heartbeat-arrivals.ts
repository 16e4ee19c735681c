import type { Clock } from '@ml/runtime';
import type { InstanceDesc } from '../model/instance.ts';

/** Heartbeats that arrive closer together come from one backlog. */
const MIN_GAP_MS = 500;

interface Arrival {
  readonly heartbeatUnixS: number;
  /** On the monotonic clock. */
  readonly at: number;
  readonly delayMs: number;
}

/**
 * Tells a heartbeat that was delayed from one whose clock is behind. Both have an old timestamp, but only the first comes
 * later than its predecessor lets us expect. Otherwise the end of a partition would revive an instance that crashed in it. R-38
 */
export class HeartbeatArrivals {
  readonly #clock: Clock;
  readonly #toleranceMs: number;
  readonly #latest = new Map<string, Arrival>();

  constructor(clock: Clock, toleranceMs: number) {
    this.#clock = clock;
    this.#toleranceMs = toleranceMs;
  }

  /** Takes the entries that may have a new heartbeat, all that the ring has, and the heartbeat timeout. */
  note(changed: readonly InstanceDesc[], all: readonly InstanceDesc[], timeoutMs: number): void {
    const at = this.#clock.now();
    if (this.#latest.size > 2 * all.length) {
      const ids = new Set(all.map(({ id }) => id));
      for (const id of this.#latest.keys()) if (!ids.has(id)) this.#latest.delete(id);
    }
    for (const { id, heartbeatUnixS } of changed) {
      const last = this.#latest.get(id);
      if (last?.heartbeatUnixS === heartbeatUnixS) continue;
      const delayMs =
        last === undefined ? 0 : this.#delayAfter(last, heartbeatUnixS, at, timeoutMs);
      this.#latest.set(id, { heartbeatUnixS, at, delayMs });
    }
  }

  /** The time since the instance's last heartbeat arrived, or should have if it was held up beyond the tolerance. */
  ageMs(id: string): number {
    const last = this.#latest.get(id);
    return last === undefined ? 0 : this.#clock.now() - last.at + last.delayMs;
  }

  #delayAfter(last: Arrival, heartbeatUnixS: number, at: number, timeoutMs: number): number {
    // The instance goes on beating, so its clock has changed. After a longer gap, this can be another delayed packet.
    const gapMs = at - last.at;
    if (last.delayMs > 0 && gapMs >= MIN_GAP_MS && gapMs <= timeoutMs) return 0;
    const expectedAt = last.at - last.delayMs + (heartbeatUnixS - last.heartbeatUnixS) * 1000;
    return at - expectedAt > this.#toleranceMs ? at - expectedAt : 0;
  }
}
