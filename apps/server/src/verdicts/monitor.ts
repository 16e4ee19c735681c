import type { Registerer } from '@ml/metrics';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { availabilityOf, fails, isBlind } from './availability.ts';
import { lossOf } from './conflicts.ts';
import { judgeSpare } from './judgement.ts';
import { holdsData } from './needs.ts';
import { servicePart } from './pods.ts';
import { productView } from './product-view.ts';
import { recordVerdicts } from './record-verdicts.ts';
import { causesIn } from './ring-words.ts';
import { assumptionsOf } from './settings-view.ts';
import { type ClusterSnapshot, isHealthy, isPunctual, membersAt, snapshotOf } from './snapshot.ts';
import { missingOf, restartingOf } from './unavailable.ts';

/** The product is judged after each event, and at least at every fifth poll. The main ring also at the others, unless it is calm. */
const PRODUCT_EVERY = 5;

/** One series is enough for an alert, and a zone can have hundreds of instances. */
const MAX_RESTARTING = 20;

/** A gauge with one series for each ring that it applies to. */
interface VerdictGauge {
  readonly name: string;
  readonly help: string;
  readonly of: (snapshot: ClusterSnapshot) => number | boolean | undefined;
}

const GAUGES: readonly VerdictGauge[] = [
  {
    name: 'ml_ring_failing_writes_ratio',
    help: 'Share of the writes to a ring that fail, from 0 to 1. Absent for a ring that takes none, and for writes to Kafka.',
    of: (snapshot) => availabilityOf(snapshot, snapshot.isDown).failingWrites,
  },
  {
    name: 'ml_ring_failing_queries',
    help: '1 if queries fail because too few instances of a ring can answer, else 0. Absent if no query depends on it.',
    of: (snapshot) => {
      const { queries } = availabilityOf(snapshot, snapshot.isDown);
      return queries && queries === 'fail';
    },
  },
  {
    name: 'ml_ring_outage',
    help: '1 if no instance of a ring can serve, or the main ring is empty, else 0. Assumed settings do not affect it.',
    of: (snapshot) => availabilityOf(snapshot, snapshot.isDown).outage,
  },
  {
    name: 'ml_ring_spare_instances',
    help: 'How many more instances of a ring can be lost, whichever they are, before writes or queries fail. Suspected and unconfirmed ones count as lost.',
    of: ({ judged, mayBeDown }) => judgeSpare(judged, mayBeDown),
  },
  {
    name: 'ml_ring_crashed_instances',
    help: 'Instances that a ring has dropped after a crash, and that have not returned, been replaced or been forgotten. Absent for a ring that holds no data.',
    of: (snapshot) =>
      holdsData(snapshot)
        ? missingOf(snapshot).filter(({ crashedUnixMs }) => crashedUnixMs !== undefined).length
        : undefined,
  },
  {
    name: 'ml_ring_settings_assumed',
    help: '1 if the verdicts on a ring rest on an assumed setting, else 0.',
    of: (snapshot) => assumptionsOf(snapshot).length > 0,
  },
];

/** Judges the rings as they are polled: records each change of a verdict, and exports the verdicts as gauges. */
export function monitorVerdicts(watch: ClusterWatch, metrics: Registerer): void {
  let polls = 0;
  let events = 0;
  /** The main ring when it was last judged. */
  let judged: ClusterSnapshot | undefined;
  /** One scrape collects several gauges. */
  let scraped: readonly ClusterSnapshot[] | undefined;
  watch.onPoll(() => {
    scraped = undefined;
    const isDue = polls++ % PRODUCT_EVERY === 0 || watch.events !== events;
    events = watch.events;
    const unixMs = watch.kv.runtime.clock.unixMs();
    if (!isDue && judged !== undefined && isCalmSince(judged, unixMs)) return;
    const rings = snapshotsOf(watch, isDue ? undefined : 1);
    [judged] = rings;
    for (const snapshot of rings) recordFailure(snapshot);
    if (isDue) recordVerdicts(watch, productView(watch, rings), unixMs);
  });
  const snapshots = (): readonly ClusterSnapshot[] => {
    if (scraped === undefined || scraped.some(predatesInstances)) scraped = snapshotsOf(watch);
    return scraped;
  };
  const register = (
    { of, ...spec }: VerdictGauge,
    isKnown: (snapshot: ClusterSnapshot) => boolean,
  ): void => {
    metrics.gauge({
      ...spec,
      labels: ['name'],
      collect: (gauge) => {
        gauge.reset();
        const names = new Set<string>();
        for (const snapshot of snapshots()) {
          const { key } = snapshot.ring;
          const name = watch.labelOf(snapshot.ring);
          const value = isKnown(snapshot) ? of(snapshot) : undefined;
          if (value !== undefined)
            gauge.labels({ name: names.has(name) ? key : name }).set(Number(value));
          names.add(name);
        }
      },
    });
  };
  for (const gauge of GAUGES) register(gauge, (snapshot) => !isBlind(snapshot));
  const main: VerdictGauge = {
    name: 'ml_ring_main',
    help: "1 for the main ring: that of this node, or the one that takes the product's data. An observer that has seen no other member exports this metric, but no verdict on its rings.",
    of: ({ ring }) => ring === watch.ring() || ring === watch.dataRing || undefined,
  };
  register(main, () => true);
  metrics.gauge({
    name: 'ml_ring_scaled_to_zero',
    help: '1 if the main ring is empty and -server.allow-empty-ring is set, else 0.',
    collect: (gauge) => gauge.set(Number(watch.isScaledToZero)),
  });
  exportProduct(watch, metrics, snapshots);
}

function exportProduct(
  watch: ClusterWatch,
  metrics: Registerer,
  snapshots: () => readonly ClusterSnapshot[],
): void {
  metrics.gauge({
    name: 'ml_product_failing_ratio',
    help: 'Share of the writes or queries (path) that fail because of a ring, component or Raft group (name), from 0 to 1. Absent where that is unknown.',
    labels: ['path', 'name'],
    collect: (gauge) => {
      gauge.reset();
      const product = productView(watch, snapshots());
      for (const path of ['writes', 'queries'] as const) {
        for (const { name, state, failing } of product[path].parts) {
          if (state !== 'unknown') gauge.labels({ path, name }).set(failing);
        }
      }
    },
  });
  metrics.gauge({
    name: 'ml_product_unreachable',
    help: '1 if this node observes a product, and no member of that product answers it, else 0. An answer to /ready counts as long as heartbeats still arrive. Answers of other observers do not count.',
    collect: (gauge) => gauge.set(Number(lossOf(snapshots()) !== undefined)),
  });
  metrics.gauge({
    name: 'ml_product_unchecked',
    help: '1 for a ring or component that makes the verdict on a product unknown, and for a component that does not gossip and cannot be probed, else 0.',
    labels: ['name'],
    collect: (gauge) => {
      gauge.reset();
      if (watch.knowledge.product === undefined) return;
      const { writes, queries } = productView(watch, snapshots());
      for (const { name } of [...writes.parts, ...queries.parts]) gauge.labels({ name }).set(0);
      const services = watch.services.map((service) => servicePart(service, 'service'));
      for (const { name, state } of [...causesIn(writes), ...causesIn(queries), ...services]) {
        if (state === 'unknown') gauge.labels({ name }).set(1);
      }
    },
  });
  metrics.gauge({
    name: 'ml_ring_instance_restarting',
    help: `1 for each instance of a ring that holds data, if it is missing from the ring or not ACTIVE. At most ${MAX_RESTARTING} for a ring.`,
    labels: ['name', 'id'],
    collect: (gauge) => {
      gauge.reset();
      for (const snapshot of snapshots().filter(holdsData)) {
        for (const id of restartingOf(snapshot).slice(0, MAX_RESTARTING)) {
          gauge.labels({ name: watch.labelOf(snapshot.ring), id }).set(1);
        }
      }
    },
  });
}

/** Whether requests worked at a snapshot, and only punctual heartbeats have come since. Then they still work, barring an event. */
function isCalmSince({ watch, ring, observed }: ClusterSnapshot, unixMs: number): boolean {
  const { inspection, version } = ring.now(unixMs);
  return (
    ring === watch.ring() &&
    ring.failure === 'none' &&
    // A change of a partition ring is no event.
    ring.rules.partitions === undefined &&
    version === observed.version &&
    inspection.instances.every(
      (instance, at) =>
        instance.state === 'ACTIVE' &&
        inspection.isFresh(at, unixMs) &&
        isPunctual(ring, instance, unixMs),
    )
  );
}

/** Whether an empty ring has been filled since. Its snapshot would count as a ring that has lost all its instances. */
function predatesInstances({ ring, observed }: ClusterSnapshot): boolean {
  return observed.inspection.instances.length === 0 && ring.stored.size > 0;
}

/** The first `count` rings now. Default: all. */
function snapshotsOf(watch: ClusterWatch, count?: number): readonly ClusterSnapshot[] {
  const unixMs = watch.kv.runtime.clock.unixMs();
  const everyone = membersAt(watch);
  return watch.rings
    .slice(0, count)
    .map((ring) => snapshotOf(watch, ring, ring.now(unixMs), everyone));
}

/** Requests fail from the crash on, so a failure begins with the suspicion that is later confirmed. */
function recordFailure(snapshot: ClusterSnapshot): void {
  const { ring, observed, mayBeDown } = snapshot;
  const { inspection, unixMs } = observed;
  if (!fails(availabilityOf(snapshot, mayBeDown))) {
    ring.failure = inspection.instances.length > 0 ? 'none' : undefined;
  } else if (ring.failure === 'none') {
    ring.failure = { sinceUnixMs: unixMs, sawStart: true };
  } else if (ring.failure === undefined) {
    // Each instance that is down now was down when its next heartbeat was due.
    const due = inspection.instances
      .filter(({ id }, at) => mayBeDown(id) || !isHealthy(snapshot, at))
      .map(({ heartbeatUnixS }) => heartbeatUnixS * 1000 + ring.rules.periodMs.value);
    const sinceUnixMs = due.length > 0 ? Math.min(unixMs, Math.max(...due)) : unixMs;
    ring.failure = { sinceUnixMs, sawStart: false };
  }
}
