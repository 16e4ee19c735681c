import { byName, type ItemTrie } from '../codecs/item-trie.ts';
import { partitionPoint } from '../codecs/ranges.ts';
import type { Steps } from '../store/turns.ts';

/** Up to this many changed names are moved one by one. For more, one pass over all names is faster. */
const MAX_SPLICES = 200;
/** The first sort handles this many names between two yields. */
const NAMES_PER_STEP = 4096;

/** The sorted names of a trie. They are sorted at the first use, and each later use applies the changes since the last. */
export class SortedNames {
  #names: string[] | undefined;
  readonly #changed = new Set<string>();

  /** Whether the names have been sorted, and so need to be told of changes. */
  get isSorted(): boolean {
    return this.#names !== undefined;
  }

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
    const runs: string[][] = [];
    for (let left = trie.size; left > 0; left -= NAMES_PER_STEP) {
      const length = Math.min(NAMES_PER_STEP, left);
      runs.push(Array.from({ length }, (): string => unsorted.next().value).sort(byName));
      if (left > length) yield;
    }
    while (runs.length > 1) runs.push(yield* merged(runs.shift() ?? [], runs.shift() ?? []));
    const [names = []] = runs;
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
    const count = partitionPoint(
      names.length - from,
      (at) => !!names[from + at]?.startsWith(prefix),
    );
    return names.slice(from, from + count);
  }

  #updated(trie: ItemTrie<unknown>): string[] {
    const [names, changed] = [this.#names, this.#changed];
    if (names === undefined)
      return trie
        .cells()
        .map(({ name }) => name)
        .sort(byName);
    if (changed.size > MAX_SPLICES) {
      const added = [...changed].filter((name) => trie.get(name) !== undefined);
      return names
        .filter((name) => !changed.has(name))
        .concat(added)
        .sort(byName);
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

/** Merges two sorted arrays. */
function* merged(one: readonly string[], other: readonly string[]): Steps<string[]> {
  const names: string[] = [];
  let [inOne, inOther] = [0, 0];
  while (inOne < one.length && inOther < other.length) {
    const [a, b] = [one[inOne] ?? '', other[inOther] ?? ''];
    const isFirst = a < b;
    if (isFirst) inOne += 1;
    else inOther += 1;
    if (names.push(isFirst ? a : b) % NAMES_PER_STEP === 0) yield;
  }
  return names.concat(one.slice(inOne), other.slice(inOther));
}

/** The first position whose name is not before `name`. */
function positionOf(names: readonly string[], name: string): number {
  return partitionPoint(names.length, (at) => (names[at] ?? '') < name);
}
