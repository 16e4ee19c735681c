import { checkOptions } from '@ml/runtime/internal';
import { RingDesc } from '../model/desc.ts';
import { hasSameContent, type InstanceDesc, isHeartbeatFresh } from '../model/instance.ts';

/** An instance as it was until a point in time. */
interface Former {
  readonly unixMs: number;
  readonly id: string;
  /** The instance's entry before the change. Undefined if the ring did not contain the instance. */
  readonly before: InstanceDesc | undefined;
  readonly versionBefore: number;
}

/** A past version of a ring. */
export interface FormerRing {
  readonly desc: RingDesc;
  /** The ring's version number at that time: the `versionBefore` that was passed to `add()` with the next change. */
  readonly version: number;
}

export interface RingHistoryOptions {
  /** When the history begins. */
  readonly startUnixMs: number;
  readonly heartbeatTimeoutMs: number;
  /** How many changes of instances are kept. Default 5000: with 128 tokens each, at most 5 MB. */
  readonly maxChanges?: number;
}

/**
 * The history of a ring, as an undo log of changed instances. Heartbeats are not recorded: an instance whose heartbeats
 * were on time is shown with a heartbeat at the queried time.
 */
export class RingHistory {
  readonly #options: Required<RingHistoryOptions>;
  readonly #changes: Former[] = [];
  #sinceUnixMs: number;

  constructor(options: RingHistoryOptions) {
    checkOptions('RingHistory', options, {
      startUnixMs: true,
      heartbeatTimeoutMs: true,
      maxChanges: true,
    });
    this.#options = { maxChanges: 5000, ...options };
    this.#sinceUnixMs = options.startUnixMs;
  }

  /** The earliest time that {@link at} can answer for. It advances as old changes are evicted. */
  get sinceUnixMs(): number {
    return this.#sinceUnixMs;
  }

  /**
   * Records the differences between two versions. `versionBefore` is the number of the earlier version, which
   * {@link at} returns. `heartbeatTimeoutMs` replaces that of the options, for a ring whose timeout is learnt later.
   */
  add(
    before: RingDesc,
    after: RingDesc,
    unixMs: number,
    versionBefore: number,
    heartbeatTimeoutMs: number = this.#options.heartbeatTimeoutMs,
  ): void {
    for (const [position, instance] of after.instances.entries()) {
      if (before.instances[position] === instance) continue;
      const { id } = instance;
      const old = before.get(id);
      if (old === instance) continue;
      // A heartbeat that came in time is not recorded as a change. The first heartbeat after a timeout is recorded.
      const isInTime = old !== undefined && isHeartbeatFresh(old, unixMs, heartbeatTimeoutMs);
      if (isInTime && hasSameContent(old, instance)) continue;
      this.#push({ unixMs, id, before: old, versionBefore });
    }
    if (before.layout === after.layout) return;
    for (const old of before.instances) {
      if (!after.has(old.id)) this.#push({ unixMs, id: old.id, before: old, versionBefore });
    }
  }

  /**
   * The ring at a past time, reconstructed from the current one. Undefined if the history does not reach back that far.
   */
  at(unixMs: number, now: FormerRing): FormerRing | undefined {
    if (unixMs < this.#sinceUnixMs) return undefined;
    const former = new Map<string, InstanceDesc | undefined>();
    let { version } = now;
    for (let i = this.#changes.length - 1; i >= 0; i--) {
      const change = this.#changes[i];
      if (change === undefined || change.unixMs <= unixMs) break;
      former.set(change.id, change.before);
      version = change.versionBefore;
    }
    const unchanged = now.desc.instances.filter(({ id }) => !former.has(id));
    const instances = [...unchanged, ...former.values()].flatMap((instance) =>
      instance === undefined ? [] : [notLaterThan(instance, Math.floor(unixMs / 1000))],
    );
    return { desc: RingDesc.of(instances), version };
  }

  #push(change: Former): void {
    this.#changes.push(change);
    if (this.#changes.length <= this.#options.maxChanges) return;
    const dropped = this.#changes.shift();
    this.#sinceUnixMs = dropped?.unixMs ?? this.#sinceUnixMs;
  }
}

function notLaterThan(instance: InstanceDesc, unixS: number): InstanceDesc {
  return instance.heartbeatUnixS <= unixS ? instance : instance.with({ heartbeatUnixS: unixS });
}
