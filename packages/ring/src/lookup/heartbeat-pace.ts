import type { InstanceDesc } from '../model/instance.ts';
import type { SeenHeartbeats } from './seen-heartbeats.ts';

/** The ratio of heartbeat timeout to period, as with Mimir's defaults of 1 minute and 15 seconds. */
export const HEARTBEATS_PER_TIMEOUT = 4;

/** The heartbeat timeout for a given period: the default, or four periods if the default is shorter than two periods. R-52 */
function timeoutFor(periodMs: number, defaultMs: number): number {
  return 2 * periodMs > defaultMs ? periodMs * HEARTBEATS_PER_TIMEOUT : defaultMs;
}

/** Derives the heartbeat timeout of somebody else's ring from the median period of its instances. R-92 */
export class HeartbeatPace {
  readonly #defaultMs: number;
  readonly #guessMs: (instances: readonly InstanceDesc[]) => number;
  /** What {@link #measuredMs} was derived from. */
  #basis = { periodChanges: 0, size: 0 };
  #measuredMs: number | undefined;

  /** @param guessMs the timeout until a period is known */
  constructor(defaultMs: number, guessMs: (instances: readonly InstanceDesc[]) => number) {
    this.#defaultMs = defaultMs;
    this.#guessMs = guessMs;
  }

  timeoutMs(seen: SeenHeartbeats, instances: readonly InstanceDesc[]): number {
    const { periodChanges } = seen;
    if (periodChanges !== this.#basis.periodChanges || instances.length !== this.#basis.size) {
      this.#basis = { periodChanges, size: instances.length };
      const periods = instances.flatMap(({ id }) => seen.get(id)?.periodMs ?? []);
      const medianMs = periods.sort((a, b) => a - b)[periods.length >> 1];
      if (medianMs !== undefined) this.#measuredMs = timeoutFor(medianMs, this.#defaultMs);
    }
    return this.#measuredMs ?? this.#guessMs(instances);
  }
}
