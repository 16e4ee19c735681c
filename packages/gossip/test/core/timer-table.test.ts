import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { TimerTable } from '../../src/core/timer-table.ts';

test('timers run in the order of their deadlines, equal ones in the order in which they were set', async () => {
  const order = fc.array(fc.integer({ min: 0, max: 20 }), { maxLength: 60 });
  await fc.assert(
    fc.property(order, (deadlines) => {
      const table = new TimerTable();
      const ran: [number, number][] = [];
      for (const [i, deadline] of deadlines.entries()) {
        table.set(deadline, () => ran.push([deadline, i]));
      }
      table.runDue(20);
      const expected = deadlines
        .map((deadline, i): [number, number] => [deadline, i])
        .sort(([a, i], [b, j]) => a - b || i - j);
      expect(ran).toEqual(expected);
      expect(table.next).toBeUndefined();
    }),
  );
});

test('cancelled timers never run, and the earliest of the others is next', async () => {
  const rows = fc.array(fc.tuple(fc.integer({ min: 0, max: 50 }), fc.boolean()), { maxLength: 60 });
  await fc.assert(
    fc.property(rows, (given) => {
      const table = new TimerTable();
      const ran: number[] = [];
      const set = given.map(([deadline, cancel], i) => ({
        row: table.set(deadline, () => ran.push(i)),
        cancel,
      }));
      for (const { row, cancel } of set) if (cancel) table.cancel(row);
      const kept = given.filter(([, cancel]) => !cancel).map(([deadline]) => deadline);
      expect(table.next).toBe(kept.length === 0 ? undefined : Math.min(...kept));
      table.runDue(50);
      expect(ran.length).toBe(kept.length);
      expect(ran.every((i) => given[i]?.[1] === false)).toBe(true);
    }),
  );
});

test('a timer that another timer sets for the same moment runs in the same call', () => {
  const table = new TimerTable();
  const ran: string[] = [];
  table.set(5, (now) => {
    ran.push('first');
    table.set(now, () => ran.push('second'));
    table.set(now + 1, () => ran.push('later'));
  });
  table.runDue(5);
  expect(ran).toEqual(['first', 'second']);
  expect(table.next).toBe(6);
});

test('cancelling a timer that is not there any more does nothing', () => {
  const table = new TimerTable();
  const row = table.set(1, () => {});
  const other = table.set(2, () => {});
  table.runDue(1);
  table.cancel(row);
  table.cancel(undefined);
  expect(table.next).toBe(2);
  table.cancel(other);
  table.cancel(other);
  expect(table.next).toBeUndefined();
});
