/**
 * pnpm search:guarantees [--first-seed N] [--seeds N] [--only N,N] [--checkout DIR] [--shrink] [--logs]
 * Prints each seed that violates a guarantee, and how many seeds violated each.
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { errorMessage } from '@ml/runtime';
import { stepLines } from '../../../apps/sim/src/swarm/program/steps.ts';
import { FIRST_DEPLOY_SEED, guaranteeSearch, setupOf } from './search.ts';

const { values } = parseArgs({
  options: {
    'first-seed': { type: 'string', default: String(FIRST_DEPLOY_SEED) },
    seeds: { type: 'string', default: '100' },
    only: { type: 'string' },
    checkout: { type: 'string' },
    shrink: { type: 'boolean' },
    logs: { type: 'boolean' },
  },
});
const checkout = values.checkout && resolve(values.checkout);
const [firstSeed, seeds] = [Number(values['first-seed']), Number(values.seeds)];
const counts = new Map<string, number>();
let failed = 0;
const chosen =
  values.only?.split(',').map(Number) ?? Array.from({ length: seeds }, (_, at) => firstSeed + at);
// The highest seed decides whether the previous release is built.
using search = await guaranteeSearch({ firstSeed: Math.max(...chosen), seeds: 1 }, checkout);
for (const [done, seed] of chosen.entries()) {
  if (done > 0 && done % 10 === 0) console.error(`${done} seeds so far, ${failed} failed`);
  const whole = await search.explorer.run(search.explorer.whole(seed));
  if (whole === undefined) continue;
  const { error, sim } = values.shrink ? await search.explorer.shrink(whole) : whole;
  failed += 1;
  const { replicas, env } = setupOf(seed);
  const lines = [...(sim ? stepLines(sim) : []), ...errorMessage(error).split('\n')];
  const logs = values.logs ? (sim?.logs() ?? []) : [];
  for (const { atMs, replica, text } of logs)
    lines.push(`${(atMs / 1000).toFixed(1)} ${replica} ${text}`);
  const setup = Object.entries(env).map(([name, value]) => `${name}=${value.slice(0, 10)}`);
  console.log([`seed ${seed}: ${replicas} replicas, ${setup.join(' ')}`, ...lines].join('\n  '));
  for (const [rule] of errorMessage(error).matchAll(/^\[.*?\]/gm))
    counts.set(rule, (counts.get(rule) ?? 0) + 1);
}
for (const [rule, count] of counts) console.log(`${count} seeds violate ${rule}`);
console.log(`${chosen.length - failed} passed, ${failed} failed`);
process.exitCode = Number(failed > 0);
