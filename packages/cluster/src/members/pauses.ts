import { onAbort, type Runtime } from '@ml/runtime';

const TICK_MS = 400;
/** A tick can be this late in a process that is only busy. */
const JITTER_MS = 100;
/** The others declare a member dead after 1.8 s of silence at the earliest. */
const PAUSE_MS = 1500;

/** `paused`: the others may have declared this member dead. `declaredDead`: one of them says that it has. */
export type Absence = 'paused' | 'declaredDead';

/** Tells the features when the other members may have gone on without this one. */
export class PauseDetector {
  readonly #runtime: Runtime;
  readonly #signal: AbortSignal;
  readonly #watchers: ((absence: Absence) => void)[] = [];
  #tickedAt: number;
  /** The last tick, or the last report of a pause. */
  #awakeAt: number = Number.POSITIVE_INFINITY;
  #runningMs = 0;

  constructor(runtime: Runtime, signal: AbortSignal) {
    this.#runtime = runtime;
    this.#signal = signal;
    this.#tickedAt = runtime.clock.now();
  }

  start(): void {
    const ticks = this.#runtime.timers.every(TICK_MS, () => {
      const now = this.now();
      this.#runningMs = this.runningMs(now);
      this.#tickedAt = now;
      this.#awakeAt = now;
    });
    this.#awakeAt = this.#runtime.clock.now();
    onAbort(this.#signal, () => {
      ticks[Symbol.dispose]();
      this.#awakeAt = Number.POSITIVE_INFINITY;
    });
  }

  watch(watcher: (absence: Absence) => void): void {
    this.#watchers.push(watcher);
  }

  /** The monotonic time. It reports a pause first, so call it before using state that a pause makes stale. */
  now(): number {
    const now = this.#runtime.clock.now();
    if (now - this.#awakeAt > PAUSE_MS) {
      this.#awakeAt = now;
      this.#report('paused');
    }
    return now;
  }

  /**
   * A clock that leaves out pauses, at the monotonic time `now`. After a pause, timers fire before the messages that
   * arrived meanwhile are read, so by any other clock every peer would seem silent.
   */
  runningMs(now: number): number {
    return this.#runningMs + Math.min(now - this.#tickedAt, TICK_MS + JITTER_MS);
  }

  declaredDead(): void {
    this.#report('declaredDead');
  }

  #report(absence: Absence): void {
    for (const watcher of this.#watchers) watcher(absence);
  }
}
