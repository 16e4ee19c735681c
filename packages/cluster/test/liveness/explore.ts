import { Model } from './model.ts';

/** The time after a fault: within a lease, beyond a lease, and beyond the hang timeout. */
const GAPS_MS = [200, 2500, 9000];
/** Beyond the longest hang timeout. */
const AFTERMATH_MS = 34_000;
const TAKEOVER_LIMIT_MS = 7600;
const RECOVERY_LIMIT_MS = 150_000;
const MODES = ['blocked', 'slow', 'running', 'crashed'];

export interface Exploration {
  /** The members at the start. One more can join. */
  readonly size: number;
  /** The number of faults in a schedule, at most. */
  readonly depth: number;
  /** The turn of a slow member. */
  readonly turnMs: number;
  readonly busyTimeoutMs?: number;
  /** Default: all of {@link MODES}, `close` and `join`. */
  readonly faults?: readonly string[];
  /** Changes each state machine, to plant a fault. */
  readonly plant?: (core: unknown) => void;
}

/** Runs every schedule of faults, the shortest first, until one breaks a property. */
export function explore(options: Exploration): { schedules: number; problem?: string } {
  let schedules = 0;
  for (let depth = 1; depth <= options.depth; depth += 1) {
    for (const schedule of schedulesOf(options, Array(options.size).fill('running'), depth)) {
      const problem = problemOf(schedule, options);
      const steps = schedule.map(({ fault, at, gapMs }) => `${fault} ${at}, ${gapMs} ms`);
      schedules += 1;
      if (problem !== undefined) return { schedules, problem: `${problem}: ${steps.join('; ')}` };
    }
  }
  return { schedules };
}

/** @param touched members from this index on have had no fault. They are interchangeable, so only the first gets one */
function* schedulesOf(options, modes, depth, touched = 0) {
  for (const { fault, at } of faultsOf(options, modes, touched)) {
    const next = [...modes];
    if (fault !== 'close') next[at] = fault === 'join' ? 'running' : fault;
    if (depth === 1) yield [{ fault, at, gapMs: AFTERMATH_MS }];
    else {
      for (const rest of schedulesOf(options, next, depth - 1, touched + Number(at === touched)))
        for (const gapMs of GAPS_MS) yield [{ fault, at, gapMs }, ...rest];
    }
  }
}

function faultsOf({ size, faults = [...MODES, 'close', 'join'] }, modes, touched) {
  const canJoin = modes.length === size && modes.some((mode) => /running|slow/.test(mode));
  const possible = modes.flatMap((mode, at) => {
    if (mode === 'crashed' || (at > touched && at < size)) return [];
    return [...MODES, 'close'].filter((fault) => fault !== mode).map((fault) => ({ fault, at }));
  });
  if (canJoin) possible.push({ fault: 'join', at: size });
  return possible.filter(({ fault }) => faults.includes(fault));
}

function problemOf(schedule, options) {
  const model = new Model(options.size, options);
  const count = (...faults) => schedule.filter(({ fault }) => faults.includes(fault)).length;
  let blockedAt = 0;
  for (const { fault, at, gapMs } of schedule) {
    if (fault === 'blocked') blockedAt = model.now;
    inject(model, fault, model.processes[at]);
    model.run(gapMs);
  }
  const blocked = model.living.filter(({ mode }) => mode === 'blocked');
  if (count('blocked') === 1 && count('slow', 'running', 'crashed') === 0) {
    const isLate = model.evictions.some(({ at }) => at > blockedAt + TAKEOVER_LIMIT_MS);
    if (isLate || model.living.some(({ members }) => members.has(blocked[0])))
      model.fail('a hung member is not removed in time');
  }
  const isPatient = options.turnMs < (options.busyTimeoutMs ?? 6000);
  if (isPatient && count('blocked', 'close', 'join') === 0 && model.evictions.length > 0)
    model.fail('a busy member is removed');

  const wokeAt = model.now;
  const isServing = () => model.living.every(({ servedAt }) => servedAt > wokeAt);
  for (const each of options.turnMs < 6000 ? blocked : model.living) each.mode = 'running';
  model.run(RECOVERY_LIMIT_MS, isServing);
  if (!isServing()) model.fail('a member never serves again');
  return model.problem;
}

function inject(model, fault, victim) {
  if (fault === 'join') model.add();
  else if (fault !== 'close') victim.mode = fault;
  if (fault !== 'close' && fault !== 'crashed') return;
  for (const other of model.processes) if (other !== victim) model.close(victim, other);
}
