import { expect, test } from 'vitest';
import { LockTable } from '../../../src/locks/core/lock-table.ts';
import { constructionsOf } from '../../support/constructions.ts';

const ticket = (operation, name, id) => ({ operation, name, member: 'a', id, leaseMs: 1000 });

test('only a lock with waiters costs a set', () => {
  const table = new LockTable();
  const sets = constructionsOf('Set', () => {
    for (let id = 0; id < 1000; id += 1) table.put(ticket('grant', `doc-${id}`, id));
    for (const id of [1000, 1001]) table.put(ticket('wait', 'doc-0', id));
  });
  expect(sets).toBe(1);
});

test('a snapshot has each holder before its waiters, and a lock without either has no record', () => {
  const table = new LockTable();
  const tickets = [ticket('wait', 'x', 1), ticket('grant', 'y', 2), ticket('grant', 'x', 3)];
  for (const each of [...tickets, ticket('wait', 'x', 4)]) table.put(each);
  expect(table.snapshot().operations.map(({ id }) => id)).toEqual([3, 1, 4, 2]);
  for (const id of [1, 2, 3, 4]) table.put(ticket('drop', '', id));
  expect([...table.names]).toEqual([]);
});
