/** A member that restarts while it cannot reach its cluster must not take itself for the first. */
import { seededRandom } from '@ml/runtime';
import type { Observed } from '../../../apps/sim/src/swarm/program/guarantees/connectivity.ts';
import { wrong } from '../../../apps/sim/src/swarm/program/guarantees/ring-rules.ts';
import type { Rule } from '../../../apps/sim/src/swarm/program/guarantees/watch.ts';
import type { Simulation } from '../../../apps/sim/src/world/program/simulation.ts';

/** Beyond `joinWaitMs`, and every other limit of the join. */
const CUT_OFF_MS = 75_000;
/** With fewer, the silent seeds would not be the majority. */
const MIN_REPLICAS = 3;

/** The environment of worker.mjs, for one seed in four. */
export function drawCutOff(seed: number) {
  return seededRandom(seed).fork('cut off').int(4) === 0 ? { CUT_OFF: 'true' } : undefined;
}

/** The last step of one run, and the rules that judge it. */
export class CutOff {
  #victim: { name: string; sinceMs: number } | undefined;
  #isHealed: boolean = false;

  readonly rules: readonly Rule[] = [
    {
      text: 'a member that is cut off from its start reads no value as absent',
      judge: ({ network }) =>
        network.processes
          .filter((one) => this.#isNewcomer(one) && Object(one.joins.kv).wasEmpty)
          .map(({ owner }) => wrong(`${owner.name} read a value as absent`, 0)),
    },
    {
      text: 'an instance that is cut off from its start owns no key',
      judge: ({ rings }) =>
        rings
          .flat()
          .filter(({ member }) => !this.#isHealed && this.#isNewcomer(member))
          .filter(({ isReady, ring }) => isReady || Object(ring.joined).running?.size > 0)
          .map(({ member }) => wrong(`${member.owner.name} had a ring of its own`, 0)),
    },
  ];

  /** @param mayBeVictim whether the replica with this name is an instance of the checkout under test */
  async run(sim: Simulation, mayBeVictim: (name: string) => boolean, settleMs: number) {
    const pick = () => sim.replicas.map(({ name }) => name).find(mayBeVictim);
    while (sim.size < MIN_REPLICAS || pick() === undefined) await sim.scale(sim.size + 1);
    await sim.advance(settleMs);
    const name = pick() as string;
    sim.kill(name);
    sim.partition([name]);
    await sim.advance(1000);
    this.#victim = { name, sinceMs: sim.now };
    await Promise.all([sim.start(name), sim.advance(CUT_OFF_MS).then(() => this.#heal(sim))]);
    await sim.advance(settleMs);
  }

  #heal(sim: Simulation): void {
    this.#isHealed = true;
    sim.heal();
  }

  #isNewcomer({ replica, lifetime }: Observed): boolean {
    return replica.name === this.#victim?.name && lifetime.startMs >= this.#victim.sinceMs;
  }
}
