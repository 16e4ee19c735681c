import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  buildTokenIndex,
  changeTokenIndex,
  withoutDuplicates,
} from '../../src/model/token-index.ts';
import { Tokens } from '../../src/model/tokens.ts';

/** The tokens of a few owners. The fewer bits they have, the more of them are held twice. */
const owners = (bits: number): fc.Arbitrary<readonly Tokens[]> =>
  fc.array(
    fc.array(fc.integer({ min: 0, max: 2 ** bits - 1 }), { maxLength: 300 }).map(Tokens.of),
    { maxLength: 12 },
  );

/** Pairs of token and owner, sorted by the engine. */
function sortedPairs(tokensOf: readonly Tokens[]): readonly (readonly [number, number])[] {
  return tokensOf
    .flatMap((tokens, owner) => Array.from(tokens, (token) => [token, owner] as const))
    .sort(([a, ownerA], [b, ownerB]) => a - b || ownerA - ownerB);
}

describe('a token index', () => {
  test.each([32, 24, 16, 9, 3])('has all tokens of %i bits in order', async (bits) => {
    await fc.assert(
      fc.property(owners(bits), (tokensOf) => {
        const index = buildTokenIndex(tokensOf);
        const pairs = Array.from(index.tokens, (token, i) => [token, index.owners[i]]);
        expect(pairs).toEqual(sortedPairs(tokensOf));
        expect(index.duplicates).toBe(pairs.length - new Set(index.tokens).size);
      }),
      { numRuns: 60 },
    );
  });

  test('is the same whether it was changed or built anew', async () => {
    const tokens = fc.array(fc.integer({ min: 0, max: 25 }), { maxLength: 6 }).map(Tokens.of);
    const owner = fc.record({
      before: fc.option(tokens, { nil: undefined }),
      after: fc.option(tokens, { nil: undefined }),
      changes: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(owner, { maxLength: 8 }), (list) => {
        const before: Tokens[] = [];
        const after: Tokens[] = [];
        const added: Tokens[] = [];
        const positions: number[] = [];
        for (const one of list) {
          const now = one.changes ? one.after : one.before;
          if (one.before !== undefined) {
            before.push(one.before);
            positions.push(one.changes ? -1 : after.length);
          }
          if (now === undefined) continue;
          after.push(now);
          added.push(one.changes ? now : Tokens.none);
        }
        const changed = changeTokenIndex(
          buildTokenIndex(before),
          Int32Array.from(positions),
          buildTokenIndex(added),
        );
        expect(changed).toEqual(buildTokenIndex(after));
      }),
      { numRuns: 3000 },
    );
  });

  test('leaves a token to the first owner that is not leaving, else to the first', () => {
    const held = [
      [1, 2, 3],
      [1, 2],
      [1, 3],
    ].map((tokens) => Tokens.of(tokens));
    const leaving = new Set([0, 2]);
    const index = withoutDuplicates(buildTokenIndex(held), (owner) => leaving.has(owner));
    expect(Array.from(index.tokens)).toEqual([1, 2, 3]);
    expect(Array.from(index.owners)).toEqual([1, 1, 0]);
    expect(index.duplicates).toBe(0);
  });
});
