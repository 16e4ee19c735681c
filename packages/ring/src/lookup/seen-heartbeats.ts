import type { Clock } from '@ml/runtime';
import type { InstanceDesc } from '../model/instance.ts';

/**
 * Heartbeats of one instance that arrive closer together than this were held up on the way and delivered together. They
 * do not show that the instance is still running.
 */
const MIN_GAP_MS = 500;
/**
 * How much two intervals may differ and still count as the same period. Timestamps are whole seconds, so such intervals
 * differ by up to 2 s.
 */
const TOLERANCE_MS = 2000;
const TOLERATED_SHARE = 1 / 4;

interface Delay {
  readonly delayMs: number;
  /**
   * Whether this is the second heartbeat in a row that seems delayed. That has another explanation: the instance is
   * running, and its clock was set back. So this heartbeat stays fresh for at least half the timeout, long enough for a
   * running instance to send a third. See `#delayAfter`.
   */
  readonly isUnconfirmed: boolean;
}

const PUNCTUAL: Delay = { delayMs: 0, isUnconfirmed: false };

/** The latest heartbeat of an instance. */
export interface SeenHeartbeat extends Delay {
  readonly heartbeatUnixS: number;
  /** When the heartbeat was first seen, on the monotonic clock. */
  readonly at: number;
  /**
   * The difference between this timestamp and the previous one. Undefined if this is the first heartbeat that we have
   * seen.
   */
  readonly intervalMs: number | undefined;
  /**
   * The instance's heartbeat period: the last interval that occurred twice in a row. A pause, a partition or a restart
   * causes only a single unusual interval.
   */
  readonly periodMs: number | undefined;
}

/**
 * What this process has seen of each instance's heartbeats. Health checks, derived timeouts and auto-forget are all
 * based on this record.
 */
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

  /**
   * Records new heartbeats. `changed` has the entries that may have a new heartbeat, `all` has every entry of the ring,
   * and `timeoutMs` is the heartbeat timeout.
   */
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

  /**
   * The time since the instance's last heartbeat arrived. If that heartbeat was delayed beyond the tolerance, the time
   * counts from when it should have arrived.
   */
  ageMs(id: string): number {
    const last = this.#latest.get(id);
    return last === undefined ? 0 : this.#clock.now() - last.at + last.delayMs;
  }

  /**
   * Works out how long a heartbeat was delayed on its way. An old timestamp alone does not tell, because the instance's
   * clock may be behind. So the arrival is compared with the previous heartbeat's: if the timestamps are 2 s apart, the
   * heartbeats should arrive 2 s apart, and any excess is delay. Without this distinction, the end of a partition would
   * revive an instance that crashed during the partition. R-38
   */
  #delayAfter(last: SeenHeartbeat, heartbeatUnixS: number, at: number, timeoutMs: number): Delay {
    const expectedAt = last.at - last.delayMs + (heartbeatUnixS - last.heartbeatUnixS) * 1000;
    const delayMs = at - expectedAt > this.#toleranceMs ? at - expectedAt : 0;
    const gapMs = at - last.at;
    if (last.delayMs === 0 || gapMs < MIN_GAP_MS || gapMs > timeoutMs)
      return delayMs === 0 ? PUNCTUAL : { delayMs, isUnconfirmed: false };
    // A second delayed heartbeat in a row has two explanations: the instance is running and its clock was set back, or
    // old heartbeats were held up and arrive in two batches. To allow for both, it counts as at most half a timeout
    // late. If yet another seemingly delayed heartbeat follows, the instance is taken to be running, and that one
    // counts as punctual.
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
