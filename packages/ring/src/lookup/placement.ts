import type { RingDesc } from '../model/desc.ts';
import { type Operation, Write } from './operation.ts';
import { EXTENDS } from './operation-health.ts';
import { RingView } from './view.ts';
import { walkRing } from './walk.ts';

/**
 * Which instances hold which keys. The tokens divide the key space into ranges: range 0 holds the keys below the first
 * token, range i those from token i - 1 to just below token i, and the last range those from the last token on.
 */
export interface Placement {
  /** Ascending, each once. */
  readonly tokens: Uint32Array;
  /**
   * For each range, the index in {@link replicas} at which its replicas begin. One further element gives the end of the
   * last range's replicas.
   */
  readonly starts: Uint32Array;
  /** Positions in `instances` of the ring, healthy or not, in the order in which their tokens follow the range. */
  readonly replicas: Uint32Array;
}

/**
 * The instances that writes of each key go to, computed for the whole ring at once, for pages and plans. Lookups of
 * single keys give the same result. It does not matter whether heartbeats are fresh. R-32
 */
export function placementOf(
  desc: RingDesc,
  options: { readonly replicationFactor: number; readonly zoneAwarenessEnabled: boolean },
  operation: Operation = Write,
): Placement {
  const view = RingView.of(desc, { ...options, excludedZones: [], heartbeatTimeoutMs: 0 });
  const { tokens } = view.topology;
  const { replicas: usual, width } = view.replicaIndex;
  const { flags } = view.healthFor(operation, 0);
  const starts = new Uint32Array(tokens.length + 2);
  if (!flags.some((flag) => (flag & EXTENDS) !== 0)) {
    const replicas = Uint32Array.from(usual);
    return { tokens, starts: starts.map((_, range) => range * width), replicas };
  }
  const replicas: number[] = [];
  for (let range = 0; range <= tokens.length; range++) {
    const first = usual.subarray(range * width, (range + 1) * width);
    const isUsual = first.every((position) => ((flags[position] ?? 0) & EXTENDS) === 0);
    const key = tokens[range - 1] ?? 0;
    const found = isUsual ? first : walkRing(view, flags, key, options.replicationFactor);
    for (const position of found) replicas.push(position);
    starts[range + 1] = replicas.length;
  }
  return { tokens, starts, replicas: Uint32Array.from(replicas) };
}
