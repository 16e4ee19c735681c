/** What a seed draws for a whole life. Each seed leaves out about half of the steps, so that the others happen often. */
import { type Random, seededRandom } from '@ml/runtime';

const STEPS = [
  'rollout',
  'blockedRollout',
  'changeCalls',
  'changeSchema',
  'scale',
  'restore',
  'stopAll',
  'crash',
  'partition',
  'pause',
  'stepClock',
  'manyDeletes',
  'fill',
  'cleanUp',
] as const;

export type Step = (typeof STEPS)[number];
export type Setup = ReturnType<typeof setupOf>;

export function pick<T>(random: Random, items: readonly T[]): T {
  return items[random.int(items.length)] as T;
}

export function setupOf(seed: number) {
  const random = seededRandom(seed).fork('life');
  const oneOf = <T>(...items: T[]) => pick(random, items);
  const steps = STEPS.filter((step) => random.int(2) === 0 || step === 'rollout');
  return {
    seed,
    replicas: oneOf(1, 1, 2, 2, 3, 3, 4),
    /** The Services that pods join: of all pods, also of the ready ones, or of two seeds that hold no values. */
    join: oneOf(['all'], ['all', 'ready'], ['all', 'ready'], ['valueless']),
    dnsCacheMs: oneOf(0, 5000, 30_000, 30_000),
    hasFiles: oneOf(true, true, false),
    hasTasks: steps.includes('changeCalls') || oneOf(true, false, false),
    /** How long an aborted task needs to end. */
    drainMs: oneOf(0, 500, 3000),
    limits: oneOf<{ maxKeys?: number; maxBytes?: number }>(
      {},
      { maxKeys: 50 },
      { maxBytes: 16_384 },
    ),
    /** How far a clock is off at most. */
    skewMs: steps.includes('stepClock') ? oneOf(0, 2000, 120_000) : 0,
    /** Whether the cluster begins on the previous release. */
    isUpgraded: random.int(5) === 0,
    steps,
  };
}
