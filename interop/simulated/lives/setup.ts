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

const STRAINING_STEPS = ['restart', 'restartSeeds', 'burst', 'bill'] as const;
/** Calls that only some programs make. */
const RARE_CALLS = ['deleteUnseen', 'setDefault'] as const;

export type Step = (typeof STEPS | typeof STRAINING_STEPS)[number];
export type Setup = ReturnType<typeof setupOf>;

export function pick<T>(random: Random, items: readonly T[]): T {
  return items[random.int(items.length)] as T;
}

/** A life under strain: the seeds may be few of the pods, the queues tiny, and most members without values. */
export function setupOf(seed: number) {
  const plain = plainSetupOf(seed);
  const random = seededRandom(seed).fork('strain');
  const oneOf = <T>(...items: T[]) => pick(random, items);
  const half = <T>(items: readonly T[]) => items.filter(() => random.int(2) === 0);
  const seedCount = oneOf(0, 0, 0, 0, 1, 2, 2);
  return {
    ...plain,
    ...(seedCount > 0 && { join: ['seeds'], seedCount, replicas: oneOf(3, 4) }),
    valuelessCount: oneOf(2, 8),
    queues: oneOf(plain.queues, {
      maxQueuedMessages: 16,
      receivedQueueSize: 8,
      perKeyQueueSize: 8,
    }),
    steps: [...plain.steps, ...half(STRAINING_STEPS)],
    calls: half(RARE_CALLS),
  };
}

/** The life of {@link setupOf} without its strain. */
export function plainSetupOf(seed: number) {
  const random = seededRandom(seed).fork('life');
  const oneOf = <T>(...items: T[]) => pick(random, items);
  const steps: Step[] = STEPS.filter((step) => random.int(2) === 0 || step === 'rollout');
  return {
    seed,
    replicas: oneOf(1, 1, 2, 2, 3, 3, 4),
    /** The Services that pods join: of all pods, also of the ready ones, or of two seeds that hold no values. Under strain, also of a few pods, the `seeds`. */
    join: oneOf(['all'], ['all', 'ready'], ['all', 'ready'], ['valueless']),
    /** How many pods the Service `seeds` lists. */
    seedCount: 0,
    /** How many members hold no values, if the pods join two of those. */
    valuelessCount: 2,
    queues: {},
    calls: [] as (typeof RARE_CALLS)[number][],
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
