import type { RingDesc } from '../model/desc.ts';
import type { InstanceDesc } from '../model/instance.ts';

/** A new heartbeat can look this old without any skew: stamps are whole seconds, and gossip takes time. */
const STAMP_DELAY_MS = 2000;

interface SeenHeartbeatsOptions {
  /** This instance, which is never overdue. */
  readonly instanceId: string;
  readonly heartbeatTimeoutMs: number;
  /** The silence after which an instance is overdue. */
  readonly overdueAfterMs: number;
}

/** The latest heartbeat of an instance. */
interface SeenHeartbeat {
  readonly heartbeatUnixS: number;
  /** When it was first seen, on the monotonic clock. */
  readonly atMs: number;
  /** How old it was then; `undefined` if we saw it replace an earlier one, so that it was new. */
  readonly ageMs: number | undefined;
  /** When the instance was first found overdue, on the monotonic clock. */
  overdueAtMs: number | undefined;
}

/**
 * How long each instance has been silent. This counts from when we first saw its latest heartbeat, on the
 * monotonic clock, so wrong clocks do not matter.
 *
 * If we have seen only one heartbeat of an instance, and no other for a whole timeout, the age of that heartbeat by its
 * timestamp is added. Otherwise processes that run only for a short time would never forget an instance.
 */
export class SeenHeartbeats {
  readonly #options: SeenHeartbeatsOptions;
  #seen: ReadonlyMap<string, SeenHeartbeat> = new Map();
  #nowMs = 0;
  #nowUnixMs = 0;

  constructor(options: SeenHeartbeatsOptions) {
    this.#options = options;
  }

  /** Whether our wall clock is more than a timeout ahead of those of all other instances that we have seen alive. */
  get isOwnClockAhead(): boolean {
    const { instanceId, heartbeatTimeoutMs } = this.#options;
    const leadsMs = [...this.#seen]
      .filter(([id, { ageMs }]) => id !== instanceId && ageMs === undefined)
      .map(([, seen]) => this.#nowUnixMs - (seen.heartbeatUnixS * 1000 + this.#nowMs - seen.atMs));
    return leadsMs.length > 0 && leadsMs.every((ms) => ms > heartbeatTimeoutMs + STAMP_DELAY_MS);
  }

  see(ring: RingDesc, { nowMs, nowUnixMs }: { nowMs: number; nowUnixMs: number }): void {
    this.#nowMs = nowMs;
    this.#nowUnixMs = nowUnixMs;
    this.#seen = new Map(
      ring.instances.map(({ id, heartbeatUnixS }) => {
        const known = this.#seen.get(id);
        if (known?.heartbeatUnixS === heartbeatUnixS) return [id, known];
        const ageMs =
          known === undefined ? Math.max(0, nowUnixMs - heartbeatUnixS * 1000) : undefined;
        return [id, { heartbeatUnixS, atMs: nowMs, ageMs, overdueAtMs: undefined }];
      }),
    );
    const { instanceId, overdueAfterMs } = this.#options;
    for (const [id, seen] of this.#seen) {
      if (id !== instanceId && this.silenceMs({ id }) > overdueAfterMs) seen.overdueAtMs ??= nowMs;
    }
  }

  /** How long an instance had been silent at the last {@link see}. */
  silenceMs({ id }: Pick<InstanceDesc, 'id'>): number {
    const { atMs = this.#nowMs, ageMs = 0 } = this.#seen.get(id) ?? {};
    const seenMs = this.#nowMs - atMs;
    return seenMs > this.#options.heartbeatTimeoutMs ? seenMs + ageMs : seenMs;
  }

  /** How long we have known an instance to be overdue; `undefined` if it is not. */
  overdueMs({ id }: InstanceDesc): number | undefined {
    const sinceMs = this.#seen.get(id)?.overdueAtMs;
    return sinceMs === undefined ? undefined : this.#nowMs - sinceMs;
  }
}
