import { MlError, type Runtime } from '@ml/runtime';
import type { InstanceDesc } from './model/instance.ts';
import type { Ring } from './ring.ts';

type Identity = Pick<InstanceDesc, 'id' | 'addr'>;

/** The names of the rings of Pyroscope, Mimir, Loki and Tempo: their keys without the prefix. R-53 */
const RING_NAMES: readonly string[] = [
  'alertmanager',
  'backend-worker',
  'compactor',
  'dataobj-consumer',
  'distributor',
  'index-gateway',
  'ingest-limits',
  'ingest-limits-frontend',
  'live-store',
  'metrics-generator',
  'overrides-exporter',
  'pattern-ring',
  'querier',
  'query-scheduler',
  'ring',
  'rulers',
  'scheduler',
  'segment-writer-ring',
  'store-gateway',
  'ui',
  'usage-tracker-instances',
];

/** Their keys by default and under the Helm charts. */
const FOREIGN_KEYS: ReadonlySet<string> = new Set([
  ...RING_NAMES.map((name) => `collectors/${name}`),
  'alertmanagers/alertmanager',
  'multi-zone/store-gateway',
  'rulers/ring',
  'rulers/rulers',
]);

/** The gRPC port of these systems: dskit's default, and that of Loki's sample files. */
const GRPC_PORT = /:909[56]$/;

/** Their host names, which are their instance ids. */
const HOST_NAME =
  /pyroscope|mimir|loki|\btempo\b|ingester|distributor|compactor|store-gateway|index-gateway|querier|\bruler\b|alertmanager|live-store|metrics-generator|backend-worker/;

/**
 * The instances of the ring belong to a Grafana system, and would send this program requests that it cannot answer.
 * Nothing was written. Give the ring another key, observe it, or ask to join all the same.
 */
export class ForeignRingError extends MlError<'ML_RING_FOREIGN'> {
  constructor(key: string, { id, addr }: InstanceDesc) {
    super(
      'ML_RING_FOREIGN',
      `the ring ${JSON.stringify(key)} belongs to a Grafana system, with its instance ${JSON.stringify(id)} at ${addr}: a member would get requests that it cannot answer. Use another key, or only observe the ring (-ring.mode=observer); to be a member all the same, set -ring.join-foreign, in a program joinForeign`,
    );
  }
}

/** Why this program must not be a member of the ring: it holds an instance of another system. */
export function foreignRing(ring: Ring, own: Identity): ForeignRingError | undefined {
  // Heartbeats do not count: those of Mimir may be minutes apart, far beyond our timeout.
  const other = ring.instances.find((one) => one.id !== own.id && isForeign(ring.key, one, own));
  return other && new ForeignRingError(ring.key, other);
}

/**
 * An entry does not name its program, and both prefix and key can be configured. So under an unusual key it takes two of
 * three signs: the ring's name, the port, the host name. A sign that our own instance shares does not count.
 */
function isForeign(key: string, { id, addr }: InstanceDesc, own: Identity): boolean {
  if (FOREIGN_KEYS.has(key)) return true;
  const signs = [
    RING_NAMES.includes(key.slice(key.lastIndexOf('/') + 1)),
    GRPC_PORT.test(addr) && !GRPC_PORT.test(own.addr),
    HOST_NAME.test(id) && !HOST_NAME.test(own.id),
  ];
  return signs.filter(Boolean).length >= 2;
}

/** Calls `leave` if the ring turns out to be another system's: a member that starts alone finds its instances later. */
export async function leaveIfForeign(
  ring: Ring,
  own: Identity,
  { log }: Runtime,
  leave: (refusal: ForeignRingError) => Promise<void>,
): Promise<void> {
  for await (const _ of ring.changes()) {
    const refusal = foreignRing(ring, own);
    if (refusal === undefined) continue;
    log.error({ ring: ring.name, err: refusal }, 'leaving the ring');
    await leave(refusal);
    return;
  }
}
