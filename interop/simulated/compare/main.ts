/**
 * pnpm compare [SITUATION...] [--ours COMMIT] [--logs]
 * Runs situations on this checkout and on the previous release, and fails where this checkout is worse.
 */
import assert from 'node:assert';
import { parseArgs } from 'node:util';
import { PREVIOUS_RELEASE } from '../../harness/releases.ts';
import { FIGURES, type Figures, meanOf, NAMES, worseFigures } from './figures.ts';
import { PRICES } from './prices.ts';
import { openSide } from './side.ts';
import { SITUATIONS } from './situations.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ours: { type: 'string' },
    logs: { type: 'boolean', default: false },
  },
});
const known = Object.keys(SITUATIONS);
const chosen = positionals.length > 0 ? positionals : known;
for (const name of chosen)
  if (!known.includes(name))
    throw new RangeError(`there is no situation "${name}"; use ${known.join(', ')}`);

using base = await openSide(PREVIOUS_RELEASE, { isCached: !values.logs, showsLogs: values.logs });
using ours = await openSide(values.ours, { isCached: false, showsLogs: values.logs });

// A broken meter would make both sides agree. In a long partition, each key is known to have two owners and two tasks.
const { twoOwners, twoTasks, aborts, kB, warnings } = await base.run('partition-45s', 1);
assert(Math.min(twoOwners, twoTasks, aborts, kB, warnings) > 0, 'the meter has missed a partition');

for (const name of NAMES) console.log(`${name.padEnd(11)} ${FIGURES[name].text}`);
printRow('', '', NAMES);
let failed = 0;
for (const situation of chosen) failed += Number(!(await passes(situation)));
console.log(`${chosen.length - failed} passed, ${failed} failed`);
process.exitCode = Number(failed > 0);

async function passes(situation: string): Promise<boolean> {
  const [before, after]: Figures[][] = [[], []];
  for (const seed of [1, 2, 3]) {
    before.push(await base.run(situation, seed));
    after.push(await ours.run(situation, seed));
    if (seed === 1 && worseFigures(after, before).length + worseFigures(before, after).length === 0)
      break;
  }
  const means = (runs: Figures[]) =>
    NAMES.map((name) => String(Number(meanOf(runs, name).toFixed(name === 'kB' ? 0 : 1))));
  printRow(situation, base.name, means(before));
  printRow(before.length > 1 ? `  ${before.length} seeds` : '', ours.name, means(after));
  let isAccepted = true;
  for (const name of worseFigures(after, before)) {
    const excess = meanOf(after, name) - meanOf(before, name);
    const price = PRICES[PREVIOUS_RELEASE]?.find(
      ({ situations, figures, upTo }) =>
        situations.includes(situation) && figures.includes(name) && excess <= upTo,
    );
    console.log(
      `  ${name} +${excess.toFixed(1)}: ${price ? `accepted. ${price.reason}` : 'WORSE'}`,
    );
    isAccepted &&= price !== undefined;
  }
  return isAccepted;
}

function printRow(situation: string, side: string, cells: readonly string[]): void {
  const padded = cells.map((cell, at) => cell.padStart(Math.max(6, NAMES[at].length)));
  console.log(situation.padEnd(20), side.padEnd(5), ...padded);
}
