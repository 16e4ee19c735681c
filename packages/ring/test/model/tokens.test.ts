import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Tokens } from '../../src/model/tokens.ts';

const tokens = fc.array(fc.integer({ min: 0, max: 0xffffffff }));

describe('tokens', () => {
  test('are sorted, each once', () => {
    expect(Array.from(Tokens.of([3, 1, 3, 0xffffffff, 0]))).toEqual([0, 1, 3, 0xffffffff]);
  });

  test.each([-1, 1.5, 4294967296, Number.NaN])('%d is no token', (value) => {
    expect(() => Tokens.of([value])).toThrow(TypeError);
  });

  test('agree with a set', async () => {
    await fc.assert(
      fc.property(tokens, tokens, (some, more) => {
        const set = Tokens.of(some);
        expect(Array.from(set)).toEqual([...new Set(some)].sort((a, b) => a - b));
        expect(set.with(more).equals(Tokens.of([...some, ...more]))).toBe(true);
        const fewer = new Set(some.filter((token) => !more.includes(token)));
        expect(set.without(new Set(more)).equals(Tokens.of(fewer))).toBe(true);
        for (const token of more) expect(set.has(token)).toBe(some.includes(token));
      }),
    );
  });
});
