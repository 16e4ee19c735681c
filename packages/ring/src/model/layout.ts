import type { InstanceDesc } from './instance.ts';
import { buildTokenIndex, type TokenIndex } from './token-index.ts';

/**
 * What the versions of a ring share until an instance joins, leaves or changes its tokens. Most versions only bring
 * heartbeats, so this is computed lazily and shared among them.
 */
export class Layout {
  readonly #instances: readonly InstanceDesc[];
  #positions: ReadonlyMap<string, number> | undefined;
  #tokenIndex: TokenIndex | undefined;
  #live: Layout | undefined;

  /** @param instances of the first version with this layout, ascending by id */
  constructor(instances: readonly InstanceDesc[], tokenIndex?: TokenIndex) {
    this.#instances = instances;
    this.#tokenIndex = tokenIndex;
  }

  get size(): number {
    return this.#instances.length;
  }

  /** The position of an instance, or -1. */
  positionOf(id: string): number {
    this.#positions ??= new Map(this.#instances.map((instance, at) => [instance.id, at]));
    return this.#positions.get(id) ?? -1;
  }

  get tokenIndex(): TokenIndex {
    this.#tokenIndex ??= buildTokenIndex(this.#instances.map(({ tokens }) => tokens));
    return this.#tokenIndex;
  }

  /** The layout without tombstones, which is this one when there are none. Readers see each version without them. */
  withoutTombstones(): Layout {
    if (this.#live === undefined) {
      const live = this.#instances.filter(({ isLeft }) => !isLeft);
      this.#live = live.length === this.size ? this : new Layout(live);
    }
    return this.#live;
  }
}
