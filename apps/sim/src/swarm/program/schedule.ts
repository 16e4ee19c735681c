import { type Random, seededRandom } from '@ml/runtime';
import { assertNever } from '@ml/runtime/internal';
import { SimUsageError } from '../../errors.ts';
import { RECOVERY_MS } from '../../world/program/disruption.ts';
import type { Simulation } from '../../world/program/simulation.ts';
import { hasRing } from './guarantees/ring-sample.ts';
import type { Action, Mode, Step } from './steps.ts';

/** The verbs of every random schedule. Their order decides what a seed draws, and so what a stored replay means. */
const VERBS = [
  'deploy',
  'blueGreen',
  'scale',
  'replaceMachine',
  'crashLoop',
  'pause',
  'partition',
  'breakLink',
  'clockSkew',
  'breakDns',
] as const;
/** These are drawn as extra steps, from random numbers of their own, so that stored replays keep their steps. */
const EXTRA_VERBS = ['slowCpu', 'breakFake'] as const;
/** The same holds for these, which aim at the instants when a replica has unfinished work. */
const AIMED_VERBS = ['killAfterCall', 'killAfterResponse'] as const;
/** By default, only a program with a ring gets these. */
const CONNECTION_VERBS = ['silenceConnections', 'blockInbound'] as const;
const ALIASES = { blockEventLoop: 'pause', stepClock: 'clockSkew' } as const;

type CurrentVerb =
  | (typeof VERBS | typeof EXTRA_VERBS | typeof AIMED_VERBS | typeof CONNECTION_VERBS)[number]
  | 'overload';

/** A kind of step in a random fault schedule. `blockEventLoop` and `stepClock` are earlier names of `pause` and `clockSkew`. */
export type Verb = CurrentVerb | keyof typeof ALIASES;

/** Every {@link Verb}. */
export const VERB_NAMES: readonly Verb[] = [
  ...VERBS,
  ...EXTRA_VERBS,
  ...AIMED_VERBS,
  ...CONNECTION_VERBS,
  'overload',
  'blockEventLoop',
  'stepClock',
];

/** From a hiccup to an outage that outlasts most timeouts. */
const FAULT_MS = [2000, 5000, 15_000, 15_000, 45_000, 45_000, 400_000];
const PAUSE_MS = [1000, 5000, 15_000];
const CLOCK_STEP_MS = [-3_600_000, -90_000, -2000, 2000, 90_000, 3_600_000];
const TURN_MS = [5, 20, 100];
const OVERLOADED_TURN_MS = [100, 1000, 3000, 5000];
/** Longer than a client waits. */
const SILENCE_MS = 15_000;
/** Long enough to see what has not recovered. */
const AFTER_AIMED_MS = RECOVERY_MS + 10_000;
const AIMED_STEPS = 3;
/** How many faults with a change of members a ring gets on top. */
const OVERLAPS = 3;
const OVERLAP_FAULTS = [
  ...CONNECTION_VERBS,
  'pause',
  'partition',
  'breakLink',
  'breakDns',
  'clockSkew',
] as const;
const OVERLAP_CHANGES = ['scale', 'scale', 'crashLoop', 'replaceMachine'] as const;
/** From a fault's start to the change, and from there to its end. After 40 s a silent member has been declared dead. */
const OVERLAP_MS = [0, 1000, 5000, 20_000, 40_000];
const MODES: readonly Mode[] = ['drop', 'reject', 'one-way'];

/** The verbs that make sense for a program: new machines never find fixed addresses again, and DNS may not be in use. */
function suitable(
  verbs: readonly CurrentVerb[],
  { discovery, fakes }: Simulation,
): readonly CurrentVerb[] {
  return verbs.filter((verb) => {
    if (verb === 'breakFake') return fakes.length > 0;
    if (verb === 'breakDns') return discovery.dns;
    return !discovery.fixed || (verb !== 'blueGreen' && verb !== 'replaceMachine');
  });
}

/** A little of everything, in an order that is easy to read in a report. */
export function defaultSchedule(sim: Simulation): readonly Step[] {
  const replicas = sim.replicas.length;
  const thenMs = 30_000;
  const steps: readonly Step[] = [
    { verb: 'deploy', surge: 1, thenMs },
    { verb: 'scale', to: replicas + 2, thenMs },
    { verb: 'scale', to: replicas, thenMs },
    { verb: 'crashLoop', at: 0, thenMs },
    { verb: 'pause', at: 1, forMs: 10_000, thenMs },
    { verb: 'slowCpu', at: 2, turnMs: 20, forMs: 10_000, thenMs },
    { verb: 'partition', at: 0, size: 1, mode: 'drop', forMs: 30_000, thenMs: 60_000 },
    { verb: 'silenceConnections', at: 0, size: 1, direction: 'both', thenMs },
    { verb: 'blockInbound', at: 1, size: 1, mode: 'drop', forMs: 70_000, thenMs: 110_000 },
    { verb: 'breakDns', fault: 'down', forMs: 15_000, thenMs },
    { verb: 'replaceMachine', at: 0, thenMs },
    { verb: 'blueGreen', thenMs },
  ];
  const verbs = suitable(
    [...VERBS, ...EXTRA_VERBS, ...(hasRing(sim) ? CONNECTION_VERBS : [])],
    sim,
  );
  return steps.filter(({ verb }) => verbs.includes(verb));
}

/** How many steps a schedule of the default verbs can have beyond those that were asked for. */
export function extraSteps(steps: number): number {
  return Math.ceil(steps / 3) + AIMED_STEPS + 2 * OVERLAPS;
}

/** The schedule of a seed. Each step has the number by which a replay names it. */
export function drawSchedule(
  sim: Simulation,
  seed: number,
  { verbs, steps }: { readonly verbs: readonly Verb[] | undefined; readonly steps: number },
): readonly (Step & { readonly number: number })[] {
  const replicas = Math.max(sim.size, 1);
  const chosen = verbs?.map((verb) =>
    verb === 'blockEventLoop' || verb === 'stepClock' ? ALIASES[verb] : verb,
  );
  const lacksFake = chosen?.find((verb) => verb === 'breakFake' || verb === 'killAfterCall');
  if (lacksFake !== undefined && sim.fakes.length === 0) {
    throw new SimUsageError(
      `the verb ${lacksFake} needs a fake in the option replace, or postgres`,
    );
  }
  const wanted = { verbs: chosen ?? suitable(VERBS, sim), steps, replicas };
  const schedule = randomSchedule(seededRandom(seed).fork('life'), wanted).map((step, at) => ({
    number: at + 1,
    ...step,
  }));
  if (chosen !== undefined) return schedule;
  const random = seededRandom(seed).fork('extra steps');
  const extra = {
    verbs: suitable(EXTRA_VERBS, sim),
    steps: Math.ceil(steps / 3),
    replicas,
  };
  const insert = (step: Step): void => {
    schedule.splice(random.int(schedule.length + 1), 0, { number: schedule.length + 1, ...step });
  };
  for (const step of randomSchedule(random, extra)) insert(step);
  for (const action of aimedActions(random, sim)) insert({ ...action, thenMs: AFTER_AIMED_MS });
  const overlaps = hasRing(sim) ? overlappingSteps(sim, seed) : [];
  return [
    ...schedule,
    ...overlaps.map((step, at) => ({ number: schedule.length + at + 1, ...step })),
  ];
}

/** Faults, during each of which replicas start, stop or crash. A third of them last until the next has begun. @internal */
export function overlappingSteps(sim: Simulation, seed: number): readonly Step[] {
  const random = seededRandom(seed).fork('overlaps');
  const draw = (verbs: readonly CurrentVerb[]): Action =>
    randomAction(random, pick(random, suitable(verbs, sim)), Math.max(sim.size, 1));
  return Array.from({ length: OVERLAPS }, (): readonly Step[] => {
    const fault = draw(OVERLAP_FAULTS);
    // A start has the most ways to go wrong.
    const change: Action = random.int(5) < 2 ? { verb: 'scale' } : draw(OVERLAP_CHANGES);
    const [beforeMs, afterMs] = [pick(random, OVERLAP_MS), 1000 + pick(random, OVERLAP_MS)];
    return [
      { ...fault, ...('forMs' in fault && { forMs: beforeMs + afterMs }), thenMs: beforeMs },
      { ...change, thenMs: random.int(3) === 0 ? afterMs / 2 : afterMs + pick(random, PAUSE_MS) },
    ];
  }).flat();
}

/** At most {@link AIMED_STEPS}. Chance alone would need many seeds to find what these do. */
function aimedActions(random: Random, { fakes, servesHttp }: Simulation): readonly Action[] {
  const silence = { verb: 'breakFake', fault: 'partition', size: 0, forMs: SILENCE_MS } as const;
  const ofFakes = [randomAction(random, 'killAfterCall', 1), { at: random.int(1000), ...silence }];
  return [
    ...(fakes.length > 0 ? ofFakes : []),
    ...(servesHttp ? [randomAction(random, 'killAfterResponse', 1)] : []),
  ];
}

/** Random steps. Each schedule uses a random subset of the verbs, which finds more than always using all (swarm testing). */
function randomSchedule(
  random: Random,
  wanted: {
    readonly verbs: readonly CurrentVerb[];
    readonly steps: number;
    readonly replicas: number;
  },
): readonly Step[] {
  const verbs = random.shuffle(wanted.verbs).slice(0, 1 + random.int(wanted.verbs.length));
  return Array.from({ length: wanted.steps }, () => {
    const action = randomAction(random, pick(random, verbs), wanted.replicas);
    const outlasts = 'forMs' in action && random.int(3) > 0 ? action.forMs : 0;
    return { ...action, thenMs: outlasts + pick(random, PAUSE_MS) };
  });
}

function randomAction(random: Random, verb: CurrentVerb, replicas: number): Action {
  const at = random.int(1000);
  const forMs = pick(random, FAULT_MS);
  switch (verb) {
    case 'deploy':
      return { verb, surge: pick(random, [0, 1, 1, 2]) };
    case 'blueGreen':
      return { verb };
    case 'scale':
      return { verb, to: 1 + random.int(Math.min(2 * replicas, replicas + 5, 200)) };
    case 'replaceMachine':
    case 'crashLoop':
      return { verb, at };
    case 'killAfterCall':
    case 'killAfterResponse':
      return { verb, skips: [1, 2, 3].map(() => random.int(8)) };
    case 'pause':
      return { verb, at, forMs };
    case 'partition':
    case 'breakLink':
      return { verb, at, forMs, size: 1 + random.int(replicas), mode: pick(random, MODES) };
    case 'blockInbound':
      return {
        verb,
        at,
        forMs,
        size: pick(random, [1, 1, 2, replicas]),
        mode: pick(random, ['drop', 'reject']),
      };
    case 'silenceConnections':
      return {
        verb,
        at,
        size: pick(random, [1, replicas]),
        direction: pick(random, ['send', 'receive', 'both']),
      };
    case 'clockSkew':
      return { verb, at, forMs, byMs: pick(random, CLOCK_STEP_MS) };
    case 'slowCpu':
      return { verb, at, forMs, turnMs: pick(random, TURN_MS) };
    case 'overload':
      return {
        verb,
        at,
        forMs,
        size: 1 + random.int(replicas),
        turnMs: pick(random, OVERLOADED_TURN_MS),
      };
    case 'breakFake':
      return {
        verb,
        at,
        forMs,
        size: random.int(2) * random.int(replicas),
        fault: pick(random, ['slow', 'down', 'down', 'partition']),
      };
    case 'breakDns':
      return { verb, forMs, fault: pick(random, ['stale', 'partial', 'down']) };
    default:
      return assertNever(verb);
  }
}

function pick<const T>(random: Random, items: readonly T[]): T {
  return items[random.int(items.length)] as T; // the index is in range
}
