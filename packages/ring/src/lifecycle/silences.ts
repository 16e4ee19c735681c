import type { Clock } from '@ml/runtime';
import { type SeenHeartbeat, SeenHeartbeats } from '../lookup/seen-heartbeats.ts';
import type { RingDesc } from '../model/desc.ts';
import type { InstanceDesc } from '../model/instance.ts';

/** A new heartbeat can look this old without any clock skew: timestamps are whole seconds, and gossip takes time. */
const STAMP_DELAY_MS = 2000;

interface SilencesOptions {
  readonly clock: Clock;
  /** This instance, which is never overdue. */
  readonly instanceId: string;
  readonly heartbeatTimeoutMs: number;
  /** The silence after which an instance is overdue. */
  readonly overdueAfterMs: number;
}

/**
 * How long each instance has been silent. This counts from when we first saw its latest heartbeat, on the monotonic
 * clock, so wrong clocks do not matter.
 *
 * There is one exception. If an instance has sent nothing for a whole timeout after the first heartbeat that we saw,
 * that heartbeat's age at the time is added to the silence. Without this, every restart would reset the count, and
 * processes that run only briefly would never forget a dead instance.
 */
export class Silences {
  readonly #options: SilencesOptions;
  readonly #seen: SeenHeartbeats;
  /** How old the first heartbeat of an instance was when we saw it. */
  readonly #firstAgesMs = new WeakMap<SeenHeartbeat, number>();
  /** For each last heartbeat, when its instance was first found overdue, on the monotonic clock. */
  readonly #overdueAt = new WeakMap<SeenHeartbeat, number>();
  #isOwnClockAhead: boolean = false;

  constructor(options: SilencesOptions) {
    this.#options = options;
    this.#seen = new SeenHeartbeats(options.clock);
  }

  /** Whether our wall clock is more than a timeout ahead of those of all other instances that we have seen alive. */
  get isOwnClockAhead(): boolean {
    return this.#isOwnClockAhead;
  }

  see({ instances }: RingDesc, nowUnixMs: number): void {
    const { clock, instanceId, heartbeatTimeoutMs, overdueAfterMs } = this.#options;
    this.#seen.retain(instances);
    this.#seen.note(instances, instances, heartbeatTimeoutMs);
    const now = clock.now();
    const leadsMs: number[] = [];
    for (const instance of instances) {
      const seen = this.#seen.get(instance.id);
      if (seen === undefined || instance.id === instanceId) continue;
      const leadMs = nowUnixMs - (seen.heartbeatUnixS * 1000 + now - seen.at);
      if (seen.intervalMs !== undefined) leadsMs.push(leadMs);
      else if (!this.#firstAgesMs.has(seen)) this.#firstAgesMs.set(seen, Math.max(0, leadMs));
      if (this.silenceMs(instance) > overdueAfterMs && !this.#overdueAt.has(seen))
        this.#overdueAt.set(seen, now);
    }
    this.#isOwnClockAhead =
      leadsMs.length > 0 && leadsMs.every((ms) => ms > heartbeatTimeoutMs + STAMP_DELAY_MS);
  }

  silenceMs({ id }: InstanceDesc): number {
    const seen = this.#seen.get(id);
    if (seen === undefined) return 0;
    const seenMs = this.#options.clock.now() - seen.at;
    return seenMs > this.#options.heartbeatTimeoutMs
      ? seenMs + (this.#firstAgesMs.get(seen) ?? 0)
      : seenMs;
  }

  /** How long we have known an instance to be overdue; `undefined` if it is not. */
  overdueMs({ id }: InstanceDesc): number | undefined {
    const seen = this.#seen.get(id);
    const since = seen && this.#overdueAt.get(seen);
    return since === undefined ? undefined : this.#options.clock.now() - since;
  }
}
