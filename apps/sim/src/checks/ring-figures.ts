import { quorumStrategy, type Ring, Write } from '@ml/ring';
import { MlError } from '@ml/runtime';
import type { SimNode } from '../world/servers/member.ts';
import type { Sample } from './findings.ts';

/** Pyroscope's criterion for healthy gossip: the oldest heartbeat stays below one period plus this. */
export const PROPAGATION_MS = 15_000;

/** The age of the oldest heartbeat of a live node, and the sizes of the rings. */
export function ringFigures(
  live: readonly SimNode[],
  nowUnixMs: number,
): Pick<Sample, 'rings' | 'oldestHeartbeatMs' | 'hasHeartbeat' | 'instancesMin' | 'instancesMax'> {
  const running = new Map(live.map((node) => [`${node.spec.cluster} ${node.name}`, node]));
  const sizes: number[] = [];
  let oldestUnixS = Number.POSITIVE_INFINITY;
  for (const { ring, spec } of live) {
    if (ring === undefined) continue;
    let size = 0;
    for (const instance of ring.instances) {
      if (instance.state === 'LEFT') continue;
      size += 1;
      if (instance.heartbeatUnixS >= oldestUnixS) continue;
      if (!running.has(`${spec.cluster} ${instance.id}`)) continue;
      oldestUnixS = instance.heartbeatUnixS;
    }
    sizes.push(size);
  }
  return {
    rings: sizes.length,
    oldestHeartbeatMs: Math.max(0, nowUnixMs - oldestUnixS * 1000),
    hasHeartbeat: Number.isFinite(oldestUnixS),
    instancesMin: least(sizes),
    instancesMax: most(sizes),
  };
}

/** Looks up keys in the rings of all live nodes, and compares the answers. */
export function lookUp(
  { live, nodes }: { readonly live: readonly SimNode[]; readonly nodes: readonly SimNode[] },
  keys: readonly number[],
): Pick<Sample, 'lookupsAgree' | 'lookupsSucceed'> {
  const answers = new Map<string, string>();
  const hasProduct = live.some(({ spec }) => spec.product !== undefined);
  let lookupsAgree = true;
  let lookupsSucceed = true;
  for (const node of live) {
    if (node.ring === undefined) continue;
    const quorum = quorumOf(node, nodes);
    for (const key of keys) {
      // An ml-server beside a product has a ring of its own.
      const at = `${node.spec.cluster} ${hasProduct ? node.ring.key : ''} ${key}`;
      const { healthy, owners } = ownersOf(node.ring, key);
      const known = answers.get(at);
      if (known === undefined) answers.set(at, owners);
      else if (known !== owners) lookupsAgree = false;
      if (healthy < quorum) lookupsSucceed = false;
    }
  }
  return { lookupsAgree, lookupsSucceed };
}

/**
 * How many replicas of a key must be healthy. A product's ring checks that itself. The ring of ml-server finds an owner
 * while one replica is healthy, but a request needs a majority.
 */
function quorumOf({ spec }: SimNode, nodes: readonly SimNode[]): number {
  if (spec.product !== undefined) return 1;
  const servers = nodes.filter((one) => one.spec.cluster === spec.cluster).length;
  return quorumStrategy.required(Math.min(spec.config.ring.replicationFactor, servers));
}

/** The healthy owners of a key, or the error code when the ring finds none. */
function ownersOf(ring: Ring, key: number): { readonly healthy: number; readonly owners: string } {
  // Every ring is empty during a cold start, and an error with its stack trace costs more than a lookup.
  if (ring.instances.length === 0) return { healthy: 0, owners: 'none' };
  try {
    const { instances } = ring.get(key, Write);
    return { healthy: instances.length, owners: instances.map(({ id }) => id).join(' ') };
  } catch (error) {
    if (error instanceof MlError) return { healthy: 0, owners: error.code };
    throw error;
  }
}

/** The smallest value; 0 when there is none. */
export function least(values: readonly number[]): number {
  return values.reduce((a, b) => Math.min(a, b), values[0] ?? 0);
}

/** The largest value; 0 when there is none. */
export function most(values: readonly number[]): number {
  return values.reduce((a, b) => Math.max(a, b), 0);
}
