import { parseArgs } from 'node:util';
import { workerArgs } from './compile.ts';
import { missTarget } from './outcome.ts';
import { type Claim, measurePair, type PairResult, resultOf, row, type Samples } from './pair.ts';
import { Program } from './program.ts';
import { sized } from './quick.ts';
import type { Sampler } from './sampler.ts';

/** How a benchmark script was called. */
export interface RunOptions {
  /** Times that all claims are gone through, each time in fresh processes. */
  readonly rounds: number;
  /** In each round. */
  readonly turns: number;
  readonly ms: number;
  /** Only benchmarks whose name contains this. */
  readonly only: string;
}

/** Reads `--rounds 3`, `--turns 5`, `--ms 50`, `--only get`. */
export function readOptions(): RunOptions {
  const { values } = parseArgs({
    options: {
      rounds: { type: 'string', default: sized('3', '1') },
      turns: { type: 'string', default: sized('5', '1') },
      ms: { type: 'string', default: sized('50', '2') },
      only: { type: 'string', default: '' },
    },
  });
  return {
    only: values.only,
    rounds: Number(values.rounds),
    turns: Number(values.turns),
    ms: Number(values.ms),
  };
}

/** A fresh process of ours. */
function startOurs(): Sampler {
  return new Program([process.execPath, ...workerArgs('lib/workers/main')]);
}

/**
 * Measures every claim and shows it once it is through. All are gone through several times: neither a minute in which
 * the machine was busy nor what a process happened to get then makes the median.
 */
export async function runClaims(
  claims: readonly Claim[],
  startPeer: () => Sampler,
  options: RunOptions,
): Promise<readonly PairResult[]> {
  const wanted = claims.filter(({ bench }) => bench.includes(options.only));
  const measured = new Map<Claim, Samples[]>();
  const results: PairResult[] = [];
  for (let round = 1; round <= options.rounds; round += 1) {
    for (const claim of wanted) {
      using peer = startPeer();
      using ours = startOurs();
      const samples = await measurePair(claim, { peer, ours }, options);
      const all = [...(measured.get(claim) ?? []), samples];
      measured.set(claim, all);
      if (round < options.rounds) continue;
      const result = resultOf(claim, all);
      console.log(row(result));
      results.push(result);
    }
  }
  return results;
}

/** Ends the process with 1 when a claim was missed. */
export function settle(results: readonly PairResult[]): void {
  const missed = results.filter(({ ratio, claim }) => !(ratio >= claim.atLeast));
  if (missed.length === 0) return;
  console.error(`${missed.length} of ${results.length} claims were missed`);
  missTarget();
}
