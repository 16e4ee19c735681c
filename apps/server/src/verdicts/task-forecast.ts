import type { TaskReport } from '@ml/kv/wire';
import { hashKey } from '@ml/ring';
import { balance, type RingInspection } from '@ml/ring/internal/page';
import { InstanceDesc, RingDesc } from '@ml/ring/model';
import type { TaskForecast } from '../contract/schema/tasks.ts';
import { inspect, type RingWatch } from '../watch/ring-watch.ts';
import { type Change, holdersAfter } from './plan/what-if.ts';

interface Question {
  readonly ring: RingWatch;
  readonly change: Change;
  readonly unixMs: number;
  /** Workers that will lose their keys anyway, although their heartbeats may not have expired yet. */
  readonly down: readonly string[];
}

/** A ring before and after a change. */
interface Rings {
  readonly before: RingInspection;
  readonly after: RingInspection;
  readonly isRemoval: boolean;
  readonly unixMs: number;
}

type Counts = Omit<TaskForecast, 'workers'>;

/**
 * What a change of a ring would do to its tasks. It assigns the keys with the workers' own code and options, and trusts the
 * result only if that code also reproduces where the tasks run now. Yields the cost of each step, in lookups.
 */
export function* forecastTasks(
  reports: readonly TaskReport[],
  { ring, change, unixMs, down }: Question,
): Generator<number, TaskForecast> {
  const { desc } = ring.now(unixMs).inspection;
  const staying = descAfter(desc, change, ring.rules.zones.value, unixMs).filter(
    ({ id }) => !down.includes(id),
  );
  const rings = {
    before: inspect(desc, ring.rules, unixMs),
    after: inspect(staying, ring.rules, unixMs),
    isRemoval: change.type === 'remove' || change.type === 'lose',
    unixMs,
  };
  const calls: Counts[] = [];
  for (const ofCall of Map.groupBy(reports, ({ call }) => call).values())
    calls.push(yield* forecastCall(ofCall, rings));
  const total = (field: 'tasks' | 'moved' | 'unserved'): number =>
    calls.reduce((sum, call) => sum + call[field], 0);
  return {
    workers: rings.after.owners(unixMs).candidates().length,
    tasks: total('tasks'),
    moved: total('moved'),
    unserved: total('unserved'),
    isExact: calls.length > 0 && calls.every(({ isExact }) => isExact),
  };
}

function descAfter(desc: RingDesc, change: Change, zoneAware: boolean, unixMs: number): RingDesc {
  // The tasks of a lost zone move, unlike its data.
  if (change.type === 'lose') return desc.filter(({ zone }) => zone !== change.zone);
  const heartbeatUnixS = Math.floor(unixMs / 1000);
  return RingDesc.of(
    holdersAfter({ holders: desc.instances, zoneAware }, change).map(
      ({ id, zone, tokens }) =>
        desc.get(id) ?? InstanceDesc.of({ id, zone, tokens, state: 'ACTIVE', heartbeatUnixS }),
    ),
  );
}

function* forecastCall(reports: readonly TaskReport[], rings: Rings): Generator<number, Counts> {
  const { before, after, isRemoval, unixMs } = rings;
  const workerOf = new Map(
    reports.flatMap(({ instance, tasks }) =>
      tasks.filter(({ state }) => state !== 'stopping').map(({ key }) => [key, instance] as const),
    ),
  );
  const keys = [...workerOf.keys()];
  const isBalanced = reports.some(({ placement }) => placement?.isBalanced);
  const now = yield* assign(keys, before, isBalanced, unixMs);
  const isExact =
    reports.every(({ placement, keyCount }) => placement && keyCount === keys.length) &&
    keys.every((key) => now.get(key) === workerOf.get(key));
  const tasks = Math.max(keys.length, ...reports.map(({ keyCount }) => keyCount));
  const limits = new Map(
    reports.map(({ instance, placement }) => [instance, placement?.maxTasks || tasks]),
  );
  // A new worker gets the options of the others. One that has not reported the call either lacks it, or has not answered.
  const limitOf = (id: string): number =>
    limits.get(id) ?? (before.desc.has(id) ? (isExact ? 0 : tasks) : Math.max(...limits.values()));
  if (!isExact && isRemoval) {
    const workers = after.owners(unixMs).candidates();
    const room = workers.reduce((sum, { id }) => sum + limitOf(id), 0);
    const moved =
      room === 0 ? 0 : [...workerOf.values()].filter((id) => !after.desc.has(id)).length;
    return { tasks, moved, unserved: Math.max(0, tasks - room), isExact };
  }
  const then = yield* assign(keys, after, isBalanced, unixMs);
  const served = [...Map.groupBy([...then.values()], (id) => id)].reduce(
    (sum, [id, { length }]) => sum + Math.min(length, limitOf(id)),
    0,
  );
  const moved = [...then].filter(([key, id]) => id !== now.get(key)).length;
  return { tasks, moved, unserved: keys.length - served, isExact: isExact && isRemoval };
}

/** The id of each key's worker. A key without one is left out. */
function* assign(
  keys: readonly string[],
  ring: RingInspection,
  isBalanced: boolean,
  unixMs: number,
): Generator<number, ReadonlyMap<string, string>> {
  const table = ring.owners(unixMs);
  const balanced = isBalanced ? yield* balance(keys, table.candidates()) : undefined;
  const workers = new Map<string, string>();
  for (const key of keys) {
    const owner = balanced ? balanced.get(key) : table.ownerOf(hashKey(key));
    if (owner !== undefined) workers.set(key, owner.id);
    yield 1;
  }
  return workers;
}
