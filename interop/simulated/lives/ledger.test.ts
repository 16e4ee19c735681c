import { expect, test } from 'vitest';
import { Ledger, RULES, TOMBSTONE_TIMEOUT_MS, UNDECIDABLE } from './ledger.ts';

const STEP_MS = 5000;

/** A write that nobody else has seen, and then the reader's own operations. The reader gets that first write. */
function ruleOf(own: readonly ('set' | 'delete')[], waitMs: number) {
  const [ledger, knows] = [new Ledger(0), new Set()];
  const unseen = ledger.begin(new Set(), 'set', 'key', 0);
  for (const [at, type] of own.entries())
    knows.add(ledger.begin(knows, type, 'key', (at + 1) * STEP_MS));
  return ledger.judgeRead(knows, 'key', unseen.id, own.length * STEP_MS + waitMs)?.rule;
}

test('an unseen write may survive a delete only when that delete can be forgotten', () => {
  expect(ruleOf(['delete'], 0)).toBe(RULES.undeleted);
  expect(ruleOf(['delete'], TOMBSTONE_TIMEOUT_MS)).toBe(UNDECIDABLE.unseen);
});

test('a forgotten delete does not excuse the loss of a later write', () => {
  expect(ruleOf(['delete', 'set'], TOMBSTONE_TIMEOUT_MS)).toBe(RULES.stale);
  expect(ruleOf(['delete', 'set', 'delete'], TOMBSTONE_TIMEOUT_MS)).toBe(UNDECIDABLE.unseen);
});
