import type { SimNode } from '../world/member.ts';

/** A number that faults set on nodes, and that is otherwise 0. Where faults overlap, the last one wins. */
export class NodeSetting {
  readonly #apply: (node: SimNode, value: number) => void;
  readonly #faults = new Map<SimNode, Set<{ readonly value: number }>>();

  constructor(apply: (node: SimNode, value: number) => void) {
    this.#apply = apply;
  }

  /** Sets the number until the result is called. */
  change(node: SimNode, value: number): () => void {
    const faults = this.#faults.get(node) ?? new Set();
    this.#faults.set(node, faults);
    const own = { value };
    faults.add(own);
    this.#apply(node, value);
    return () => {
      faults.delete(own);
      this.#apply(node, [...faults].at(-1)?.value ?? 0);
    };
  }
}
