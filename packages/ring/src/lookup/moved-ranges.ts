import { TOKEN_SPACE } from '../model/tokens.ts';

/**
 * The owners of a ring by range. Range `i` holds the keys from `tokens[i - 1]` up to, but not including, `tokens[i]`.
 * Range 0 starts at key 0, and the last range holds the keys from the last token on.
 */
export interface RangeOwners {
  readonly tokens: Uint32Array;
  /** The id of the owner; `undefined` if the range has none. */
  idIn(range: number): string | undefined;
}

/** A range of ring positions whose owner has changed. `before` or `after` is `undefined` if the range had or has no owner. */
export interface MovedRange {
  readonly first: number;
  /** Inclusive. */
  readonly last: number;
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/**
 * The positions whose owners differ between two versions of a ring, ascending. Adjacent positions with the same old and
 * new owner form one range.
 */
export function* movedRanges(old: RangeOwners, next: RangeOwners): Generator<MovedRange> {
  let open: MovedRange | undefined;
  for (let i = 0, j = 0, first = 0; first < TOKEN_SPACE;) {
    const end = Math.min(old.tokens[i] ?? TOKEN_SPACE, next.tokens[j] ?? TOKEN_SPACE);
    // Skips an empty range: a token of 0 has no keys below it.
    if (end > first) {
      const before = old.idIn(i);
      const after = next.idIn(j);
      if (open !== undefined && (open.before !== before || open.after !== after)) {
        yield open;
        open = undefined;
      }
      if (before !== after) open = { first: open?.first ?? first, last: end - 1, before, after };
    }
    if (old.tokens[i] === end) i++;
    if (next.tokens[j] === end) j++;
    first = end;
  }
  if (open !== undefined) yield open;
}
