import { assertNever, type Random, seededRandom } from '@ml/runtime';
import { SimUsageError } from '../../errors.ts';
import { seconds } from '../../format.ts';
import { RECOVERY_MS } from '../../world/program/disruption.ts';
import type { FakeFault } from '../../world/program/fakes.ts';
import type { LastingFault, LinkOptions } from '../../world/program/lasting-faults.ts';
import type { DnsFault } from '../../world/program/name-service.ts';
import type { Simulation } from '../../world/program/simulation.ts';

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
/** These are drawn as extra steps, from random numbers of their own, so that replays of earlier releases keep their steps. */
const EXTRA_VERBS = ['slowCpu', 'breakFake'] as const;
/** The same holds for these, which aim at the instants when a replica has unfinished work. */
const AIMED_VERBS = ['killAfterCall', 'killAfterResponse'] as const;
const ALIASES = { blockEventLoop: 'pause', stepClock: 'clockSkew' } as const;

type CurrentVerb = (typeof VERBS | typeof EXTRA_VERBS | typeof AIMED_VERBS)[number] | 'overload';

/** A kind of step in a random fault schedule. `blockEventLoop` and `stepClock` are earlier names of `pause` and `clockSkew`. */
export type Verb = CurrentVerb | keyof typeof ALIASES;

/** Every {@link Verb}. */
export const VERB_NAMES: readonly Verb[] = [
  ...VERBS,
  ...EXTRA_VERBS,
  ...AIMED_VERBS,
  'overload',
  'blockEventLoop',
  'stepClock',
];

type Mode = NonNullable<LinkOptions['mode']>;

/**
 * A step names replicas by their position among the running ones, modulo their number, so that it stays valid when the steps
 * before it are left out.
 */
type Action =
  | { readonly verb: 'deploy'; readonly surge: number }
  | { readonly verb: 'blueGreen' }
  | { readonly verb: 'scale'; readonly to: number }
  | { readonly verb: 'replaceMachine' | 'crashLoop'; readonly at: number }
  /** One kill for each entry, which says how many such moments pass first. */
  | { readonly verb: 'killAfterCall' | 'killAfterResponse'; readonly skips: readonly number[] }
  | { readonly verb: 'pause'; readonly at: number; readonly forMs: number }
  | {
      readonly verb: 'partition' | 'breakLink';
      readonly at: number;
      readonly size: number;
      readonly mode: Mode;
      readonly forMs: number;
    }
  | {
      readonly verb: 'clockSkew';
      readonly at: number;
      readonly byMs: number;
      readonly forMs: number;
    }
  | {
      readonly verb: 'slowCpu';
      readonly at: number;
      readonly turnMs: number;
      readonly forMs: number;
    }
  | {
      readonly verb: 'overload';
      readonly at: number;
      readonly size: number;
      readonly turnMs: number;
      readonly forMs: number;
    }
  | {
      readonly verb: 'breakFake';
      readonly at: number;
      /** How many replicas it affects; 0 for all. */
      readonly size: number;
      readonly fault: FakeFault;
      readonly forMs: number;
    }
  | { readonly verb: 'breakDns'; readonly fault: DnsFault; readonly forMs: number };

/** An action, and the time until the next one begins. A fault that lasts longer overlaps with it. */
export type Step = Action & { readonly thenMs: number };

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
    { verb: 'breakDns', fault: 'down', forMs: 15_000, thenMs },
    { verb: 'replaceMachine', at: 0, thenMs },
    { verb: 'blueGreen', thenMs },
  ];
  const verbs = suitable([...VERBS, ...EXTRA_VERBS], sim);
  return steps.filter(({ verb }) => verbs.includes(verb));
}

/** How many steps a schedule of the default verbs has beyond those that were asked for. */
export function extraSteps(steps: number): number {
  return Math.ceil(steps / 3) + AIMED_STEPS;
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
    steps: extraSteps(steps) - AIMED_STEPS,
    replicas,
  };
  const insert = (step: Step): void => {
    schedule.splice(random.int(schedule.length + 1), 0, { number: schedule.length + 1, ...step });
  };
  for (const step of randomSchedule(random, extra)) insert(step);
  for (const action of aimedActions(random, sim)) insert({ ...action, thenMs: AFTER_AIMED_MS });
  return schedule;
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

/** Takes the steps, heals what is still broken, and lets the cluster recover for `settleMs`. */
export async function live(
  sim: Simulation,
  steps: Iterable<Step>,
  settleMs: number,
): Promise<void> {
  const lasting: Promise<void>[] = [];
  for (const step of steps) {
    if (sim.replicas.length === 0)
      throw new SimUsageError('a fault schedule needs a running replica');
    const taken = take(sim, step);
    if ('forMs' in step) lasting.push(taken);
    else await taken;
    // Promise.all below reports a failure.
    taken.catch(() => {});
    await sim.advance(step.thenMs);
  }
  await Promise.all(lasting);
  await sim.advance(settleMs);
}

/** What was done in a run, a line for each step. */
export function stepLines(sim: Simulation): readonly string[] {
  return sim.record().faults.map(({ label, startMs, endMs = sim.now }) => {
    const lasted = endMs > startMs ? `, for ${seconds(endMs - startMs)}` : '';
    return `at ${seconds(startMs)}: ${label}${lasted}`;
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

async function take(sim: Simulation, step: Step): Promise<void> {
  const names = sim.replicas.map(({ name }) => name);
  const from = 'at' in step ? step.at % names.length : 0;
  const [first = '', ...others] = [...names.slice(from), ...names.slice(0, from)];
  switch (step.verb) {
    case 'deploy':
      return await sim.deploy(sim.discovery.fixed ? {} : { surge: step.surge });
    case 'blueGreen':
      return await sim.blueGreen();
    case 'scale':
      return await sim.scale(step.to === sim.size ? step.to + 1 : step.to);
    case 'replaceMachine':
      return await sim.replaceMachine(first);
    case 'crashLoop':
      return await sim.crashLoop(first);
    case 'killAfterCall':
    case 'killAfterResponse':
      for (const skip of step.skips) {
        const moment = step.verb === 'killAfterCall' ? 'call' : 'response';
        // A program that seldom calls is killed at its next call.
        const killed = (await sim.killAfter(moment, { skip })) ?? (await sim.killAfter(moment));
        if (killed === undefined) return;
      }
      return;
    case 'pause':
      return await sim.pause(first, step.forMs);
    case 'partition':
    case 'breakLink': {
      if (others.length === 0) return;
      const { mode } = step;
      const count = (step.size - 1) % others.length;
      const fault =
        step.verb === 'partition'
          ? sim.partition([first, ...others.slice(0, count)], { mode })
          : sim.breakLink(first, others.slice(count, count + 1), { mode });
      return await healAfter(sim, fault, step.forMs);
    }
    case 'clockSkew':
      sim.clockSkew(first, step.byMs);
      await sim.advance(step.forMs);
      if (sim.replica(first).state !== 'down') sim.clockSkew(first, -step.byMs);
      return;
    case 'breakDns':
      return await healAfter(sim, sim.breakDns(step.fault), step.forMs);
    case 'slowCpu':
      return await healAfter(sim, sim.slowCpu(first, { turn: step.turnMs }), step.forMs);
    case 'overload': {
      const fault = sim.overload([first, ...others].slice(0, step.size), { turn: step.turnMs });
      return await healAfter(sim, fault, step.forMs);
    }
    case 'breakFake': {
      const name = sim.fakes[step.at % sim.fakes.length] ?? '';
      const options = step.size === 0 ? {} : { replicas: [first, ...others].slice(0, step.size) };
      return await healAfter(sim, sim.breakFake(name, step.fault, options), step.forMs);
    }
    default:
      return assertNever(step);
  }
}

async function healAfter(sim: Simulation, fault: LastingFault, ms: number): Promise<void> {
  await sim.advance(ms);
  fault.heal();
}

function pick<const T>(random: Random, items: readonly T[]): T {
  return items[random.int(items.length)] as T; // the index is in range
}
