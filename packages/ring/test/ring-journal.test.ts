import type { JournalEntry } from '@ml/kv/internal';
import { expect, test } from 'vitest';
import { RingDesc } from '../src/model/desc.ts';
import { InstanceDesc } from '../src/model/instance.ts';
import { journalChanges } from '../src/reader/ring-journal.ts';

function written(before: RingDesc, after: RingDesc): readonly string[] {
  const entries: JournalEntry[] = [];
  const journal = { add: (entry: JournalEntry) => entries.push(entry) };
  journalChanges(journal, { name: 'ml', before, after }, 5);
  return entries.map(({ kind, text }) => `${kind}: ${text}`);
}

const ring = (states: Record<string, 'ACTIVE' | 'LEAVING'>, heartbeatUnixS = 1): RingDesc =>
  RingDesc.of(
    Object.entries(states).map(([id, state]) => InstanceDesc.of({ id, state, heartbeatUnixS })),
  );

test('the journal tells which instances joined, left and changed their state, and no heartbeats', () => {
  const before = ring({ a: 'ACTIVE', b: 'ACTIVE', c: 'ACTIVE' });
  const after = ring({ a: 'ACTIVE', b: 'LEAVING', d: 'ACTIVE' }, 2);
  expect(written(before, after)).toEqual([
    'instanceChanged: instance b of ring ml went from ACTIVE to LEAVING',
    'instanceJoined: instance d is in ring ml now, in state ACTIVE',
    'instanceLeft: instance c is not in ring ml any more',
  ]);
});

test('many changes at once take few entries', () => {
  const many = Object.fromEntries(
    Array.from({ length: 1000 }, (_, n) => [`i-${n}`, 'ACTIVE'] as const),
  );
  const lines = written(RingDesc.empty, ring(many));
  expect(lines).toHaveLength(21);
  expect(lines.at(-1)).toContain('980 more instances');
});
