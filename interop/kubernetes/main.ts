// interop/kubernetes/run.sh [--cpu 100m] [NAME...]: see interop/README.md.
import { writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { errorMessage } from '@ml/runtime';
import { deleteAllPods } from './all-pods.ts';
import { rollOutConsumers } from './consumers.ts';
import { SCENARIOS } from './scenarios.ts';
import { SERVER_CHECKS } from './servers.ts';
import { type Outcome, Shop } from './shop.ts';

const LOG_TAIL = 60;
const CHECKS = { ...SERVER_CHECKS, 'all-pods': deleteAllPods, consumers: rollOutConsumers };

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { cpu: { type: 'string' } },
});
const known = [...Object.keys(SCENARIOS), ...Object.keys(CHECKS)];
const names = positionals.length > 0 ? positionals : known;
const unknown = names.find((name) => !known.includes(name));
if (unknown !== undefined) {
  console.error(`there is no scenario ${unknown}; choose from ${known.join(', ')}`);
  process.exit(2);
}

let failed = 0;

function report(name: string, faults: readonly string[]): void {
  console.log([`${faults.length > 0 ? 'FAILED' : 'passed'}: ${name}`, ...faults].join('\n  '));
  if (faults.length > 0) failed += 1;
}

function row(title: string, { seconds, requests, slowestMs, runs, faults }: Outcome): string {
  const figures = [`${seconds} s`, requests, `${Math.round(slowestMs)} ms`, runs, faults.length];
  const cells = [title, values.cpu ?? 'none', ...figures, loadavg()[0]?.toFixed(0)];
  return `| ${cells.join(' | ')} |`;
}

async function runScenarios(): Promise<void> {
  const chosen = Object.entries(SCENARIOS).filter(([name]) => names.includes(name));
  if (chosen.length === 0) return;
  await using shop = await Shop.deploy(values.cpu);
  for (const [name, { title, run }] of chosen) {
    await shop.scale(3);
    const outcome = await shop.observe(() => run(shop));
    console.log(row(title, outcome));
    const lines = shop.logs.lines();
    writeFileSync('/var/log/shop.log', lines.join('\n'));
    if (outcome.faults.length > 0) console.log(lines.slice(-LOG_TAIL).join('\n'));
    report(name, outcome.faults);
  }
}

async function runChecks(isChosen: (name: string) => boolean): Promise<void> {
  const checks = Object.entries(CHECKS).filter(([name]) => names.includes(name) && isChosen(name));
  await Promise.all(
    checks.map(([name, check]) =>
      check().then(
        () => report(name, []),
        (error: unknown) => report(name, [errorMessage(error)]),
      ),
    ),
  );
}

await runScenarios();
// The observer's verdict depends on probes with timeouts. The other checks measure no latency, so they run side by side.
await runChecks((name) => name === 'observer');
await runChecks((name) => name !== 'observer');
console.log(`${new Set(names).size - failed} passed, ${failed} failed`);
process.exitCode = failed > 0 ? 1 : 0;
