/**
 * pnpm search:lives [--first-seed N] [--seeds N] [--only N,N] [--release COMMIT] [--logs]
 * Prints each seed that violates a rule, and then the seeds of each rule.
 */
import { parseArgs } from 'node:util';
import { ROOT } from '../../../tools/packaging/workspace.ts';
import { builtRelease, PREVIOUS_RELEASE } from '../../harness/releases.ts';
import { loadLibrary } from './library.ts';
import { live } from './life.ts';
import { setupOf } from './setup.ts';

const { values } = parseArgs({
  options: {
    'first-seed': { type: 'string', default: '1' },
    seeds: { type: 'string', default: '200' },
    only: { type: 'string' },
    release: { type: 'string' },
    logs: { type: 'boolean' },
  },
});
const chosen =
  values.only?.split(',').map(Number) ??
  Array.from({ length: Number(values.seeds) }, (_, at) => Number(values['first-seed']) + at);
const library = await loadLibrary({
  tested: values.release ? await builtRelease(values.release) : ROOT,
  previous: await builtRelease(values.release ?? PREVIOUS_RELEASE),
});
const seedsOf = new Map<string, number[]>();
const totals = { failed: 0, operations: 0, livedMs: 0 };
for (const seed of chosen) {
  const setup = setupOf(seed);
  const outcome = await live(library, setup, values.logs ? console.log : undefined);
  const { violations, undecidable } = outcome;
  for (const kind of [...violations.keys(), ...undecidable.map((one) => `undecidable: ${one}`)])
    seedsOf.set(kind, [...(seedsOf.get(kind) ?? []), seed]);
  totals.failed += Number(violations.size > 0);
  totals.operations += outcome.operations;
  totals.livedMs += outcome.livedMs;
  const lines = [...violations].map(([kind, detail]) => `\n  [${kind}] ${detail}`);
  console.log(
    lines.length > 0 ? `${JSON.stringify(setup)}${lines.join('')}` : `seed ${seed} passed`,
  );
}
for (const [kind, seeds] of seedsOf)
  console.log(`[${kind}] ${seeds.length} seeds: ${seeds.slice(0, 10).join(', ')}`);
const lived = `${totals.operations} operations in ${(totals.livedMs / 3_600_000).toFixed(1)} virtual hours`;
console.log(`${chosen.length - totals.failed} passed, ${totals.failed} failed; ${lived}`);
process.exitCode = Number(totals.failed > 0);
