import { expect, test } from 'vitest';
import { Ledger, RULES, TOMBSTONE_TIMEOUT_MS, UNDECIDABLE } from './ledger.ts';
import { KEPT_TOMBSTONES } from './library.ts';

const STEP_MS = 5000;

/** A write that nobody else has seen, and then the reader's own operations. The reader gets that first write. */
function ruleOf(own: readonly ('set' | 'delete')[], waitMs: number, further = KEPT_TOMBSTONES + 1) {
  const [ledger, knows] = [new Ledger(0), new Set()];
  const unseen = ledger.begin(new Set(), 'set', 'key', 0);
  for (const [at, type] of own.entries())
    knows.add(ledger.begin(knows, type, 'key', (at + 1) * STEP_MS));
  ledger.tombstonesAtMs.push(...Array(further).fill(own.length * STEP_MS));
  return ledger.judgeRead(knows, 'key', unseen.id, own.length * STEP_MS + waitMs)?.rule;
}

test('an unseen write may survive a delete only when that delete can be forgotten', () => {
  expect(ruleOf(['delete'], 0)).toBe(RULES.undeleted);
  expect(ruleOf(['delete'], TOMBSTONE_TIMEOUT_MS, KEPT_TOMBSTONES)).toBe(RULES.undeleted);
  expect(ruleOf(['delete'], TOMBSTONE_TIMEOUT_MS)).toBe(UNDECIDABLE.unseen);
});

test('a forgotten delete does not excuse the loss of a later write', () => {
  expect(ruleOf(['delete', 'set'], TOMBSTONE_TIMEOUT_MS)).toBe(RULES.stale);
  expect(ruleOf(['delete', 'set', 'delete'], TOMBSTONE_TIMEOUT_MS)).toBe(UNDECIDABLE.unseen);
});

test.each([
  [4, undefined],
  [0, RULES.dropped],
  [5, RULES.undeleted],
  [12, RULES.counter],
])(
  'after the adds 1 and 2, their delete and the add 4, the total %i breaks the rule %s',
  (total, rule) => {
    const [ledger, knows] = [new Ledger(0), new Set()];
    for (const [type, amount] of [
      ['add', 1],
      ['add', 2],
      ['reset', 3],
      ['add', 4],
    ])
      knows.add(ledger.begin(knows, type, 'key', 0, amount));
    expect(ledger.judgeBits(knows, 'key', total, 0)?.rule).toBe(rule);
  },
);
