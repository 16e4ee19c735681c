/** How long a supervisor waits before it restarts a process, by the number of its earlier crashes: from 1 s to 30 s. */
export function restartBackoffMs(earlierCrashes: number): number {
  return Math.min(1000 * 2 ** earlierCrashes, 30_000);
}
