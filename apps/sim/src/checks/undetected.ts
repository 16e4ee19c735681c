import type { SimNode } from '../world/servers/member.ts';
import { Histogram } from './histogram.ts';

interface Crash {
  readonly member: string;
  readonly atMs: number;
  /** The nodes that still count it as a member. */
  readonly unaware: Set<SimNode>;
}

/** Follows which nodes have not detected a crash, and for how long. */
export class UndetectedCrashes {
  readonly #crashes = new Map<SimNode, Crash>();
  readonly #over = new Histogram();

  crashed(node: SimNode, nodes: readonly SimNode[], atMs: number): void {
    const member = node.memberName;
    const unaware = nodes.filter(({ memberlist }) => {
      const state = memberlist?.member(member)?.state;
      return state === 'alive' || state === 'suspect';
    });
    this.#crashes.set(node, { member, atMs, unaware: new Set(unaware) });
  }

  /** The node no longer counts the member. */
  detected(node: SimNode, member: string): void {
    for (const [victim, crash] of this.#crashes) {
      if (crash.member === member) crash.unaware.delete(node);
      if (crash.unaware.size === 0) this.#crashes.delete(victim);
    }
  }

  /** The process of the node has ended, and will detect nothing more. */
  ended(node: SimNode, nowMs: number): void {
    for (const { unaware, atMs } of this.#crashes.values()) {
      if (unaware.delete(node)) this.#over.add(nowMs - atMs, 1, nowMs);
    }
  }

  /** The node runs again, so its crash is no longer there to be detected. */
  restarted(node: SimNode, nowMs: number): void {
    const crash = this.#crashes.get(node);
    this.#crashes.delete(node);
    if (crash !== undefined) this.#over.add(nowMs - crash.atMs, crash.unaware.size, nowMs);
  }

  /** How long crashes went undetected, in milliseconds: one value for each crash and node. */
  durations(nowMs: number): Histogram {
    const all = Histogram.of(this.#over);
    for (const { unaware, atMs } of this.#crashes.values())
      all.add(nowMs - atMs, unaware.size, nowMs);
    return all;
  }
}
