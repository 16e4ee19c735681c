import type { Timers } from './runtime.ts';

const counterparts = new WeakMap<Timers, Timers>();

/** Timers whose `after()` fires in real time too, if a test's fake timers are not advanced. Virtual timers are returned as they are. */
export function unfakedTimers(timers: Timers): Timers {
  return counterparts.get(timers) ?? timers;
}

export function setUnfakedTimers(timers: Timers, unfaked: Timers): void {
  counterparts.set(timers, unfaked);
}

/** Resolves in a later turn of the event loop, also under a test's fake timers. */
export function nextTurn({ timers }: { readonly timers: Timers }): Promise<void> {
  return new Promise((resolve) => void unfakedTimers(timers).after(0, resolve));
}
