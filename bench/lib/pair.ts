import { sized } from './quick.ts';
import type { Sampler } from './sampler.ts';
import { type StatedLimit, verdict } from './verdict.ts';

/** A claim: how many times faster ours must be than the peer, on one benchmark with one set of parameters. */
export interface Claim {
  readonly bench: string;
  readonly params: Readonly<Record<string, number | string | boolean>>;
  /** Peer's time divided by ours; the run fails below it. */
  readonly atLeast: number;
  /** Where the manual tells users that this target can be missed. */
  readonly limit?: StatedLimit | undefined;
}

interface Spread {
  readonly median: number;
  readonly low: number;
  readonly high: number;
}

export interface PairResult {
  readonly claim: Claim;
  readonly peer: Spread;
  readonly ours: Spread;
  /**
   * The median of the ratios of all turns. Both sides of a turn run one after the other, so that a slow machine slows
   * down both.
   */
  readonly ratio: number;
}

/** The median of some samples, and how far they are apart. */
export function spread(samples: readonly number[]): Spread {
  const sorted = samples.toSorted((a, b) => a - b);
  const at = (index: number) => sorted[index] ?? Number.NaN;
  return { median: at(sorted.length >> 1), low: at(0), high: at(sorted.length - 1) };
}

/** The default of {@link alternate}. */
export const ROUNDS: number = sized(7, 1);

/** The median of each measurement, in alternating rounds. One more round comes first, to warm up. */
export async function alternate(
  sides: readonly (() => Promise<number>)[],
  rounds: number = ROUNDS,
): Promise<number[]> {
  const samples = sides.map((): number[] => []);
  for (let round = sized(0, 1); round <= rounds; round += 1) {
    for (const [at, measure] of sides.entries()) samples[at]?.push(await measure());
  }
  return samples.map((list) => spread(list.slice(-rounds)).median);
}

/** What one operation took on both sides, in nanoseconds. */
export interface Samples {
  readonly peer: readonly number[];
  readonly ours: readonly number[];
}

/** How much longer the turn is that warms up: compilers at run time need a while. */
const WARM_UP = 10;

/**
 * Measures both sides of a claim in turns, so that whatever else the machine does meets both. The first turn of
 * each warms up and is not counted.
 */
export async function measurePair(
  claim: Claim,
  sides: { readonly peer: Sampler; readonly ours: Sampler },
  options: { readonly turns: number; readonly ms: number },
): Promise<Samples> {
  const peer: number[] = [];
  const ours: number[] = [];
  for (let turn = 0; turn <= options.turns; turn += 1) {
    const ms = turn === 0 ? options.ms * WARM_UP : options.ms;
    const request = { params: claim.params, ms };
    const { nsPerOp: theirs } = await sides.peer.ask({ bench: claim.bench, ...request });
    const { nsPerOp: own } = await sides.ours.ask({ bench: claim.bench, ...request });
    if (turn === 0) continue;
    peer.push(theirs);
    ours.push(own);
  }
  return { peer, ours };
}

/** What came out of all that was measured for a claim. */
export function resultOf(claim: Claim, samples: readonly Samples[]): PairResult {
  const peer = samples.flatMap((some) => some.peer);
  const ours = samples.flatMap((some) => some.ours);
  const ratios = spread(peer.map((time, turn) => time / (ours[turn] ?? Number.NaN)));
  return { claim, peer: spread(peer), ours: spread(ours), ratio: ratios.median };
}

function nanoseconds(value: number): string {
  if (value >= 1e6) return `${(value / 1e6).toPrecision(3)} ms`;
  if (value >= 1e3) return `${(value / 1e3).toPrecision(3)} µs`;
  return `${value.toPrecision(3)} ns`;
}

function cell({ median, low, high }: Spread): string {
  return `${nanoseconds(median)} (${nanoseconds(low)} – ${nanoseconds(high)})`;
}

/** One row of a Markdown table. */
export function row({ claim, peer, ours, ratio }: PairResult): string {
  const params = Object.entries(claim.params)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ');
  return `| ${claim.bench} | ${params} | ${cell(peer)} | ${cell(ours)} | ${ratio.toFixed(1)}× | ≥ ${claim.atLeast}× | ${verdict(ratio >= claim.atLeast, claim.limit)} |`;
}

export const tableHead =
  '| benchmark | parameters | peer: median (low – high) | ours | ratio | floor | |\n|---|---|---|---|---|---|---|';
