import { noMetrics, type Registerer } from '@ml/metrics';
import type { Clock } from '@ml/runtime';
import { sameBytes } from '@ml/wire/internal';
import { CLOCK_TOLERANCE_MS } from '../lookup/freshness.ts';
import { type KeyHealth, keyHealthOf, neededOf } from '../lookup/key-health.ts';
import { type KeyWalk, walkOf } from '../lookup/key-walk.ts';
import { replicasOf } from '../lookup/lookup.ts';
import { type MovedRange, movedRanges, type RangeOwners } from '../lookup/moved-ranges.ts';
import { type Operation, Write } from '../lookup/operation.ts';
import { USABLE } from '../lookup/operation-health.ts';
import { OwnerTable } from '../lookup/owner-table.ts';
import { type RestartSafety, restartSafetyOf } from '../lookup/restart.ts';
import { SeenHeartbeats } from '../lookup/seen-heartbeats.ts';
import { RingView, type ViewOptions } from '../lookup/view.ts';
import { registerRingMetrics } from '../metrics.ts';
import type { RingDesc } from '../model/desc.ts';
import type { InstanceDesc } from '../model/instance.ts';
import { pickShard } from '../shard/shuffle-shard.ts';

/**
 * A cached result of a computation over all keys, with the topology version and the health flags that it was computed
 * for.
 */
interface Answer<T> {
  readonly version: string;
  readonly flags: Uint8Array;
  readonly value: T;
}

/** The last two answers, newest first. A caller may alternate between two sets of instances that are down. */
type Recent<T> = readonly [Answer<T>, ...Answer<T>[]];

/** What all versions of a ring share. */
interface Shared {
  readonly operation: Operation;
  health?: Recent<KeyHealth>;
  safety?: Recent<RestartSafety>;
  shard?: {
    readonly of: string;
    readonly positions: readonly number[];
    inspection: RingInspection;
  };
}

/**
 * One version of a ring for operators: which keys can be written, who holds a key and why. Lookups for
 * requests are in `ReadRing`. A position is an index into {@link instances}.
 */
export class RingInspection {
  readonly #view: RingView;
  readonly #shared: Shared;

  private constructor(view: RingView, shared: Shared) {
    this.#view = view;
    this.#shared = shared;
  }

  /**
   * @param options.arrivalClock if given, later versions of the ring tolerate wrong clocks as `joinRing()` does by
   * default.
   * @param nowUnixMs when the heartbeats were seen.
   * @param operation how keys are written. Default: `Write`.
   */
  static of(
    desc: RingDesc,
    options: ViewOptions & { readonly arrivalClock?: Clock | undefined },
    nowUnixMs: number,
    operation: Operation = Write,
  ): RingInspection {
    const tolerance = options.arrivalClock && {
      maxHeartbeatAheadMs: CLOCK_TOLERANCE_MS,
      maxHeartbeatBehindMs: CLOCK_TOLERANCE_MS,
      arrivals: new SeenHeartbeats(options.arrivalClock, CLOCK_TOLERANCE_MS),
    };
    const view = RingView.of(desc, { ...tolerance, ...options }, nowUnixMs);
    return new RingInspection(view, { operation });
  }

  /** Registers the gauges that a joined ring has, for the inspection that `current` returns at each scrape. */
  static measure(
    current: () => RingInspection,
    options: {
      readonly name: string;
      readonly metrics: Registerer;
      readonly nowUnixMs: () => number;
      readonly signal: AbortSignal;
    },
  ): void {
    const { metrics: inner, signal } = options;
    const metrics: Registerer = {
      ...noMetrics,
      gauge: (spec) => {
        const gauge = inner.gauge(spec);
        // Clears the gauge when this ring is gone, or its series would be exported forever. That also clears the series
        // of other rings that share the gauge, which is harmless: they set theirs again at each scrape.
        signal.addEventListener('abort', () => gauge.reset(), { once: true });
        return gauge;
      },
    };
    registerRingMetrics({ ...options, metrics, view: () => current().#view });
  }

  /** The inspection of a later version of the same ring. It reuses what did not change. */
  after(desc: RingDesc, nowUnixMs: number): RingInspection {
    return new RingInspection(this.#view.update(desc, nowUnixMs).view, this.#shared);
  }

  /**
   * The shuffle shard of a tenant, as an inspection of its own: its positions are indexes into the shard's instances.
   * With size 0, the shard has all instances that are not read-only.
   */
  shard(tenant: string, size: number): RingInspection {
    const { operation, shard: last } = this.#shared;
    const of = `${this.topologyVersion} ${size} ${size > 0 ? tenant : ''}`;
    if (last?.of === of) {
      const view = this.#view.subset(last.positions, last.inspection.#view);
      last.inspection = new RingInspection(view, last.inspection.#shared);
      return last.inspection;
    }
    const { positions } = pickShard(this.#view, {
      identifier: tenant,
      size,
      sinceUnixS: undefined,
    });
    if (positions.length === this.instances.length) return this;
    const inspection = new RingInspection(this.#view.subset(positions), { operation });
    this.#shared.shard = { of, positions, inspection };
    return inspection;
  }

  /** The owners of all keys, as a member of the ring computes them. */
  owners(nowUnixMs: number): OwnerTable {
    return new OwnerTable(this.#view, this.#view.healthFor(Write, nowUnixMs).flags);
  }

  /** The ring without the instances of excluded zones. */
  get desc(): RingDesc {
    return this.#view.desc;
  }

  /** In ascending order of their ids. */
  get instances(): readonly InstanceDesc[] {
    return this.#view.instances;
  }

  /** In byte order; '' stands for instances without a zone. */
  get zones(): readonly string[] {
    return this.#view.topology.zones;
  }

  /** Increases with each change other than a state or a heartbeat. */
  get topologyVersion(): number {
    return this.#view.topologyVersion;
  }

  /** Every token once, ascending, and the position of its owner. */
  get tokenOwners(): { readonly tokens: Uint32Array; readonly owners: Uint32Array } {
    return this.#view.topology;
  }

  /** How many replicas of a key a write needs. */
  get needed(): number {
    return this.#view.requiredReplicas;
  }

  /** Whether the instance at `position` has a heartbeat that is recent enough. */
  isFresh(position: number, nowUnixMs: number): boolean {
    return this.#view.isFresh(position, nowUnixMs);
  }

  /** Whether the instance at `position` takes writes. */
  isWritable(position: number, nowUnixMs: number): boolean {
    return ((this.#flags(nowUnixMs)[position] ?? 0) & USABLE) !== 0;
  }

  /**
   * Which keys can be written. Recomputed only when the tokens or the health of an instance have changed.
   * @param isDown names instances that are down although their heartbeats are still recent enough.
   */
  keyHealth(nowUnixMs: number, isDown: (id: string) => boolean = () => false): KeyHealth {
    const flags = this.#flagsWithout(nowUnixMs, isDown);
    this.#shared.health = recall(this.#shared.health, `${this.topologyVersion}`, flags, () =>
      keyHealthOf(this.#view, flags),
    );
    return this.#shared.health[0].value;
  }

  /**
   * For each instance (by position) and each of the {@link zones}: 1 if all its keys can still be written while it
   * restarts, else 0.
   * @param isDown as in {@link keyHealth}.
   * @param drains whether a restarting instance stays in the ring as LEAVING for a while.
   */
  restartSafety(
    nowUnixMs: number,
    isDown: (id: string) => boolean,
    drains: boolean,
  ): { readonly instances: Uint8Array; readonly zones: Uint8Array } {
    const flags = this.#flagsWithout(nowUnixMs, isDown);
    const raisesQuorum =
      drains && this.#shared.operation.extendsOn.includes('LEAVING') && this.needed > 1;
    const version = `${this.topologyVersion} ${raisesQuorum}`;
    this.#shared.safety = recall(this.#shared.safety, version, flags, () =>
      restartSafetyOf(this.#view, flags, raisesQuorum),
    );
    return this.#shared.safety[0].value;
  }

  /** The walk along the ring that finds a key's replicas for a write. */
  walk(key: number, nowUnixMs: number): KeyWalk {
    return walkOf(this.#view, this.#flags(nowUnixMs), key);
  }

  /**
   * The positions in {@link instances} of a key's healthy replicas, in the order of the ring, and how many a write
   * needs.
   */
  writersOf(
    key: number,
    nowUnixMs: number,
  ): { readonly needed: number; readonly positions: readonly number[] } {
    const flags = this.#flags(nowUnixMs);
    const replicas = replicasOf(this.#view, flags, key);
    const positions: number[] = [];
    for (let i = 0; i < replicas.length; i++) {
      const position = replicas[i] ?? 0;
      if (((flags[position] ?? 0) & USABLE) !== 0) positions.push(position);
    }
    return { needed: neededOf(this.#view, replicas.length), positions };
  }

  /** The ranges of the key space whose first healthy replica has changed since an earlier inspection, in ascending order. */
  movesSince(earlier: RingInspection, thenUnixMs: number, nowUnixMs: number): Iterable<MovedRange> {
    const [before, after] = [earlier.#flags(thenUnixMs), this.#flags(nowUnixMs)];
    if (earlier.#view.topology === this.#view.topology && sameBytes(before, after)) return [];
    return movedRanges(firstWritersOf(earlier.#view, before), firstWritersOf(this.#view, after));
  }

  #flags(nowUnixMs: number): Uint8Array {
    return this.#view.healthFor(this.#shared.operation, nowUnixMs).flags;
  }

  #flagsWithout(nowUnixMs: number, isDown: (id: string) => boolean): Uint8Array {
    return this.#flags(nowUnixMs).map((flag, position) =>
      isDown(this.instances[position]?.id ?? '') ? flag & ~USABLE : flag,
    );
  }
}

function firstWritersOf(view: RingView, flags: Uint8Array): RangeOwners {
  const { tokens, owners } = view.topology;
  const isUsable = (position: number): boolean => ((flags[position] ?? 0) & USABLE) !== 0;
  const idIn = (range: number): string | undefined => {
    const next = owners[range % owners.length];
    if (next === undefined) return undefined;
    const first = isUsable(next)
      ? next
      : Array.from(replicasOf(view, flags, tokens[range - 1] ?? 0)).find(isUsable);
    return first === undefined ? undefined : view.instances[first]?.id;
  };
  return { tokens, idIn };
}

function recall<T>(
  recent: Recent<T> | undefined,
  version: string,
  flags: Uint8Array,
  compute: () => T,
): Recent<T> {
  const valid = recent?.filter((one) => one.version === version) ?? [];
  const known = valid.find((one) => sameBytes(one.flags, flags));
  const other = valid.filter((one) => one !== known).slice(0, 1);
  return [known ?? { version, flags, value: compute() }, ...other];
}
