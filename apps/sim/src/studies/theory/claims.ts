import { gossipPresets } from '@ml/gossip';
import { mean } from '../../mean.ts';
import {
  crashToDeadMs,
  crashToDeadQuantileMs,
  exchangeIntervalMs,
  firstProbeMs,
  firstProbePeriods,
  firstRoundRobinPeriods,
  informedAfterMs,
  informedAfterRounds,
  probeFailure,
  suspicionMs,
  transmissions,
} from './formulas.ts';
import {
  crashOnce,
  exchangeIntervalOnce,
  probeFailureShare,
  randomProbePeriods,
  spreadOnce,
  suspicionAfterShrinking,
  synchronousProbePeriods,
  transmissionsOnce,
} from './runs.ts';

/** A number from theory, and the same number measured. */
export interface Finding {
  /** What is measured, and at which settings. */
  readonly what: string;
  readonly unit: 'ms' | 'periods' | 'members' | 'share' | 'packets';
  readonly theory: number;
  readonly measured: number;
  /** The difference that is allowed, as a share of the theoretical value. */
  readonly tolerance: number;
  /** Number of runs. */
  readonly runs: number;
}

/** The size of the experiments. `factor`: multiplies the number of runs. */
export interface TheoryScale {
  readonly factor: number;
  /** Sizes of the clusters in which a member crashes. */
  readonly sizes: readonly number[];
}

/** The scale for `ml-sim theory`. */
export const THEORY_SCALE: TheoryScale = { factor: 2, sizes: [5, 10, 32, 100] };

const TEN_PERCENT = 0.1;
const SPREAD_TOLERANCE = 0.15;

/** Time from a crash to the first suspicion and to the first death, as means and as p99. */
export async function crashFindings(scale: TheoryScale): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const preset of ['lan', 'dskit'] as const) {
    for (const members of scale.sizes) {
      const gossip = gossipPresets[preset];
      const runs = Math.ceil(scale.factor * runsOf(members));
      const times = await repeat(runs, (seed) => crashOnce(gossip, members, seed));
      const suspected = mean(times.map(({ suspectMs }) => suspectMs));
      const deaths = times.map(({ deadMs }) => deadMs).sort((a, b) => a - b);
      const { probeIntervalMs } = gossip;
      const at = `${preset}, n = ${members}`;
      const theory = firstProbeMs(members, probeIntervalMs) + probeIntervalMs;
      findings.push(
        finding(`crash to first suspicion, mean, ${at}`, 'ms', theory, suspected, runs),
        finding(
          `crash to dead, mean, ${at}`,
          'ms',
          crashToDeadMs(gossip, members),
          mean(deaths),
          runs,
        ),
      );
      if (runs < MIN_TAIL_RUNS) continue;
      const p99 = deaths[Math.ceil(0.99 * runs) - 1] ?? Number.NaN;
      const tail = crashToDeadQuantileMs(gossip, members, 0.99);
      findings.push({
        ...finding(`crash to dead, p99, ${at}`, 'ms', tail, p99, runs),
        tolerance: TEN_PERCENT,
      });
    }
  }
  return findings;
}

/** Time until the first probe when all rounds coincide: e/(e−1) periods with random targets, fewer with round robin. */
export async function synchronousFindings(scale: TheoryScale): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const members of [8, 32].filter((size) => size <= Math.max(...scale.sizes))) {
    const runs = 100 * scale.factor;
    const periods = await repeat(runs, (seed) => synchronousProbePeriods(members, seed));
    const what = `crash to first probe, synchronized rounds, n = ${members}`;
    findings.push(finding(what, 'periods', firstRoundRobinPeriods(members), mean(periods), runs));
  }
  for (const members of [4, 8, 32].filter((size) => size <= Math.max(...scale.sizes))) {
    const rounds = 1000 * scale.factor;
    const what = `crash to first probe, synchronized rounds, random targets, n = ${members}`;
    const periods = await randomProbePeriods(members, 1, rounds);
    findings.push(finding(what, 'periods', firstProbePeriods(members), periods, 1));
  }
  return findings;
}

/** Length of a suspicion with 2, 1 and 0 members that can confirm it, at the settings of dskit. */
export async function suspicionFindings(scale: TheoryScale): Promise<readonly Finding[]> {
  const gossip = gossipPresets.dskit;
  const findings: Finding[] = [];
  for (const [leavers, confirmations] of [
    [0, 2],
    [2, 1],
    [3, 0],
  ] as const) {
    const runs = 5 * scale.factor;
    const times = await repeat(runs, (seed) =>
      suspicionAfterShrinking({ gossip, members: 5, leavers, seed }),
    );
    const theory = suspicionMs(gossip, 5, confirmations);
    const after =
      leavers === 0 ? 'five members' : `five members of which ${leavers} have just left`;
    const what = `suspicion of a paused member, dskit, ${after}`;
    const lengths = times.map((time) => time.suspicionMs);
    findings.push({ ...finding(what, 'ms', theory, mean(lengths), runs), tolerance: 0.001 });
  }
  return findings;
}

/** How fast a broadcast spreads by gossip alone. */
export async function spreadFindings(scale: TheoryScale): Promise<readonly Finding[]> {
  const { gossipNodes: fanout, gossipIntervalMs: intervalMs } = gossipPresets.lan;
  const members = 100;
  const runs = 20 * scale.factor;
  const rolling = await repeat(runs, (seed) => spreadOnce({ members, seed, synchronous: false }));
  const findings = [0.5, 0.9].map((share): Finding => {
    const needed = Math.ceil(share * members) - 1;
    const measured = mean(rolling.map((times) => times[needed - 1] ?? Number.NaN));
    const theory = informedAfterMs({ members, fanout, intervalMs, share });
    const what = `a broadcast reaches ${100 * share} %, rounds of random phases, n = ${members}`;
    return { ...finding(what, 'ms', theory, measured, runs), tolerance: SPREAD_TOLERANCE };
  });
  const marching = await repeat(runs, (seed) => spreadOnce({ members, seed, synchronous: true }));
  for (const rounds of [1, 2, 3, 4]) {
    // The first round begins 5 ms after the broadcast. Its packets arrive a few milliseconds later.
    const untilMs = (rounds - 1) * intervalMs + intervalMs / 2;
    const informed = marching.map((times) => 1 + times.filter((ms) => ms < untilMs).length);
    const theory = informedAfterRounds(members, fanout, rounds);
    const what = `members that know after ${rounds} synchronized rounds, n = ${members}`;
    findings.push(finding(what, 'members', theory, mean(informed), runs));
  }
  return findings;
}

/** Fraction of probes that fail because of packet loss. */
export async function lossFindings(scale: TheoryScale): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const [loss, helpers] of [
    [0.02, 0],
    [0.1, 1],
    [0.2, 3],
  ] as const) {
    const forMs = 1_000_000 * scale.factor;
    const options = { members: 10, loss, helpers, seed: 1, forMs };
    const measured = await probeFailureShare(options);
    const what = `probes of live members that fail, ${100 * loss} % loss, k = ${helpers}`;
    findings.push(finding(what, 'share', probeFailure(loss, helpers), measured, 1));
  }
  return findings;
}

/** Numbers of packets and intervals, for which theory is exact. */
export async function scalingFindings(): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  const { retransmitFactor, pushPullIntervalMs } = gossipPresets.lan;
  for (const members of [9, 10, 99]) {
    const theory = transmissions(retransmitFactor, members);
    const measured = await transmissionsOnce(members, 1);
    const what = `packets a member sends for one broadcast, n = ${members}`;
    findings.push({ ...finding(what, 'packets', theory, measured, 1), tolerance: 0.01 });
  }
  for (const members of [10, 33, 65]) {
    const theory = exchangeIntervalMs(pushPullIntervalMs, members);
    const measured = await exchangeIntervalOnce(members, 1);
    const what = `time between push/pulls of a member, n = ${members}`;
    findings.push({ ...finding(what, 'ms', theory, measured, 1), tolerance: 0.03 });
  }
  return findings;
}

/** Whether a finding is within its tolerance. */
export function agrees({ theory, measured, tolerance }: Finding): boolean {
  return Math.abs(measured - theory) <= tolerance * theory;
}

/**
 * Number of runs for a cluster size. The time until the first probe varies as much as its mean, so that many are
 * needed.
 */
function runsOf(members: number): number {
  if (members <= 10) return 60;
  return members <= 32 ? 150 : 60;
}

/** With fewer runs, there is no p99. */
const MIN_TAIL_RUNS = 100;

function finding(
  what: string,
  unit: Finding['unit'],
  theory: number,
  measured: number,
  runs: number,
): Finding {
  return { what, unit, theory, measured, tolerance: TEN_PERCENT, runs };
}

async function repeat<T>(runs: number, run: (seed: number) => Promise<T>): Promise<readonly T[]> {
  const results: T[] = [];
  for (let seed = 1; seed <= runs; seed++) results.push(await run(seed));
  return results;
}
