/** The accepted writes of one item by one process. */
interface Chain {
  readonly generation: number;
  /** The times of the states that these writes have replaced. */
  readonly replaced: Set<number>;
}

/** The time of the state that the first write of an item replaces. */
export const NO_ITEM = -1;
/** Number of replaced states to remember for an item. */
const MAX_REPLACED = 1000;

/**
 * Finds lost writes. Each accepted write of an item must replace a different state: of two that replace the same one,
 * one is lost.
 */
export class WriteChains {
  readonly #chains = new Map<string, Chain>();
  #lost = 0;

  /** Number of lost writes: two writes were accepted that had replaced the same state. */
  get lost(): number {
    return this.#lost;
  }

  /**
   * Counts an accepted write. `generation`: the number of the process that wrote it. `replaced`: the time of the state that
   * it replaced.
   */
  accepted(item: string, generation: number, replaced: number): void {
    const known = this.#chains.get(item);
    const chain =
      known?.generation === generation ? known : { generation, replaced: new Set<number>() };
    this.#chains.set(item, chain);
    if (chain.replaced.has(replaced)) this.#lost += 1;
    chain.replaced.add(replaced);
    const [oldest] = chain.replaced;
    if (chain.replaced.size > MAX_REPLACED && oldest !== undefined) chain.replaced.delete(oldest);
  }
}
