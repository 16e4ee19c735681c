import { randomBytes } from 'node:crypto';
import { clearTimeout as clearNodeTimeout, setTimeout as setNodeTimeout } from 'node:timers';
import { DeadlineTimer, type Timeouts } from './deadline-timer.ts';
import { type Logger, loggerOf, silentLogger } from './log.ts';
import { checkOptions } from './options.ts';
import { seededRandom } from './random.ts';
import { checkDelay, repeatTimer } from './repeating-timer.ts';
import type { Clock, Runtime, Timer, Timers } from './runtime.ts';
import { setUnfakedTimers } from './unfaked-timers.ts';

/** Copied at load time, because fake timers can replace the exports of `node:timers` too. */
const real = { setTimeout: setNodeTimeout, clearTimeout: clearNodeTimeout };

/** Options of {@link nodeRuntime}. */
export interface NodeRuntimeOptions {
  /** Default: no log. */
  readonly log?: Logger | undefined;
  /** Seed of the random numbers. Default: a random one. */
  readonly seed?: bigint | number | undefined;
}

/** The runtime of a real process. Its timers keep the process alive. */
export function nodeRuntime(options: NodeRuntimeOptions = {}): Runtime {
  const log = options.log === undefined ? silentLogger : loggerOf(options.log);
  checkOptions('nodeRuntime', options, { log: true, seed: true });
  const random = seededRandom(options.seed ?? randomBytes(8).readBigUInt64LE());
  const clock = nodeClock();
  const timeouts: Timeouts<NodeJS.Timeout> = {
    clock,
    set: (run, ms) => setTimeout(run, ms),
    clear: (handle) => clearTimeout(handle),
  };
  const after: Timers['after'] = (ms, run) => {
    checkDelay(ms);
    return ms > 0 ? new DeadlineTimer(timeouts, ms, run) : nextTurn(clock, run);
  };
  const jitter = random.fork('timers');
  const timers: Timers = {
    after,
    every: (ms, run, repeat) => repeatTimer({ after, clock, random: jitter }, ms, run, repeat),
  };
  setUnfakedTimers(timers, {
    every: timers.every,
    after: (ms, run) => afterEither(timers, ms, run),
  });
  return { clock, timers, random, log };
}

/** Sets a timer that may be fake and a real one. The first to fire cancels the other. */
function afterEither(timers: Timers, ms: number, run: () => void): Timer {
  const cancel = (): void => {
    timer[Symbol.dispose]();
    real.clearTimeout(handle);
  };
  const fire = (): void => {
    cancel();
    run();
  };
  const [timer, handle] = [timers.after(ms, fire), real.setTimeout(fire, ms)];
  return { deadline: timer.deadline, [Symbol.dispose]: cancel };
}

/**
 * The clocks of the machine. The wall clock is paused until the running code returns to the event loop or awaits:
 * lookups in a ring ask for the time, and reading the clock would take about half of their own time.
 */
function nodeClock(): Clock {
  let unixMs: number | undefined;
  const forget = (): void => {
    unixMs = undefined;
  };
  return {
    now: monotonicMs,
    unixMs: () => {
      if (unixMs === undefined) {
        unixMs = Date.now();
        // queueMicrotask would create an AsyncResource each time.
        void Promise.resolve().then(forget);
      }
      return unixMs;
    },
  };
}

/** The source of {@link monotonicMs}, what is added to it, and the last result. */
const monotonic: { source: unknown; offsetMs: number; lastMs: number } = {
  source: performance.now,
  offsetMs: 0,
  lastMs: 0,
};

/**
 * Fake timers replace `performance.now` by a clock that starts at 0, and later put the real one back. This follows whichever
 * is installed, so that a test can advance it, but continues from the last reading.
 */
function monotonicMs(): number {
  const clock = performance;
  const ms = clock.now();
  if (clock.now !== monotonic.source || ms + monotonic.offsetMs < monotonic.lastMs) {
    monotonic.source = clock.now;
    // Whole milliseconds, so that rounding cannot end a fake timer just before its deadline.
    monotonic.offsetMs = Math.ceil(monotonic.lastMs - ms);
  }
  monotonic.lastMs = ms + monotonic.offsetMs;
  return monotonic.lastMs;
}

/** In the next turn of the event loop. The shortest setTimeout takes a millisecond, and wakes the process once more. */
function nextTurn(clock: Clock, run: () => void): Timer {
  const handle = setImmediate(run);
  return { deadline: clock.now(), [Symbol.dispose]: () => clearImmediate(handle) };
}
