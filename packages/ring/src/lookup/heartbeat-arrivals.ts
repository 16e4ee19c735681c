import type { Clock } from '@ml/runtime';
import type { InstanceDesc } from '../model/instance.ts';

/** Heartbeats that arrive closer together come from one backlog. */
const MIN_GAP_MS = 500;

interface Delay {
  readonly delayMs: number;
  /** It is the second delayed heartbeat in a row, and has got half the timeout. */
  readonly isUnconfirmed: boolean;
}

const PUNCTUAL: Delay = { delayMs: 0, isUnconfirmed: false };

interface Arrival extends Delay {
  readonly heartbeatUnixS: number;
  /** On the monotonic clock. */
  readonly at: number;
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
      const delay =
        last === undefined ? PUNCTUAL : this.#delayAfter(last, heartbeatUnixS, at, timeoutMs);
      this.#latest.set(id, { heartbeatUnixS, at, ...delay });
    }
  }

  /** The time since the instance's last heartbeat arrived, or should have if it was held up beyond the tolerance. */
  ageMs(id: string): number {
    const last = this.#latest.get(id);
    return last === undefined ? 0 : this.#clock.now() - last.at + last.delayMs;
  }

  #delayAfter(last: Arrival, heartbeatUnixS: number, at: number, timeoutMs: number): Delay {
    const expectedAt = last.at - last.delayMs + (heartbeatUnixS - last.heartbeatUnixS) * 1000;
    const delayMs = at - expectedAt > this.#toleranceMs ? at - expectedAt : 0;
    const gapMs = at - last.at;
    if (last.delayMs === 0 || gapMs < MIN_GAP_MS || gapMs > timeoutMs)
      return delayMs === 0 ? PUNCTUAL : { delayMs, isUnconfirmed: false };
    // Either the instance goes on beating and its clock has changed, or a backlog arrives in two parts. The next heartbeat tells.
    return last.isUnconfirmed
      ? PUNCTUAL
      : { delayMs: Math.min(delayMs, timeoutMs / 2), isUnconfirmed: true };
  }
}
