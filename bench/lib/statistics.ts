import { setTimeout as sleep } from 'node:timers/promises';
import { sized } from './quick.ts';

export const RATE_ROUNDS: number = sized(3, 1);

/** The smallest value that this fraction of the values does not exceed. */
export function percentile(values: readonly number[], fraction: number): number {
  const at = Math.ceil(fraction * values.length) - 1;
  return values.toSorted((a, b) => a - b)[Math.max(0, at)] ?? Number.NaN;
}

/** A counter's growth per second: the median of {@link RATE_ROUNDS} consecutive rounds. */
export async function medianRate(read: () => number, roundMs: number): Promise<number> {
  const rates: number[] = [];
  while (rates.length < RATE_ROUNDS) {
    const before = read();
    await sleep(roundMs);
    rates.push(((read() - before) * 1000) / roundMs);
  }
  return percentile(rates, 0.5);
}
