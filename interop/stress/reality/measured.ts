import { seededRandom } from '@ml/runtime';

import { RealTime } from '../../harness/real-time.ts';
import { Distribution, type Weighted } from './distribution.ts';
import { type NodeRecording, RealCluster } from './real-cluster.ts';
import type { RealScenario } from './scenario.ts';

/** The result of a measurement, in milliseconds. */
export interface Measured {
  /** Whether the processes had a real-time priority. */
  readonly realTime: boolean;
  /** Time from the return of a CAS until another node saw the write. Each write is a batch. */
  readonly propagation: Distribution;
  /** The same for each round. */
  readonly rounds: readonly Distribution[];
  /** Number of times that a node did not see a write until the end of the round. */
  readonly unseen: number;
  /** How late writes began. Large values show that the machine was too busy. */
  readonly lateness: Distribution;
}

type Samples = readonly Weighted[];

/**
 * Runs the scenario with a process and a network namespace for each member, `rounds` times. Each round is a new cluster,
 * whose gossip rounds have other phases, as with another seed of the simulator.
 *
 * @throws {HarnessError} when processes or network fail.
 */
export async function measure(scenario: RealScenario, rounds: number): Promise<Measured> {
  await using realTime = await RealTime.enter();
  await using cluster = await RealCluster.start(scenario);
  const found: RoundSamples[] = [];
  for (let round = 1; round <= rounds; round++) {
    found.push(samplesOf(await cluster.round(seededRandom(round))));
  }
  return {
    realTime: realTime.granted,
    propagation: new Distribution(found.flatMap(({ propagation }) => propagation)),
    rounds: found.map(({ propagation }) => new Distribution(propagation)),
    unseen: found.reduce((sum, { unseen }) => sum + unseen, 0),
    lateness: new Distribution(found.map(({ lateness }) => lateness)),
  };
}

/** The measurements of one round. */
export interface RoundSamples {
  /** Each write is a batch. */
  readonly propagation: readonly Samples[];
  readonly unseen: number;
  readonly lateness: Samples;
}

/** Finds when each node saw each write. Seeing a later write of the same node counts as well. */
export function samplesOf(recordings: readonly NodeRecording[]): RoundSamples {
  let unseen = 0;
  const propagation: Samples[] = [];
  const lateness: Weighted[] = [];
  for (const { name, planned, writes } of recordings) {
    const dueAtMs = new Map(planned.map(({ sequence, atMs }) => [sequence, atMs]));
    for (const { sequence, calledAtMs, returnedAtMs } of writes) {
      const batch: Weighted[] = [];
      for (const reader of recordings) {
        if (reader.name === name) continue;
        const seen = reader.seen.find((at) => at.writer === name && at.sequence >= sequence);
        if (seen === undefined) unseen += 1;
        const ms = seen === undefined ? Number.POSITIVE_INFINITY : seen.atMs - returnedAtMs;
        batch.push({ value: ms, count: 1 });
      }
      propagation.push(batch);
      lateness.push({ value: calledAtMs - (dueAtMs.get(sequence) ?? calledAtMs), count: 1 });
    }
  }
  return { propagation, unseen, lateness };
}
