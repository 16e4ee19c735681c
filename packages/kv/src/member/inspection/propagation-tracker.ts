import type { Counter, Histogram, Registerer } from '@ml/metrics';
import type { Random, Runtime } from '@ml/runtime';
import { everyFromRandomStart, LimitedLog } from '@ml/runtime/internal';
import type { KvClient } from '../../client/client.ts';
import { type Beacon, Beacons } from '../../codecs/beacons.ts';
import type { AnyMergeable } from '../../codecs/mergeable.ts';

const KEY = 'memberlist-propagation-delay-tracker';
/** The default buckets of Prometheus' Go client, which dskit uses. */
const BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
const LOG_INTERVAL_MS = 1000;
/** dskit's default lifetime of a beacon. */
const ABANDONED_AFTER_MS = 600_000;

/** Settings of the propagation delay tracker, in milliseconds. As -memberlist.propagation-delay-tracker.* in dskit. */
export interface PropagationTrackerSettings {
  /** The cluster as a whole publishes about one beacon per interval. dskit's default is 1 minute. */
  readonly beaconIntervalMs: number;
  /** Older beacons are deleted. dskit's default is 10 minutes. */
  readonly beaconLifetimeMs: number;
  /** A beacon that takes this long is logged as a warning. Default 0: no warnings. */
  readonly logDelayMs?: number;
}

export interface PropagationTrackerOptions extends PropagationTrackerSettings {
  /** Name of this member. */
  readonly name: string;
  readonly client: KvClient<Beacons>;
  readonly runtime: Runtime;
  readonly metrics: Registerer;
}

/**
 * Whether the value holds only old beacons. After the tracker is switched off, nobody deletes them, and a dskit member
 * would log an error for each full state that still has them. K-61
 */
export function areAbandoned(value: AnyMergeable, nowUnixMs: number): boolean {
  if (!(value instanceof Beacons)) return false;
  return [...value.byId.values()].every(
    ({ publishedUnixMs }) => Math.abs(nowUnixMs - publishedUnixMs) > ABANDONED_AFTER_MS,
  );
}

/** Measures how long gossip takes: members take turns to publish a timestamp, and all others time its arrival. K-61 */
export class PropagationTracker {
  readonly #options: PropagationTrackerOptions;
  readonly #random: Random;
  readonly #log: LimitedLog;
  readonly #published: Counter;
  readonly #received: Counter;
  readonly #delay: Histogram;
  /** Live beacons that were measured or published here. */
  #seen = new Set<bigint>();

  constructor(options: PropagationTrackerOptions) {
    const { metrics, runtime } = options;
    this.#options = options;
    this.#random = runtime.random.fork('beacons');
    this.#log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
    this.#published = metrics.counter({
      name: 'memberlist_propagation_tracker_beacons_published_total',
      help: 'Beacons that this member published. Only with the propagation delay tracker.',
    });
    this.#received = metrics.counter({
      name: 'memberlist_propagation_tracker_beacons_received_total',
      help: 'Beacons of other members that were published since this one joined.',
    });
    this.#delay = metrics.histogram({
      name: 'memberlist_propagation_tracker_delay_seconds',
      help: 'Time from the publication of a beacon to its arrival here. Includes clock skew.',
      buckets: BUCKETS,
    });
  }

  /** Publishes and measures until the signal aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { client, runtime, beaconIntervalMs } = this.#options;
    if (signal.aborted) return;
    const startUnixMs = runtime.clock.unixMs();
    const { timers } = runtime;
    using _ticks = everyFromRandomStart({ timers, random: this.#random }, beaconIntervalMs, () => {
      void this.#tick();
    });
    try {
      for await (const beacons of client.watchKey(KEY, { signal })) {
        if (beacons !== undefined) this.#measure(beacons, startUnixMs);
      }
    } catch (err) {
      if (!signal.aborted) runtime.log.warn({ err }, 'the propagation delay tracker has stopped');
    }
  }

  /** Deletes old beacons, and publishes one unless another member just did. Never rejects. */
  async #tick(): Promise<void> {
    const { client, runtime, name, beaconIntervalMs, beaconLifetimeMs } = this.#options;
    const now = runtime.clock.unixMs();
    const id = new DataView(this.#random.bytes(8).buffer).getBigUint64(0);
    // No beacon is published while a recent one exists. A beacon from a clock that is far ahead has a negative age.
    // Without `Math.abs` it would count as recent, and stop all publishing until our clock had caught up with it.
    const isRecent = ({ publishedUnixMs }: Beacon): boolean =>
      Math.abs(now - publishedUnixMs) < beaconIntervalMs;
    try {
      await client.cas(KEY, (current = new Beacons()) => {
        const kept = [...current.byId].filter(
          ([, one]) => now - one.publishedUnixMs < beaconLifetimeMs,
        );
        if (kept.some(([, one]) => isRecent(one))) {
          return kept.length === current.byId.size ? undefined : new Beacons(kept);
        }
        this.#seen.add(id);
        return new Beacons([
          ...kept,
          [id, { publishedUnixMs: now, deletedUnixMs: 0, publishedBy: name }],
        ]);
      });
      if (this.#seen.has(id)) this.#published.inc();
    } catch (err) {
      this.#log.warn({ err }, 'a beacon could not be published');
    }
  }

  #measure({ byId }: Beacons, startUnixMs: number): void {
    const { runtime, logDelayMs = 0 } = this.#options;
    const now = runtime.clock.unixMs();
    for (const [id, { publishedUnixMs, publishedBy }] of byId) {
      if (this.#seen.has(id) || publishedUnixMs < startUnixMs) continue;
      this.#received.inc();
      const delayMs = now - publishedUnixMs;
      if (delayMs >= 0) this.#delay.observe(delayMs / 1000);
      if (logDelayMs === 0 || delayMs < logDelayMs) continue;
      this.#log.warn(
        {
          beacon_id: String(id),
          published_by: publishedBy,
          published_at: new Date(publishedUnixMs).toISOString(),
          received_at: new Date(now).toISOString(),
          delay_ms: delayMs,
        },
        'a beacon took long to arrive',
      );
    }
    this.#seen = new Set(byId.keys());
  }
}
