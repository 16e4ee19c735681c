import type { Sample } from '../../checks/findings.ts';
import { least, most } from '../../checks/ring-figures.ts';
import type { Simulation } from '../../world/program/simulation.ts';

/** A replica that has run this long without joining is isolated. Before that it may be starting. */
const JOIN_GRACE_MS = 20_000;

/** Samples the views of a program's replicas. */
export class ProgramSampler {
  readonly #sim: Simulation;
  /** When each replica was last seen paused. It cannot join then. */
  readonly #pausedMs = new Map<string, number>();

  constructor(sim: Simulation) {
    this.#sim = sim;
  }

  take(atMs: number): Sample {
    const { replicas } = this.#sim;
    for (const { name, blocked } of replicas) if (blocked) this.#pausedMs.set(name, atMs);
    const live = replicas.filter(({ blocked }) => !blocked);
    const ids = new Set(live.flatMap(({ memberId }) => memberId ?? []));
    const views = live.flatMap(({ name, members }) => {
      if (members !== undefined) return [members];
      return atMs - this.#runsSinceMs(name) >= JOIN_GRACE_MS ? [[]] : [];
    });
    const sizes = views.map(({ length }) => length);
    const joined = live.filter(({ members }) => members !== undefined).length;
    return {
      atMs,
      live: live.length,
      joined,
      ready: joined,
      membersMin: least(sizes),
      membersMax: most(sizes),
      viewsEqual: views.every(
        (view) => view.length === ids.size && view.every((id) => ids.has(id)),
      ),
      isolated: joined > 0 && views.length > 1 ? sizes.filter((size) => size <= 1).length : 0,
      ...{ rings: 0, suspicions: 0, oldestHeartbeatMs: 0, instancesMin: 0, instancesMax: 0 },
      ...{ lookupsAgree: false, lookupsSucceed: false, queued: 0, bytesPerNodeS: 0 },
    };
  }

  #runsSinceMs(name: string): number {
    const life = this.#sim.journal.lives.findLast(({ replica }) => replica === name);
    return Math.max(life?.startMs ?? 0, this.#pausedMs.get(name) ?? 0);
  }
}
