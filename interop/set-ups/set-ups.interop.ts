import { beforeAll, test } from 'vitest';

import { faultsOf, prepareMatrix } from './matrix.ts';
import { CELLS } from './table.ts';

const SAMPLE = [
  'node:cluster / joinMemberlist',
  'loopback, with host / joinKv',
  'forwarded port / joinRing',
  'localhost / joinCluster',
  'Service with unready pods / sidecar',
];
const cells = CELLS.filter(({ title }) => !process.env.ML_SAMPLE || SAMPLE.includes(title));

let runCell: Awaited<ReturnType<typeof prepareMatrix>>;
beforeAll(async () => {
  runCell = await prepareMatrix();
});

test.concurrent.for(cells)(
  '$title',
  { timeout: 300_000 },
  async ({ row, setUp, column }, { expect }) => {
    const faults = faultsOf(setUp, column, await runCell(row, column));
    expect(faults, faults.join('; ')).toEqual([]);
  },
);
