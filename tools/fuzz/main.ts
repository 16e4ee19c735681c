/**
 * Gives decoders and state machines random input:
 *
 *   pnpm fuzz                                   lists the targets
 *   pnpm fuzz <target> --seconds 60 --seed 7    runs one target for that much CPU time, or each with `all`
 *   pnpm fuzz <target> --input 0a1b             runs one input, as a failure prints it
 *
 * `all` also runs a decoder with a planted bug, and fails if that is not found.
 */
import { argv, exit } from 'node:process';
import { inspect, parseArgs } from 'node:util';
import { canary } from './canary.ts';
import { errorOf, type FuzzOptions, fuzz } from './run.ts';
import { targets } from './targets.ts';

const { positionals, values } = parseArgs({
  args: argv.slice(2),
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    input: { type: 'string' },
  },
});

/** Runs one target and prints the result. Returns whether it took every input. */
async function runTarget(name: string, options: FuzzOptions): Promise<boolean> {
  const target = targets[name];
  if (target === undefined) return false;
  const { inputs, failure } = await fuzz(target, options);
  const count = inputs.toLocaleString('en').padStart(12);
  console.log(`${failure === undefined ? 'ok    ' : 'FAILED'} ${name.padEnd(16)}${count} inputs`);
  if (failure === undefined) return true;
  console.log(`${inspect(failure.error)}\n\nRepeat it with: ${repeated(name, failure.input)}`);
  return false;
}

/** Whether the planted bug is found. */
async function runCanary(options: FuzzOptions): Promise<boolean> {
  const { inputs, failure } = await fuzz(canary, options);
  const found = failure !== undefined;
  const count = inputs.toLocaleString('en').padStart(12);
  console.log(
    `${found ? 'ok    ' : 'FAILED'} ${'planted bug'.padEnd(16)}${count} inputs${found ? ', found' : ', not found: fuzzing finds nothing'}`,
  );
  return found;
}

function repeated(name: string, input: Uint8Array): string {
  return `pnpm fuzz ${name} --input ${Buffer.from(input).toString('hex') || '""'}`;
}

async function main(): Promise<number> {
  const [name] = positionals;
  const names = Object.keys(targets);
  const options = { seconds: Number(values.seconds), seed: Number(values.seed) };
  const valid = options.seconds > 0 && Number.isSafeInteger(options.seed);
  if (name === undefined || !valid || (name !== 'all' && !names.includes(name))) {
    console.log(`pnpm fuzz <target> [--seconds N] [--seed N] [--input HEX]\n\nTargets:`);
    for (const each of [...names, 'all']) console.log(`  ${each}`);
    return name === undefined ? 0 : 2;
  }
  const target = targets[name];
  if (target !== undefined && values.input !== undefined) {
    const error = await errorOf(target, Buffer.from(values.input, 'hex'));
    console.log(error === undefined ? 'ok' : inspect(error));
    return error === undefined ? 0 : 1;
  }
  const results: boolean[] = [];
  for (const each of name === 'all' ? names : [name]) results.push(await runTarget(each, options));
  if (name === 'all') results.push(await runCanary(options));
  const passed = results.filter((ok) => ok).length;
  console.log(`\n${passed} passed, ${results.length - passed} failed`);
  return passed === results.length ? 0 : 1;
}

exit(await main());
