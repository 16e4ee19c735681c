/** Rounds to whole microseconds, the resolution of the virtual clock. A run would wait for ever for any other time. */
export function roundToTick(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
