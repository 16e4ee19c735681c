import type { Tokens } from './tokens.ts';

/** All tokens of a ring in ascending order, with their owners. */
export interface TokenIndex {
  readonly tokens: Uint32Array;
  /** The owner of each token, as its position among the ring's instances. */
  readonly owners: Uint32Array;
  /**
   * How many entries of `tokens` repeat the one before them, because several instances hold that token. Each holder has
   * an entry, in the order of the instances.
   */
  readonly duplicates: number;
}

/** Tokens are sorted by 11 bits at a time, lowest first: three passes over all tokens. */
const DIGIT_BITS = 11;
const DIGITS = 1 << DIGIT_BITS;
const digitCounts = new Uint32Array(DIGITS + 1);

/** Builds the index of a ring from the tokens of each instance. */
export function buildTokenIndex(tokensOf: readonly Tokens[]): TokenIndex {
  const total = tokensOf.reduce((sum, { size }) => sum + size, 0);
  let from = { tokens: new Uint32Array(total), owners: new Uint32Array(total) };
  let to = { tokens: new Uint32Array(total), owners: new Uint32Array(total) };
  let at = 0;
  for (const [owner, { values }] of tokensOf.entries()) {
    if (values.length === 0) continue;
    from.tokens.set(values, at);
    from.owners.fill(owner, at, at + values.length);
    at += values.length;
  }
  for (let shift = 0; shift < 32; shift += DIGIT_BITS) {
    sortByDigit(from, to, shift);
    [from, to] = [to, from];
  }
  return indexOf(from.tokens, from.owners);
}

/**
 * Updates the token index after a few instances have changed, in one pass over the old index. That takes a tenth of the
 * time of sorting all tokens again, which matters in a large cluster whose instances join one after the other.
 * @param positions the new position of each owner, or -1 when its old tokens are gone
 * @param added the tokens of instances that are new or have changed
 */
export function changeTokenIndex(
  old: TokenIndex,
  positions: Int32Array,
  added: TokenIndex,
): TokenIndex {
  if (old.tokens.length === 0) return added;
  const tokens = new Uint32Array(old.tokens.length + added.tokens.length);
  const owners = new Uint32Array(tokens.length);
  let length = 0;
  let next = 0;
  const { tokens: oldTokens, owners: oldOwners } = old;
  const { tokens: addedTokens, owners: addedOwners } = added;
  const addedCount = addedTokens.length;
  for (let i = 0, count = oldTokens.length; i < count; i++) {
    const owner = positions[oldOwners[i] as number] as number;
    if (owner < 0) continue;
    const token = oldTokens[i] as number;
    for (; next < addedCount; next++) {
      const other = addedTokens[next] as number;
      if (other > token || (other === token && (addedOwners[next] as number) > owner)) break;
      tokens[length] = other;
      owners[length++] = addedOwners[next] as number;
    }
    tokens[length] = token;
    owners[length++] = owner;
  }
  tokens.set(added.tokens.subarray(next), length);
  owners.set(added.owners.subarray(next), length);
  length += added.tokens.length - next;
  return indexOf(tokens.subarray(0, length), owners.subarray(0, length));
}

/**
 * The index with one owner for each token: the first instance that is not leaving, or the first one if all are leaving.
 * As dskit resolves conflicts. R-12
 */
export function withoutDuplicates(
  index: TokenIndex,
  isLeaving: (owner: number) => boolean,
): TokenIndex {
  if (index.duplicates === 0) return index;
  const tokens = new Uint32Array(index.tokens.length - index.duplicates);
  const owners = new Uint32Array(tokens.length);
  let last = -1;
  for (let i = 0; i < index.tokens.length; i++) {
    const token = index.tokens[i] ?? 0;
    const owner = index.owners[i] ?? 0;
    if (last >= 0 && tokens[last] === token) {
      if (isLeaving(owners[last] ?? 0) && !isLeaving(owner)) owners[last] = owner;
    } else {
      last++;
      tokens[last] = token;
      owners[last] = owner;
    }
  }
  return { tokens, owners, duplicates: 0 };
}

function indexOf(tokens: Uint32Array, owners: Uint32Array): TokenIndex {
  let duplicates = 0;
  for (let i = 1, { length } = tokens; i < length; i++)
    if (tokens[i] === tokens[i - 1]) duplicates++;
  return { tokens, owners, duplicates };
}

type Columns = Pick<TokenIndex, 'tokens' | 'owners'>;

/** One counting pass: sorts by the bits from `shift` on. Tokens with the same bits stay in their order. */
function sortByDigit(from: Columns, to: Columns, shift: number): void {
  const { tokens, owners } = from;
  const { length } = tokens;
  /** Where the next token with each digit goes. */
  const next = digitCounts.fill(0);
  for (let i = 0; i < length; i++) {
    const digit = ((tokens[i] ?? 0) >>> shift) & (DIGITS - 1);
    next[digit + 1] = (next[digit + 1] ?? 0) + 1;
  }
  for (let digit = 1; digit <= DIGITS; digit++) {
    next[digit] = (next[digit] ?? 0) + (next[digit - 1] ?? 0);
  }
  for (let i = 0; i < length; i++) {
    const token = tokens[i] ?? 0;
    const digit = (token >>> shift) & (DIGITS - 1);
    const at = next[digit] ?? 0;
    next[digit] = at + 1;
    to.tokens[at] = token;
    to.owners[at] = owners[i] ?? 0;
  }
}
