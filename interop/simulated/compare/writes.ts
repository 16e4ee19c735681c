/** The values that a situation has written, and which of them newcomers lack. */
import type { SupervisedReplica } from '../../../apps/sim/src/world/program/replica.ts';
import type { Simulation } from '../../../apps/sim/src/world/program/simulation.ts';

/** Gossip promises a write to connected members within this time. */
const SPREAD_MS = 5000;

export class Writes {
  readonly #sim: Simulation;
  /** When each key was written. */
  readonly #writtenAt = new Map<string, number>();
  #count = 0;

  constructor(sim: Simulation) {
    this.#sim = sim;
  }

  /** Writes new values of 1 kB each. */
  async add(replica: SupervisedReplica, count: number): Promise<void> {
    const keys = Array.from({ length: count }, () => `value/${this.#count++}`);
    await replica.call('write', keys);
    for (const key of keys) this.#writtenAt.set(key, this.#sim.now);
  }

  get count(): number {
    return this.#count;
  }

  /** How many values a read lacks, of those that had time to spread before its process started. */
  lackedBy(read: readonly string[], startMs: number): number {
    const present = new Set(read);
    return [...this.#writtenAt].filter(
      ([key, atMs]) => atMs <= startMs - SPREAD_MS && !present.has(key),
    ).length;
  }
}
