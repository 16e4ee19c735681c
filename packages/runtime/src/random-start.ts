import type { Runtime } from './runtime.ts';

/** Calls `run` at a random time of the first interval, then once per interval, so that members do not act in step. */
export function everyFromRandomStart(
  { timers, random }: Pick<Runtime, 'timers' | 'random'>,
  intervalMs: number,
  run: () => void,
): Disposable {
  let timer: Disposable = timers.after((1 - random.float()) * intervalMs, () => {
    timer = timers.every(intervalMs, run);
    run();
  });
  return { [Symbol.dispose]: () => timer[Symbol.dispose]() };
}
