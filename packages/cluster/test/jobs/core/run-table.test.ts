import { expect, test } from 'vitest';
import { RunTable } from '../../../src/jobs/core/run-table.ts';
import { constructionsOf } from '../../support/constructions.ts';

test('restoring a snapshot encodes no name', () => {
  const run = { at: 1, state: 'succeeded', runner: 'a' };
  const runs = Array.from({ length: 1000 }, (_, at) => ({ job: `job-${at}`, ...run }));
  const table = new RunTable();
  const restore = () => table.apply({ runs, pruned: [], floor: 0 });
  expect(constructionsOf('Uint8Array', restore)).toBe(0);
  expect(table.snapshot().runs).toEqual(runs);
});
