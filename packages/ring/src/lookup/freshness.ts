import { RingDesc } from '../model/desc.ts';
import type { InstanceDesc } from '../model/instance.ts';
import type { HeartbeatPace } from './heartbeat-pace.ts';
import type { SeenHeartbeats } from './seen-heartbeats.ts';

/** Default of {@link FreshnessOptions.maxHeartbeatAheadMs}. */
export const MAX_HEARTBEAT_AHEAD_MS = 3_600_000;

/** How far from its own clock `joinRing()` trusts a heartbeat's timestamp. R-38 */
export const CLOCK_TOLERANCE_MS = 3000;

/** How long heartbeats count. */
export interface FreshnessOptions {
  /** An instance whose last heartbeat is older is unhealthy. In milliseconds; 0: no heartbeat is too old. */
  readonly heartbeatTimeoutMs: number;
  /**
   * If a heartbeat's timestamp is more than this ahead of our clock, its age counts from when it was first seen.
   * Otherwise an instance whose clock is ahead would stay healthy long after a crash. In milliseconds; default 1 hour.
   */
  readonly maxHeartbeatAheadMs?: number;
  /**
   * If a known instance sends a new heartbeat whose timestamp is more than this behind our clock, its age counts from
   * when it was first seen. So an instance whose clock is behind can be healthy. In milliseconds. Default: no limit, so
   * an old timestamp is always taken at face value, as in dskit.
   */
  readonly maxHeartbeatBehindMs?: number;
}

/** Options for a ring that watches its key. Only such a ring knows when heartbeats arrive. */
interface WithArrivals {
  readonly arrivals?: SeenHeartbeats | undefined;
  /** Replaces the configured timeout. */
  readonly pace?: HeartbeatPace | undefined;
  /**
   * The size of a recent forward step of our wall clock that is still being ignored, or 0. See
   * `HeartbeatClock.ignoredStepMs`.
   */
  readonly ignoredStepMs?: () => number;
}

/** A heartbeat whose timestamp was too far from our clock to be trusted. Its age counts from `firstSeenUnixMs` instead. */
interface SkewedHeartbeat {
  readonly heartbeatUnixS: number;
  readonly firstSeenUnixMs: number;
}

/** Until when the heartbeats of a ring's instances are fresh. Immutable. */
export class Freshness {
  readonly #options: FreshnessOptions & WithArrivals;
  /** By id of the instance. Nearly always empty. */
  readonly #skewed: ReadonlyMap<string, SkewedHeartbeat>;

  constructor(
    options: FreshnessOptions & WithArrivals,
    skewed: ReadonlyMap<string, SkewedHeartbeat> = new Map(),
  ) {
    this.#options = options;
    this.#skewed = skewed;
  }

  /**
   * Takes note of heartbeats that are too far from our clock now.
   * @param before the last version of the ring. Default: this is the first.
   * @param changed those of the instances that have other heartbeats than before. Default: all.
   */
  after(
    instances: readonly InstanceDesc[],
    nowUnixMs: number,
    before: RingDesc = RingDesc.empty,
    changed: readonly InstanceDesc[] = instances,
  ): Freshness {
    const { arrivals, pace } = this.#options;
    arrivals?.note(changed, instances, this.timeoutMs);
    const heartbeatTimeoutMs = (arrivals && pace?.timeoutMs(arrivals, instances)) ?? this.timeoutMs;
    const hasSameTimeout = pace === undefined || heartbeatTimeoutMs === this.timeoutMs;
    const options = hasSameTimeout ? this.#options : { ...this.#options, heartbeatTimeoutMs };
    const isSkewed = (instance: InstanceDesc): boolean =>
      this.isAhead(instance, nowUnixMs) || this.#isBehind(instance, nowUnixMs, before);
    if (hasSameTimeout && this.#skewed.size === 0 && !changed.some(isSkewed)) return this;
    // The age of a heartbeat whose timestamp we do not trust, counted from its arrival. The first heartbeat that we see
    // of an instance may have been in the ring for any time, so it is assumed to be half a timeout old. Taking it as
    // new would let a process that has just started keep a crashed instance healthy for up to twice as long as its
    // peers do. The remaining half is enough for a running instance to send its next heartbeat.
    const ageMs = (id: string): number =>
      arrivals && before.get(id) === undefined
        ? heartbeatTimeoutMs / 2
        : (arrivals?.ageMs(id) ?? 0);
    const skewed = new Map<string, SkewedHeartbeat>();
    for (const instance of instances) {
      const { id, heartbeatUnixS } = instance;
      const known = this.#skewed.get(id);
      // Discards a first-seen time that lies in the future, because our clock was stepped back since. Otherwise a
      // crashed instance would stay healthy for the length of the step.
      const kept = known !== undefined && known.firstSeenUnixMs <= nowUnixMs ? known : undefined;
      if (kept?.heartbeatUnixS === heartbeatUnixS) {
        skewed.set(id, kept);
      } else if (known?.heartbeatUnixS === heartbeatUnixS || isSkewed(instance)) {
        // A new heartbeat never expires before the previous one, however late it seems.
        const firstSeenUnixMs = Math.max(nowUnixMs - ageMs(id), kept?.firstSeenUnixMs ?? 0);
        skewed.set(id, { heartbeatUnixS, firstSeenUnixMs });
      }
    }
    return new Freshness(options, skewed);
  }

  /**
   * Whether the heartbeat of every instance outside `changed` expires at the same time as it did in `before`. That is
   * not so if the timeout has changed, or if a step of our clock has reset when a heartbeat was first seen.
   */
  keeps(before: Freshness, changed: readonly InstanceDesc[]): boolean {
    if (!Object.is(this.timeoutMs, before.timeoutMs)) return false;
    for (const [id, skewed] of this.#skewed)
      if (skewed !== before.#skewed.get(id) && !changed.some((one) => one.id === id)) return false;
    return true;
  }

  /** The heartbeat timeout that applies. */
  get timeoutMs(): number {
    return this.#options.heartbeatTimeoutMs;
  }

  /** For an error message: says how many of the instances have timed out. `undefined` if none has. */
  timeoutOf(instances: readonly InstanceDesc[], nowUnixMs: number): string | undefined {
    const { length } = instances.filter((one) => this.untilUnixMs(one) < nowUnixMs);
    if (length === 0) return undefined;
    return `${length} sent no heartbeat within the heartbeat timeout of ${this.timeoutMs / 1000} s`;
  }

  /** Whether any heartbeat was too far from our clock when it was first seen. */
  get hasOdd(): boolean {
    return this.#skewed.size > 0;
  }

  /** Whether the heartbeat of the instance is further ahead than it may be. */
  isAhead({ heartbeatUnixS }: InstanceDesc, nowUnixMs: number): boolean {
    const { maxHeartbeatAheadMs = MAX_HEARTBEAT_AHEAD_MS } = this.#options;
    return heartbeatUnixS * 1000 > nowUnixMs + maxHeartbeatAheadMs;
  }

  /** The last millisecond at which the heartbeat of the instance is fresh. */
  untilUnixMs({ id, heartbeatUnixS }: InstanceDesc): number {
    const { heartbeatTimeoutMs } = this.#options;
    if (heartbeatTimeoutMs === 0) return Number.POSITIVE_INFINITY;
    const skewed = this.#skewed.size === 0 ? undefined : this.#skewed.get(id);
    return (skewed?.firstSeenUnixMs ?? heartbeatUnixS * 1000) + heartbeatTimeoutMs;
  }

  /** Whether the instance has a new heartbeat that is further behind than it may be. */
  #isBehind({ id, heartbeatUnixS }: InstanceDesc, nowUnixMs: number, before: RingDesc): boolean {
    const { maxHeartbeatBehindMs = Number.POSITIVE_INFINITY } = this.#options;
    if (heartbeatUnixS * 1000 >= nowUnixMs - maxHeartbeatBehindMs) return false;
    const last = before.get(id);
    if (last !== undefined) return heartbeatUnixS > last.heartbeatUnixS;
    // This is the first heartbeat that we see of the instance, and it is old. Usually that means that the instance has
    // crashed, so the timestamp is trusted. But if our wall clock has just stepped forward, a running instance looks
    // old by that step too. If the step explains the age, the heartbeat counts from its arrival instead, which keeps
    // the instance healthy until its next one.
    const stepMs = this.#options.ignoredStepMs?.() ?? 0;
    return heartbeatUnixS * 1000 >= nowUnixMs - stepMs - maxHeartbeatBehindMs;
  }
}
