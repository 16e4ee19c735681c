import type { ItemTrie } from '../codecs/item-trie.ts';
import { partitionPoint } from '../codecs/ranges.ts';
import type { Steps } from '../store/turns.ts';

/** Up to this many changed names are moved one by one. For more, one pass over all names is faster. */
const MAX_SPLICES = 200;
const NAMES_PER_STEP = 10_000;

/** The sorted names of a trie. They are sorted at the first use, and each later use applies the changes since the last. */
export class SortedNames {
  #names: string[] | undefined;
  readonly #changed = new Set<string>();

  /** Call it when a name has been added to the trie, or removed. */
  changed(name: string): void {
    if (this.#names === undefined) return;
    this.#changed.add(name);
    if (this.#changed.size <= this.#names.length + MAX_SPLICES) return;
    // Nobody has listed the names for long, and the changes would pile up.
    this.#names = undefined;
    this.#changed.clear();
  }

  /** Does the first sort, which takes long for many names. @param current returns the trie as it is now */
  *sort(current: () => ItemTrie<unknown>): Steps<void> {
    if (this.#names !== undefined) return;
    const trie = current();
    const unsorted = trie.names();
    const names: string[] = [];
    while (names.length < trie.size) {
      if (names.length > 0) yield;
      const count = Math.min(NAMES_PER_STEP, trie.size - names.length);
      for (let left = count; left > 0; left--) names.push(unsorted.next().value);
      // The sort finds the names of the earlier steps in order, and only merges the new ones in.
      sorted(names);
    }
    const now = current();
    if (this.#names !== undefined) return;
    this.#names = names;
    for (const { name } of now.cellsNotIn(trie, trie.cellsNotIn(now))) this.changed(name);
  }

  /** The names that start with `prefix`. */
  of(trie: ItemTrie<unknown>, prefix: string): readonly string[] {
    const names = this.#updated(trie);
    this.#names = names;
    this.#changed.clear();
    const from = positionOf(names, prefix);
    let to = from;
    while (names[to]?.startsWith(prefix)) to++;
    return names.slice(from, to);
  }

  #updated(trie: ItemTrie<unknown>): string[] {
    const [names, changed] = [this.#names, this.#changed];
    if (names === undefined) return sorted(trie.cells().map(({ name }) => name));
    if (changed.size > MAX_SPLICES) {
      const added = [...changed].filter((name) => trie.get(name) !== undefined);
      return sorted(names.filter((name) => !changed.has(name)).concat(added));
    }
    for (const name of changed) {
      const at = positionOf(names, name);
      const isHeld = trie.get(name) !== undefined;
      if (isHeld && names[at] !== name) names.splice(at, 0, name);
      else if (!isHeld && names[at] === name) names.splice(at, 1);
    }
    return names;
  }
}

function sorted(names: string[]): string[] {
  return names.sort((a, b) => (a < b ? -1 : 1));
}

/** The first position whose name is not before `name`. */
function positionOf(names: readonly string[], name: string): number {
  return partitionPoint(names.length, (at) => (names[at] ?? '') < name);
}
