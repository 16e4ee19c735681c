/** Real milliseconds, to show how fast a simulation is. Simulated code must not use it. */
export function wallMs(): number {
  return performance.now();
}
