import type { Runtime, Timers } from '@ml/runtime';
import type { VirtualNode } from '@ml/runtime/virtual';

/** Turns that wait for a slow CPU. Packets beyond them are lost, as when the buffer of a socket is full. */
const MAX_WAITING = 10_000;

/**
 * The CPU of a node. Normally it handles packets, streams and timers in no virtual time. A slow one takes
 * {@link turnMs} for each of them, one after the other.
 */
export class Cpu {
  readonly #node: VirtualNode;
  #turnMs = 0;
  #busyUntil = 0;
  #waiting = 0;

  constructor(node: VirtualNode) {
    this.#node = node;
  }

  /** Virtual milliseconds for each turn. Timers that are already set get slow when they are set again. */
  get turnMs(): number {
    return this.#turnMs;
  }

  set turnMs(ms: number) {
    this.#turnMs = ms;
  }

  /** Whether turns have to wait. */
  get slow(): boolean {
    return this.#turnMs > 0 || this.#waiting > 0;
  }

  /** Number of turns that wait. */
  get waiting(): number {
    return this.#waiting;
  }

  /** Runs a turn after those that wait already. Returns false when too many wait, and the turn is lost. */
  enqueue(run: () => void): boolean {
    if (this.#waiting >= MAX_WAITING) return false;
    const { clock, timers } = this.#node;
    const now = clock.now();
    this.#busyUntil = Math.max(now, this.#busyUntil) + this.#turnMs;
    this.#waiting += 1;
    timers.after(this.#busyUntil - now, () => {
      this.#waiting -= 1;
      run();
    });
    return true;
  }
}

/** A runtime whose timers wait for a slow CPU. */
export function runtimeOn(cpu: Cpu, runtime: Runtime): Runtime {
  const { timers } = runtime;
  const slowed = (run: () => void): (() => void) => {
    return () => {
      // Unlike a packet, a timer must not get lost. If too many turns wait, it runs at once.
      if (!cpu.slow || !cpu.enqueue(run)) run();
    };
  };
  const slowable: Timers = {
    after: (ms, run) => timers.after(ms, cpu.slow ? slowed(run) : run),
    every: (ms, run, options) => timers.every(ms, slowed(run), options),
  };
  return { ...runtime, timers: slowable };
}
