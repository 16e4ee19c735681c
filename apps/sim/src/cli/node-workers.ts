import { availableParallelism } from 'node:os';
import type { Flags } from './flags.ts';

/** The value of `--workers`, or else `byDefault`. */
export function workersOf(flags: Flags, byDefault: number = availableParallelism()): number {
  return flags.number('workers', { least: 1, most: 256 }) ?? byDefault;
}
