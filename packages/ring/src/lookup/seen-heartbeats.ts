import type { Clock } from '@ml/runtime';
import type { InstanceDesc } from '../model/instance.ts';

/** Heartbeats that arrive closer together come from one backlog. */
const MIN_GAP_MS = 500;
/** Timestamps are whole seconds, so two intervals of one period differ by up to 2 s. */
const TOLERANCE_MS = 2000;
const TOLERATED_SHARE = 1 / 4;

interface Delay {
  readonly delayMs: number;
  /** Whether this is the second delayed heartbeat in a row, which stays fresh for at least half the timeout. */
  readonly isUnconfirmed: boolean;
}

const PUNCTUAL: Delay = { delayMs: 0, isUnconfirmed: false };

/** The latest heartbeat of an instance. */
export interface SeenHeartbeat extends Delay {
  readonly heartbeatUnixS: number;
  /** When it was first seen, on the monotonic clock. */
  readonly at: number;
  /** From the timestamp before. Undefined if this is the first that we have seen. */
  readonly intervalMs: number | undefined;
  /** The last interval that came twice in a row. A pause, a partition or a restart makes a single odd one. */
  readonly periodMs: number | undefined;
}

/** What this process has seen of each instance's heartbeats. Health, derived timeouts and forgetting all judge by it. */
export class SeenHeartbeats {
  /** Increases whenever the period of an instance changes. */
  periodChanges: number = 0;
  readonly #clock: Clock;
  readonly #toleranceMs: number;
  readonly #latest = new Map<string, SeenHeartbeat>();

  /** @param toleranceMs how late a heartbeat may be before it counts as delayed */
  constructor(clock: Clock, toleranceMs: number = Number.POSITIVE_INFINITY) {
    this.#clock = clock;
    this.#toleranceMs = toleranceMs;
  }

  get(id: string): SeenHeartbeat | undefined {
    return this.#latest.get(id);
  }

  /** Takes the entries that may have a new heartbeat, all that the ring has, and the heartbeat timeout. */
  note(changed: readonly InstanceDesc[], all: readonly InstanceDesc[], timeoutMs: number): void {
    const at = this.#clock.now();
    if (this.#latest.size > 2 * all.length) this.retain(all);
    for (const { id, heartbeatUnixS } of changed) {
      const last = this.#latest.get(id);
      if (last?.heartbeatUnixS === heartbeatUnixS) continue;
      const intervalMs = last && (heartbeatUnixS - last.heartbeatUnixS) * 1000;
      const periodMs = periodOf(last?.intervalMs, intervalMs) ?? last?.periodMs;
      if (periodMs !== last?.periodMs) this.periodChanges += 1;
      const { delayMs, isUnconfirmed } =
        last === undefined ? PUNCTUAL : this.#delayAfter(last, heartbeatUnixS, at, timeoutMs);
      this.#latest.set(id, { heartbeatUnixS, at, intervalMs, periodMs, delayMs, isUnconfirmed });
    }
  }

  /** Forgets all other instances. */
  retain(instances: readonly InstanceDesc[]): void {
    const ids = new Set(instances.map(({ id }) => id));
    for (const id of this.#latest.keys()) if (!ids.has(id)) this.#latest.delete(id);
  }

  /** The time since the instance's last heartbeat arrived, or should have if it was held up beyond the tolerance. */
  ageMs(id: string): number {
    const last = this.#latest.get(id);
    return last === undefined ? 0 : this.#clock.now() - last.at + last.delayMs;
  }

  /**
   * Tells a heartbeat that was delayed from one whose clock is behind. Both have an old timestamp, but only the first comes
   * later than its predecessor lets us expect. Otherwise the end of a partition would revive an instance that crashed in it. R-38
   */
  #delayAfter(last: SeenHeartbeat, heartbeatUnixS: number, at: number, timeoutMs: number): Delay {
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

/** The shorter of two intervals, if they are about equal. */
function periodOf(aMs: number | undefined, bMs: number | undefined): number | undefined {
  if (aMs === undefined || bMs === undefined) return undefined;
  const shorterMs = Math.min(aMs, bMs);
  const isRegular = Math.abs(aMs - bMs) <= Math.max(TOLERANCE_MS, shorterMs * TOLERATED_SHARE);
  return isRegular && shorterMs > 0 ? shorterMs : undefined;
}
