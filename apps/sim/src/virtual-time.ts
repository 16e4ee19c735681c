/** Rounds to what the virtual clock can show: whole microseconds. A run never arrives at a time in between. */
export function roundToTick(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
