/** Clusters whose members all join the first one. Faults can keep them from ever meeting, so they get restarts instead. */
import { seededRandom } from '@ml/runtime';
import { wrong } from '../../../apps/sim/src/swarm/program/guarantees/ring-rules.ts';
import type { Rule } from '../../../apps/sim/src/swarm/program/guarantees/watch.ts';
import type { Simulation } from '../../../apps/sim/src/world/program/simulation.ts';

const RESTARTS = 4;
/** Longer than from one sample to the next, or the rules would take the two processes for one. */
const AWAY_MS = [510, 510, 1000, 5000, 45_000];

/** The environment of worker.mjs, for one seed in eight. */
export function drawSoleSeed(seed: number) {
  const random = seededRandom(seed).fork('sole seed');
  if (random.int(8) > 0) return undefined;
  const JOIN = `${random.int(2) === 0 ? '127.0.0.1' : '10.0.0.1'}:9000`;
  return { JOIN, FIRST_PORT: '9000', ROLES: 'i', PERSISTENT: 'true' };
}

/** Stops or kills a replica, mostly the seed, and starts it again. */
export async function restartInTurn(sim: Simulation, seed: number): Promise<void> {
  const random = seededRandom(seed).fork('restarts');
  for (let done = 0; done < RESTARTS; done++) {
    const name = `node-${random.int(3) === 0 ? random.int(sim.size) : 0}`;
    if (random.int(2) === 0) sim.kill(name);
    else await sim.stop(name);
    await sim.advance(AWAY_MS[random.int(AWAY_MS.length)] ?? 0);
    await sim.start(name);
    await sim.advance(6000 + random.int(20_000));
  }
}

export const RESTART_RULE: Rule = {
  text: "a member that restarts reads the cluster's values",
  *judge({ network: { processes } }) {
    for (const one of processes) {
      const isRestart = processes.find(({ replica }) => replica === one.replica) !== one;
      if (isRestart && Object(one.joins.kv).wasEmpty)
        yield wrong(`${one.owner.name} read a value as absent`, 0);
    }
  },
};
