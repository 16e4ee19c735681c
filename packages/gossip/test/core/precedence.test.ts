import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { judge, type Known, type Verdict } from '../../src/core/precedence.ts';

const ALIVE_TYPE = 'alive' as const;

type Row = readonly [state: Known['state'], incarnation: number, verdict: Verdict];

const ALIVE: readonly Row[] = [
  ['alive', 4, 'stale'],
  ['alive', 5, 'stale'],
  ['alive', 6, 'replace'],
  ['suspect', 5, 'stale'],
  ['suspect', 6, 'replace'],
  ['dead', 5, 'stale'],
  ['dead', 6, 'replace'],
  ['left', 5, 'stale'],
  ['left', 6, 'replace'],
];
const SUSPECT: readonly Row[] = [
  ['alive', 4, 'stale'],
  ['alive', 5, 'replace'],
  ['alive', 6, 'replace'],
  ['suspect', 4, 'stale'],
  ['suspect', 5, 'confirm'],
  ['suspect', 6, 'confirm'],
  ['dead', 6, 'stale'],
  ['left', 6, 'stale'],
];
const DEAD: readonly Row[] = [
  ['alive', 4, 'stale'],
  ['alive', 5, 'replace'],
  ['suspect', 4, 'stale'],
  ['suspect', 5, 'replace'],
  ['dead', 6, 'stale'],
  ['left', 6, 'stale'],
];

describe('a message about a member with incarnation 5', () => {
  test.each(ALIVE)(
    'member %s, alive message with incarnation %i: %s',
    (state, incarnation, verdict) => {
      const claim = { type: 'alive', incarnation, moved: 'no' } as const;
      expect(judge({ state, incarnation: 5 }, claim)).toBe(verdict);
    },
  );

  test.each(SUSPECT)(
    'member %s, suspect message with incarnation %i: %s',
    (state, incarnation, verdict) => {
      expect(judge({ state, incarnation: 5 }, { type: 'suspect', incarnation })).toBe(verdict);
    },
  );

  test.each(DEAD)(
    'member %s, dead message with incarnation %i: %s',
    (state, incarnation, verdict) => {
      expect(judge({ state, incarnation: 5 }, { type: 'dead', incarnation })).toBe(verdict);
    },
  );

  test('from a new address: a conflict, or it takes over the name with any incarnation', () => {
    const member = { state: 'left', incarnation: 5 } as const;
    const claim = { type: 'alive', incarnation: 1 } as const;
    expect(judge(member, { ...claim, moved: 'conflict' })).toBe('conflict');
    expect(judge(member, { ...claim, moved: 'reclaim' })).toBe('replace');
  });
});

/** The same messages in two orders: one accusation, and alive messages. All incarnations are different. */
const oneAccusation = fc
  .uniqueArray(fc.integer({ min: 1, max: 50 }), { minLength: 1, maxLength: 8 })
  .chain((incarnations) =>
    fc.tuple(fc.constant(incarnations), fc.constantFrom('suspect' as const, 'dead' as const)),
  )
  .map(([incarnations, type]) =>
    incarnations.map((incarnation, i) => ({ incarnation, type: i === 0 ? type : ALIVE_TYPE })),
  )
  .chain((claims) => {
    const all = { minLength: claims.length, maxLength: claims.length };
    return fc.tuple(fc.constant(claims), fc.shuffledSubarray(claims, all));
  });

test('alive messages and one accusation, all with different incarnations, have the same result in any order', async () => {
  await fc.assert(
    fc.property(oneAccusation, ([one, other]) => {
      const [top] = [...one].sort((a, b) => b.incarnation - a.incarnation);
      const end = { state: top?.type, incarnation: top?.incarnation };
      expect(settle(one)).toEqual(end);
      expect(settle(other)).toEqual(end);
    }),
  );
});

test('an alive message with the highest incarnation wins in any order', async () => {
  const accusations = fc.array(
    fc.record({
      type: fc.constantFrom('suspect' as const, 'dead' as const, 'alive' as const),
      incarnation: fc.integer({ min: 1, max: 50 }),
    }),
    { maxLength: 8 },
  );
  await fc.assert(
    fc.property(accusations, fc.nat(), (claims, place) => {
      const refutation = { type: 'alive', incarnation: 51 } as const;
      const at = place % (claims.length + 1);
      const order = [...claims.slice(0, at), refutation, ...claims.slice(at)];
      expect(settle(order)).toEqual({ state: 'alive', incarnation: 51 });
    }),
  );
});

test('the result of two accusations depends on their order, because a confirmation does not raise the incarnation (as in memberlist)', () => {
  const alive = { type: 'alive', incarnation: 2 } as const;
  const low = { type: 'suspect', incarnation: 1 } as const;
  const high = { type: 'suspect', incarnation: 3 } as const;
  expect(settle([high, alive, low]).state).toBe('suspect');
  expect(settle([low, high, alive]).state).toBe('alive');
});

/** What is known about the member after all messages, in this order. */
function settle(
  claims: readonly { readonly type: 'alive' | 'suspect' | 'dead'; readonly incarnation: number }[],
): Known {
  let member: Known = { state: 'alive', incarnation: 0 };
  for (const { type, incarnation } of claims) {
    const verdict = judge(
      member,
      type === 'alive' ? { type, incarnation, moved: 'no' } : { type, incarnation },
    );
    if (verdict === 'replace') member = { state: type, incarnation };
  }
  return member;
}
