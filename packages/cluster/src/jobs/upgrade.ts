import { isRecord } from '@ml/runtime';
import { CLOCK_SKEW_MS, keyOf, type RunId } from './core/run.ts';

/** Release f3c18ef rebroadcasts a run for 5 s, so it makes up for a shorter gap. */
const REPEATED_MS = 3000;
/** Longer than a call can wait. */
const REMEMBER_MS = 600_000;

/**
 * What processes with another protocol may have run, so that this one never repeats it.
 *
 * Release f3c18ef announces its runs to everyone who has greeted it. A run that none of its processes has announced by the
 * time that they have all left did not start, and can start late.
 */
export class Upgrade {
  /** Runs that are due earlier may have started unannounced. Unix milliseconds. */
  #blindUntil = 0;
  readonly #announced = new Map<string, RunId & { readonly done: boolean }>();

  /** Until this time, runs could start without an announcement reaching this process. */
  wasBlind(unixMs: number): void {
    this.#blindUntil = Math.max(this.#blindUntil, unixMs + CLOCK_SKEW_MS);
  }

  /** Takes a message of release f3c18ef. */
  hear(message: Readonly<Record<string, unknown>>, unixMs: number): void {
    const { type, runs } = message;
    // It also sends this to a member that it had lost, and had stopped informing.
    if (type === 'voters') this.#blindUntil = Math.max(this.#blindUntil, unixMs - REPEATED_MS);
    for (const run of Array.isArray(runs) ? runs : []) {
      const { job, at, done } = isRecord(run) ? run : { job: 0, at: 0, done: 0 };
      if (typeof job !== 'string' || typeof at !== 'number') continue;
      this.#announced.set(keyOf({ job, at }), { job, at, done: done === true });
    }
    for (const [key, { at, done }] of this.#announced) {
      if (at > unixMs - REMEMBER_MS) break;
      if (done) this.#announced.delete(key);
    }
  }

  isAnnounced(run: RunId): boolean {
    return this.#announced.has(keyOf(run));
  }

  isUnknown({ at }: RunId): boolean {
    return at < this.#blindUntil;
  }

  /** The runs whose end was never announced. Each is returned once. */
  takeUnfinished(): readonly RunId[] {
    const unfinished = [...this.#announced.values()].filter(({ done }) => !done);
    for (const run of unfinished) this.#announced.set(keyOf(run), { ...run, done: true });
    return unfinished;
  }
}
