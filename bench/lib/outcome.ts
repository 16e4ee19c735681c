import { writeFileSync } from 'node:fs';
import { withMeasuredVersion } from '../../apps/sim/src/node-measured-version.ts';
import { isQuick } from './quick.ts';
import { withoutTargets } from './verdict.ts';

/** Makes the process end with 1, except in a smoke test, whose figures mean nothing. */
export function missTarget(): void {
  if (!isQuick) process.exitCode = 1;
}

/** Prints results. @throws {RangeError} in a smoke test, if a figure is missing */
export function printResults(text: string): void {
  console.log(text);
  const line = /^.*\b(NaN|undefined)\b.*$/m.exec(text);
  if (isQuick && line !== null) throw new RangeError(`a figure was not measured: ${line[0]}`);
}

/** Writes a page of `bench/results`, with the measured version. It is for users, and so has no targets. A smoke test prints it instead. */
export function writePage(file: string | URL, text: string): void {
  if (isQuick) printResults(text);
  else writeFileSync(file, withMeasuredVersion(withoutTargets(text)));
}
