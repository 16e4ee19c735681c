import { MlError, type Runtime } from '@ml/runtime';
import { Reporting } from './lookup/operation.ts';
import type { InstanceDesc } from './model/instance.ts';
import type { Ring } from './ring.ts';

/**
 * The keys of the rings of Pyroscope, Mimir, Loki and Tempo. Each instance in one of these rings gets requests of that
 * system. R-53
 */
const FOREIGN_KEYS: ReadonlySet<string> = new Set([
  ...[
    'compactor',
    'dataobj-consumer',
    'distributor',
    'index-gateway',
    'overrides-exporter',
    'pattern-ring',
    'query-scheduler',
    'ring',
    'scheduler',
    'segment-writer-ring',
    'store-gateway',
  ].map((name) => `collectors/${name}`),
  'alertmanagers/alertmanager',
  'rulers/ring',
]);

/**
 * The instances of the ring belong to a Grafana system, and would send this program requests that it cannot answer.
 * Nothing was written. Give the ring another key, observe it, or ask to join all the same.
 */
export class ForeignRingError extends MlError<'ML_RING_FOREIGN'> {
  constructor(key: string, { id, addr }: InstanceDesc) {
    super(
      'ML_RING_FOREIGN',
      `the ring ${JSON.stringify(key)} belongs to a Grafana system, and its instance ${JSON.stringify(id)} at ${addr} is alive: a member would get requests that it cannot answer. Use another key, or only observe the ring (-ring.mode=observer); to be a member all the same, set -ring.join-foreign, in a program joinForeign`,
    );
  }
}

/** Why this program must not be a member of the ring: it belongs to another system, and one of its instances is alive. */
export function foreignRing(ring: Ring, ownId: string): ForeignRingError | undefined {
  if (!FOREIGN_KEYS.has(ring.key) || ring.instances.length === 0) return undefined;
  const other = ring.getAllHealthy(Reporting).instances.find(({ id }) => id !== ownId);
  return other && new ForeignRingError(ring.key, other);
}

/** Calls `leave` if the ring turns out to be another system's: a member that starts alone finds its instances later. */
export async function leaveIfForeign(
  ring: Ring,
  ownId: string,
  { log }: Runtime,
  leave: (refusal: ForeignRingError) => Promise<void>,
): Promise<void> {
  for await (const _ of ring.changes()) {
    const refusal = foreignRing(ring, ownId);
    if (refusal === undefined) continue;
    log.error({ ring: ring.name, err: refusal }, 'leaving the ring');
    await leave(refusal);
    return;
  }
}
