import { errorMessage, MlError } from '@ml/runtime';
import { seconds } from '../../format.ts';
import type { ProgramCheck } from '../../report/program-html.ts';
import type { SimulateOptions } from '../../world/program/options.ts';
import { prepareSimulation, type Simulation } from '../../world/program/simulation.ts';

/** A check at the end of a run. It throws, or returns false, if something is wrong. */
export interface FinalCheck {
  readonly text: string;
  run(sim: Simulation): unknown;
}

/** A program's run through a production life. */
export interface CheckedRun {
  readonly sim: Simulation;
  readonly checks: readonly ProgramCheck[];
}

/**
 * Starts a program, puts it through `life`, and checks the invariants of every program, then `own`.
 * @throws {SimUsageError} for a wrong option, or a program that does not compile
 */
export async function runAndCheck(
  options: SimulateOptions,
  life: (sim: Simulation) => Promise<void>,
  own: readonly FinalCheck[],
): Promise<CheckedRun> {
  const { sim, started } = await prepareSimulation(options);
  const runs = await check(sim, {
    text: options.allowCrashes ? 'the program starts' : 'no replica crashes or exits by itself',
    run: () => started.then(() => life(sim)),
  });
  const checks = [runs];
  if (!runs.held) return { sim, checks };
  const joins = sim.replicas.some(({ members }) => members !== undefined);
  const stops = sim.record().lives.some(({ stoppingMs }) => stoppingMs !== undefined);
  for (const each of [...(stops ? [SHUTS_DOWN] : []), ...(joins ? [CONVERGES] : []), ...own]) {
    checks.push(await check(sim, each));
  }
  return { sim, checks };
}

const SHUTS_DOWN: FinalCheck = {
  text: 'every replica exits within its grace period',
  run(sim) {
    const { lives, faults } = sim.record();
    for (const { replica, stoppingMs, endMs = 0, end } of lives) {
      if (stoppingMs === undefined || end !== 'SIGKILL') continue;
      const wasHit = faults.some(
        (fault) =>
          fault.replicas.includes(replica) &&
          fault.startMs < endMs &&
          (fault.endMs ?? endMs) > stoppingMs,
      );
      if (wasHit) continue;
      throw new Error(
        `${replica} got SIGTERM at ${seconds(stoppingMs)} and still ran ${seconds(endMs - stoppingMs)} later: close its servers, timers and cluster, or call process.exit()`,
      );
    }
  },
};

const CONVERGES: FinalCheck = {
  text: 'all replicas see exactly each other at the end',
  run({ replicas }) {
    const ids = replicas.map(({ memberId }) => memberId);
    for (const { name, members = [] } of replicas) {
      const seen = ids.filter((id) => id !== undefined && members.includes(id)).length;
      if (seen === ids.length && members.length === seen) continue;
      throw new Error(
        `${name} sees ${seen} of ${ids.length} replicas, and ${members.length - seen} other members: does the option join name the others?`,
      );
    }
  },
};

async function check(sim: Simulation, { text, run }: FinalCheck): Promise<ProgramCheck> {
  try {
    return { text, held: (await run(sim)) !== false, atMs: sim.now };
  } catch (error) {
    if (MlError.is(error, 'ML_SIM_USAGE')) throw error;
    return { text, held: false, atMs: sim.now, detail: errorMessage(error) };
  }
}
