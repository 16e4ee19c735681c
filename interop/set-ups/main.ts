// main.ts [--release COMMIT] [--only REGEX] [--parallel N]: runs the cells whose "row / column" matches, and prints each.
import { parseArgs } from 'node:util';

import { faultsOf, prepareMatrix, seconds } from './matrix.ts';
import { CELLS } from './table.ts';

const text = { type: 'string' } as const;
const { values } = parseArgs({ options: { release: text, only: text, parallel: text } });
const only = new RegExp(values.only ?? '');
const queue = CELLS.filter(({ title }) => only.test(title));
const total = queue.length;
const runCell = await prepareMatrix(values.release);
let failed = 0;

async function work(): Promise<void> {
  for (let cell = queue.shift(); cell !== undefined; cell = queue.shift()) {
    const outcome = await runCell(cell.row, cell.column);
    const faults = faultsOf(cell.setUp, cell.column, outcome);
    failed += Number(faults.length > 0);
    const figures = `answers ${seconds(outcome.firstAnswerMs)}, exits ${seconds(outcome.exitMs)}, ${outcome.warnings.length} warnings`;
    console.log(
      [`${faults.length > 0 ? 'FAILS' : 'ok   '} ${cell.title}: ${figures}`, ...faults].join(
        '\n        ',
      ),
    );
  }
}

await Promise.all(Array.from({ length: Math.min(total, Number(values.parallel ?? 8)) }, work));
console.log(`${total - failed} passed, ${failed} failed`);
process.exitCode = Number(failed > 0 || total === 0);
