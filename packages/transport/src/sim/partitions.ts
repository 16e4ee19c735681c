/** Whether nothing from one host reaches another. */
export type Cut = (from: string, to: string) => boolean;

/** Which hosts cannot reach which. */
export class Partitions {
  readonly #cuts = new Set<Cut>();

  /** Whether nothing from one host reaches the other. */
  blocks(from: string, to: string): boolean {
    for (const cut of this.#cuts) if (cut(from, to)) return true;
    return false;
  }

  /** Hosts of different groups cannot reach each other. Disposing ends it. */
  split(groups: readonly (readonly string[])[]): Disposable {
    const groupOf = new Map<string, number>();
    for (const [index, group] of groups.entries()) {
      for (const host of group) groupOf.set(host, index);
    }
    return this.add((from, to) => {
      const a = groupOf.get(from);
      const b = groupOf.get(to);
      return a !== undefined && b !== undefined && a !== b;
    });
  }

  /** Nothing from the hosts `from` reaches the hosts `to`. Disposing ends it. */
  block(from: readonly string[], to: readonly string[]): Disposable {
    const sources = new Set(from);
    const targets = new Set(to);
    return this.add((a, b) => sources.has(a) && targets.has(b));
  }

  /** Adds a partition. Disposing ends it. */
  add(cut: Cut): Disposable {
    // Wraps the function, so that adding the same `cut` twice gives two independent entries in the set.
    const own: Cut = (from, to) => cut(from, to);
    this.#cuts.add(own);
    return { [Symbol.dispose]: () => this.#cuts.delete(own) };
  }
}
