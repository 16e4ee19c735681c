import type { Timer, Timers } from './runtime.ts';

/** Enough for a TLS handshake, a request and its response. */
const EXCHANGE_TURNS = 8;

/**
 * Timers for I/O timeouts: `after` fires `turns` turns of the event loop past its deadline. That costs an idle process
 * microseconds. A busy one needs a turn for each step of an exchange, and would otherwise blame its peer for its own lag.
 */
export function withGraceTurns(timers: Timers, turns: number = EXCHANGE_TURNS): Timers {
  return {
    after(ms: number, run: () => void): Timer {
      let left = turns;
      const step = (): void => {
        if (left-- > 0) timer = timers.after(0, step);
        else run();
      };
      let timer = timers.after(ms, step);
      const cancel = (): void => timer[Symbol.dispose]();
      return { deadline: timer.deadline, [Symbol.dispose]: cancel };
    },
    every: (ms, run, options) => timers.every(ms, run, options),
  };
}
