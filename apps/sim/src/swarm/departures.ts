import type { Faults } from '../faults/faults.ts';
import type { SimCluster } from '../world/servers/cluster.ts';
import type { SimEvent } from '../world/servers/events.ts';

/** A cluster of fewer other nodes may have nobody left to tell. */
const MIN_OTHERS = 3;

/** Follows which nodes leave for good. */
export class Departures {
  /**
   * Nodes that left while nothing was wrong, and were not started since. A node that leaves during a fault may reach
   * nobody, and then stays in the ring until it is back: it does not count.
   */
  readonly gone: Set<string> = new Set<string>();
  readonly #cluster: SimCluster;
  readonly #faults: Faults;
  /** Nodes that are leaving, and began to while nothing was wrong. */
  readonly #leaving = new Set<string>();

  constructor(cluster: SimCluster, faults: Faults) {
    this.#cluster = cluster;
    this.#faults = faults;
    cluster.observe((event) => this.#onEvent(event));
  }

  #onEvent(event: SimEvent): void {
    if (event.type !== 'node') return;
    const { node, what } = event;
    if (what === 'starting') this.gone.delete(node);
    if (what === 'leaving' && this.#faults.inForce === 0 && this.#others(node) >= MIN_OTHERS) {
      this.#leaving.add(node);
    }
    // By now, its own leaving is the one thing that continues.
    if (what === 'stopped' && this.#leaving.delete(node) && this.#faults.inForce === 1) {
      this.gone.add(node);
    }
  }

  #others(name: string): number {
    const { cluster } = this.#cluster.node(name).spec;
    return this.#cluster.live.filter((node) => node.spec.cluster === cluster).length;
  }
}
