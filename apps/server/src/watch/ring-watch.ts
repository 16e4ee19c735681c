import { RingHistory, RingInspection } from '@ml/ring/internal/page';
import { type InstanceDesc, RingDesc } from '@ml/ring/model';
import type { Clock } from '@ml/runtime';
import { OPERATIONS, STRATEGIES } from '../contract/operations.ts';
import { Departures } from './departures.ts';
import { Heartbeats } from './heartbeats.ts';
import type { RingRules } from './ring-rules.ts';
import { Series } from './series.ts';

/** A snapshot of a ring, current or past. */
export interface RingSnapshot {
  readonly unixMs: number;
  readonly isNow: boolean;
  readonly inspection: RingInspection;
  /** Differs whenever the tokens, their owners or the list of instances do. */
  readonly version: string;
}

/** A period in which requests fail. */
export interface Failure {
  readonly sinceUnixMs: number;
  /** False: they already failed when this node first saw the ring. */
  readonly sawStart: boolean;
}

export interface RingWatchOptions {
  readonly name: string;
  readonly key: string;
  readonly rules: RingRules;
  /** Whether this program has joined the ring, or is configured to observe it. */
  readonly isJoined: boolean;
  /** The instance of this node, if it has one. */
  readonly ownId: () => string | undefined;
  readonly startUnixMs: number;
  /** Times the arrival of heartbeats. Default: only their timestamps count. */
  readonly clock?: Clock;
}

/** What this node has seen of one ring. */
export class RingWatch {
  name: string;
  readonly key: string;
  isJoined: boolean;
  readonly heartbeats: Heartbeats = new Heartbeats();
  readonly departures: Departures = new Departures();
  readonly series: Series = new Series();
  /** Set by the verdict monitor. `none`: requests work. Undefined: not judged yet. */
  failure: Failure | 'none' | undefined;
  readonly #options: RingWatchOptions;
  /** When this node first saw each instance, by id. */
  readonly #firstSeen = new Map<string, number>();
  readonly #history: RingHistory;
  /** Distinguishes versions of this process from those of an earlier one. */
  readonly #epoch: string;
  #rules: RingRules;
  /** Keeps versions growing when new rules start a new inspection. */
  #versionBase: number = 0;
  #seen: RingDesc = RingDesc.empty;
  #now: RingInspection;
  #hasStarted: boolean = false;
  /** The last past snapshot requested: a page makes several requests for it. */
  #earlier: RingSnapshot | undefined;

  constructor(options: RingWatchOptions) {
    const { rules, isJoined, startUnixMs } = options;
    this.#options = options;
    this.#epoch = startUnixMs.toString(36);
    this.name = options.name;
    this.key = options.key;
    this.isJoined = isJoined;
    this.#rules = rules;
    this.#history = new RingHistory({ startUnixMs, heartbeatTimeoutMs: rules.timeoutMs.value });
    this.#now = this.#inspect(RingDesc.empty, startUnixMs);
  }

  /** From when on {@link at} knows how the ring was. */
  get sinceUnixMs(): number {
    return this.#history.sinceUnixMs;
  }

  get rules(): RingRules {
    return this.#rules;
  }

  get hasHadInstances(): boolean {
    return this.#hasStarted;
  }

  /**
   * For how long this node has watched an instance without a new heartbeat, and whether it has seen one that was sent
   * meanwhile. A first newer heartbeat can be an old one that the seed had missed.
   */
  silenceOf(
    { id, heartbeatUnixS }: InstanceDesc,
    unixMs: number,
  ): { readonly ms: number; readonly sawHeartbeat: boolean } {
    const firstSeen = this.#firstSeen.get(id) ?? unixMs;
    const arrivals = this.heartbeats.arrivalsOf(id);
    const isNew = arrivals.length > 1 || (heartbeatUnixS + 1) * 1000 > firstSeen;
    return {
      ms: unixMs - (arrivals.at(-1) ?? firstSeen),
      sawHeartbeat: arrivals.length > 0 && isNew,
    };
  }

  /** The ring as the store has it, with the instances of excluded zones. */
  get stored(): RingDesc {
    return this.#seen;
  }

  /** Judges the ring by other rules from now on, past snapshots too. */
  setRules(rules: RingRules, unixMs: number): void {
    const isSame = fingerprintOf(rules) === fingerprintOf(this.#rules);
    this.#rules = rules;
    if (isSame) return;
    this.#versionBase += this.#now.topologyVersion + 1;
    this.#now = this.#inspect(this.#seen, unixMs);
    this.#earlier = undefined;
  }

  /** Records the value of the ring in the store, which has tombstones. */
  see(value: RingDesc, unixMs: number): void {
    this.departures.see(value, unixMs, (id) => {
      const position = this.#now.desc.positionOf(id);
      return position >= 0 && !this.#now.isFresh(position, unixMs);
    });
    const desc = value.removeTombstones(undefined).value;
    if (desc === this.#seen) return;
    this.#seen = desc;
    const before = this.#now;
    this.#now = before.after(desc, unixMs);
    const after = this.#now.desc;
    if (this.#hasStarted) {
      const version = this.#versionBase + before.topologyVersion;
      this.#history.add(before.desc, after, unixMs, version, this.#rules.timeoutMs.value);
    }
    this.#hasStarted ||= after.size > 0;
    const ownId = this.#options.ownId();
    for (const [position, instance] of after.instances.entries()) {
      if (before.instances[position] === instance) continue;
      const old = before.desc.get(instance.id);
      if (old === undefined) this.#firstSeen.set(instance.id, unixMs);
      if (old === undefined || old.heartbeatUnixS >= instance.heartbeatUnixS) continue;
      this.heartbeats.add(old, instance, unixMs, instance.id === ownId);
    }
    if (before.topologyVersion === this.#now.topologyVersion) return;
    for (const { id } of before.instances) if (!after.has(id)) this.#depart(id);
  }

  #depart(id: string): void {
    this.heartbeats.delete(id);
    this.#firstSeen.delete(id);
  }

  now(unixMs: number): RingSnapshot {
    const { topologyVersion } = this.#now;
    return {
      unixMs,
      isNow: true,
      inspection: this.#now,
      version: this.#version(this.#versionBase + topologyVersion),
    };
  }

  /** The ring as it was. Undefined if this node does not know any more. */
  at(unixMs: number): RingSnapshot | undefined {
    if (this.#earlier?.unixMs === unixMs) return this.#earlier;
    const { desc, topologyVersion } = this.#now;
    const former = this.#history.at(unixMs, { desc, version: this.#versionBase + topologyVersion });
    if (former === undefined) return undefined;
    const inspection = inspect(former.desc, this.#rules, unixMs);
    const version = this.#version(former.version);
    this.#earlier = { unixMs, isNow: false, inspection, version };
    return this.#earlier;
  }

  #version(number: number): string {
    return `${this.#epoch}-${number}`;
  }

  #inspect(desc: RingDesc, unixMs: number): RingInspection {
    const clock = this.#rules.toleratesClocks === true ? this.#options.clock : undefined;
    return inspect(desc, this.#rules, unixMs, clock);
  }
}

/** A ring as its rules see it. */
export function inspect(
  desc: RingDesc,
  rules: RingRules,
  unixMs: number,
  arrivalClock?: Clock,
): RingInspection {
  const options = {
    arrivalClock,
    replicationFactor: rules.factor.value,
    zoneAwarenessEnabled: rules.zones.value,
    excludedZones: rules.excludedZones.value,
    heartbeatTimeoutMs: rules.timeoutMs.value,
    strategy: STRATEGIES[rules.strategy.value],
  };
  return RingInspection.of(desc, options, unixMs, OPERATIONS[rules.operation.value]);
}

/** What {@link inspect} depends on. */
function fingerprintOf({
  factor,
  zones,
  excludedZones,
  timeoutMs,
  strategy,
  operation,
  toleratesClocks,
}: RingRules): string {
  const settings = [factor, zones, excludedZones, timeoutMs, strategy, operation];
  return [...settings.map(({ value }) => value), toleratesClocks === true].join(' ');
}
