/** Measures a simulated cluster from outside. It sends nothing, so the run stays the same. */
import { Endpoint } from '../../../apps/sim/src/world/program/connection.ts';
import type { SupervisedReplica } from '../../../apps/sim/src/world/program/replica.ts';
import { internalsOf, type Simulation } from '../../../apps/sim/src/world/program/simulation.ts';
import { type Figures, noFigures } from './figures.ts';
import type { Writes } from './writes.ts';

export const KEYS = Array.from({ length: 40 }, (_, at) => `${at}-site`);
const SAMPLE_MS = 100;

type Process = SupervisedReplica['process'];

export class Meter {
  figures: Figures = noFigures();
  readonly #sim: Simulation;
  readonly #writes: Writes;
  readonly #ready = new Set<Process>();
  readonly #probes = new Set<{ aborts: number }>();
  readonly #write = Endpoint.prototype.write;

  constructor(sim: Simulation, writes: Writes) {
    this.#writes = writes;
    this.#sim = sim;
    sim.every(SAMPLE_MS, () => this.#sample());
    sim.onLog(({ stream, text }) => {
      if (stream === 'stderr' && /^\S/.test(text)) this.figures.warnings += 1;
    });
    // The simulated network keeps no count of bytes.
    Endpoint.prototype.write = new Proxy(this.#write, {
      apply: (write, endpoint, args) => {
        this.figures.kB += args[0].length / 1000;
        return Reflect.apply(write, endpoint, args);
      },
    });
  }

  reset(): void {
    this.figures = noFigures();
  }

  hasBeenReady(replica: SupervisedReplica): boolean {
    return this.#ready.has(replica.process);
  }

  [Symbol.dispose](): void {
    Endpoint.prototype.write = this.#write;
  }

  async #sample(): Promise<void> {
    // A paused process does no work, whatever it believes.
    const awake = internalsOf(this.#sim)
      .fleet.all.slice(1)
      .filter(({ state, blocked }) => state !== 'down' && !blocked)
      .map((one) => one.process);
    for (const one of awake) {
      if (this.#ready.has(one)) continue;
      const waitS = (this.#sim.now - one.lifetime.startMs) / 1000;
      this.figures.ready = Math.max(this.figures.ready, waitS);
      if (await isReady(one)) this.#ready.add(one);
    }
    for (const { joins, lifetime } of awake)
      for (const { figure, keys } of Object(joins.kv).probe?.reads.splice(0) ?? [])
        this.figures[figure] += this.#writes.lackedBy(keys, lifetime.startMs);
    const probes = awake.flatMap(({ joins }) => Object(joins.kv).probe ?? []);
    for (const probe of probes) this.#probes.add(probe);
    for (const probe of this.#probes) {
      this.figures.aborts += probe.aborts;
      probe.aborts = 0;
    }
    this.#count(
      'twoOwners',
      'noOwner',
      awake.filter((one) => this.#ready.has(one)).flatMap(ownedBy),
    );
    this.#count(
      'twoTasks',
      'noTask',
      probes.flatMap(({ plain }) => [...plain]),
    );
    this.#count(
      'twoOrdered',
      'noOrdered',
      probes.flatMap(({ ordered }) => [...ordered]),
    );
  }

  #count(twice: keyof Figures, none: keyof Figures, held: readonly string[]): void {
    const { size } = new Set(held);
    if (size < held.length) this.figures[twice] += SAMPLE_MS / 1000;
    if (size < KEYS.length) this.figures[none] += SAMPLE_MS / 1000;
  }
}

/** The manual's readiness probe. */
async function isReady({ lifetime, joins: { kv, rings } }: Process): Promise<boolean> {
  if (lifetime.readyMs === undefined || kv.waitingFor !== undefined) return false;
  return (await rings[0]?.joined.waitingFor().catch(() => 'closed')) === undefined;
}

/** The keys for which a process names itself as the owner. */
function ownedBy({ joins }: Process): string[] {
  const ring = joins.rings[0]?.joined;
  const own = ring?.lifecycler?.entry;
  if (own === undefined) return [];
  try {
    return KEYS.filter((key) => ring.owner(key).addr === own.addr);
  } catch (_noOwner) {
    return [];
  }
}
