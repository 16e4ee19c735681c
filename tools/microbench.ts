import { type BenchFunction, bench as vitestBench } from 'vitest';
import { isQuick } from '../bench/lib/quick.ts';

const ONCE = { time: 0, iterations: 1, warmupTime: 0, warmupIterations: 1 };

/** Vitest's `bench`, which by default passes when `run` throws. */
export function bench(name: string, run: BenchFunction): void {
  vitestBench(name, run, { throws: true, ...(isQuick && ONCE) });
}
