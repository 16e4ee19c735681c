import type { Random } from '@ml/runtime';

/** Draws one latency in milliseconds. */
export type LatencySampler = (random: Random) => number;

/** Faults of a link in one direction. A fault that is omitted does not occur. */
export interface LinkFaults {
  /** One-way latency in milliseconds: fixed, uniform in [min, max], or drawn by a function. Default 0. */
  readonly latencyMs?: number | readonly [min: number, max: number] | LatencySampler;
  /**
   * Fraction of packets that are lost, 0 to 1. For streams, and packets in mode `tcp`, the fraction that is retransmitted.
   */
  readonly loss?: number;
  /** Fraction of packets that are duplicated. Datagrams only. */
  readonly duplicate?: number;
  /** Fraction of packets that are delayed by {@link reorderMs}, so that later ones arrive first. Datagrams only. */
  readonly reorder?: number;
  /** The delay of a reordered packet, in milliseconds. Default 20. */
  readonly reorderMs?: number;
  /** Fraction of packets with one flipped bit. Datagrams only, since TCP detects it. */
  readonly corrupt?: number;
  /** Bandwidth. Bytes queue behind earlier ones. Datagrams that would queue for more than a second are dropped. */
  readonly bytesPerSecond?: number;
}

/** Default of {@link LinkFaults.reorderMs}. */
export const DEFAULT_REORDER_MS = 20;

/** Draws one latency of a link. */
export function drawLatencyMs(faults: LinkFaults, random: Random): number {
  const { latencyMs = 0 } = faults;
  if (typeof latencyMs === 'number') return latencyMs;
  if (typeof latencyMs === 'function') return Math.max(0, latencyMs(random));
  const [min, max] = latencyMs;
  return min + (max - min) * random.float();
}

/** Whether something with this probability happens. Draws no random number if the probability is 0 or undefined. */
export function happens(probability: number | undefined, random: Random): boolean {
  return probability !== undefined && probability > 0 && random.float() < probability;
}

/** A copy with one flipped bit. */
export function flipBit(bytes: Uint8Array, random: Random): Uint8Array {
  const copy = Uint8Array.from(bytes);
  if (copy.length === 0) return copy;
  const at = random.int(copy.length);
  copy[at] = (copy[at] ?? 0) ^ (1 << random.int(8));
  return copy;
}
