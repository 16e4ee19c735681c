import { expect, test } from 'vitest';
import type { JournalEntryView } from '../../src/contract/schema/history.ts';
import { sinceOf } from '../../web/model/member-order.ts';

test('an instance is leaving since it said so, not since it registered', () => {
  const times = { heartbeat: 90, registered: 10 };
  const ring = { state: 'LEAVING', healthy: true, readOnly: false, ...times } as const;
  const entry = (t: number, id: string, state: JournalEntryView['state']): JournalEntryView => {
    return { t, id, state, kind: 'instanceChanged', text: '' };
  };
  const entries = [entry(80, 'b', 'moving'), entry(70, 'a', 'moving'), entry(20, 'a', 'ok')];
  expect(sinceOf({ id: 'a', ring }, entries)).toBe(70);
  expect(sinceOf({ id: 'a', ring }, [])).toBe(0);
});
