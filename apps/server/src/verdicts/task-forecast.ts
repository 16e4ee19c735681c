import type { TaskReport } from '@ml/kv/internal';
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

/** The draws of a ring with up to so many keys and workers. A larger one gets fewer. */
const [MAX_DRAWS, FEW_KEYS, FEW_WORKERS] = [32, 100, 8];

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
  const before = inspect(desc, ring.rules, unixMs);
  const isRemoval = change.type === 'remove' || change.type === 'lose';
  const draws = isRemoval ? 1 : drawsFor(reports, desc);
  const calls: Counts[] = [];
  let workers = 0;
  for (let draw = 0; draw < draws; draw++) {
    const staying = descAfter(desc, change, { zoneAware: ring.rules.zones.value, unixMs, draw });
    const after = inspect(
      staying.filter(({ id }) => !down.includes(id)),
      ring.rules,
      unixMs,
    );
    workers = after.owners(unixMs).candidates().length;
    for (const ofCall of Map.groupBy(reports, ({ call }) => call).values())
      calls.push(yield* forecastCall(ofCall, { before, after, isRemoval, unixMs }));
  }
  const mean = (field: 'tasks' | 'moved' | 'unserved'): number =>
    calls.reduce((sum, call) => sum + call[field], 0) / draws;
  // Rounded up, because 0 would promise that nothing moves or stops.
  return {
    workers,
    tasks: mean('tasks'),
    moved: Math.ceil(mean('moved')),
    unserved: Math.ceil(mean('unserved')),
    isExact: calls.length > 0 && calls.every(({ isExact }) => isExact),
  };
}

/** What new workers get depends on their ids and tokens, so the forecast is a mean. Many keys or workers average out by themselves. */
function drawsFor(reports: readonly TaskReport[], desc: RingDesc): number {
  const keys = reports.reduce((sum, { tasks }) => sum + tasks.length, 0);
  return Math.ceil(MAX_DRAWS / Math.max(1, keys / FEW_KEYS, desc.size / FEW_WORKERS));
}

function descAfter(
  desc: RingDesc,
  change: Change,
  { zoneAware, unixMs, draw }: { zoneAware: boolean; unixMs: number; draw: number },
): RingDesc {
  // The tasks of a lost zone move, unlike its data.
  if (change.type === 'lose') return desc.filter(({ zone }) => zone !== change.zone);
  const heartbeatUnixS = Math.floor(unixMs / 1000);
  return RingDesc.of(
    holdersAfter({ holders: desc.instances, zoneAware }, change, draw).map(
      ({ id, zone, tokens }) =>
        desc.get(id) ??
        InstanceDesc.of({ id: `${id}/${draw}`, zone, tokens, state: 'ACTIVE', heartbeatUnixS }),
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
    const running = countsOf(workerOf.values());
    const orphans = [...workerOf.values()].filter((id) => !after.desc.has(id)).length;
    // At worst, they all go to the worker with the least room.
    const free = workers.map(({ id }) => Math.max(0, limitOf(id) - (running.get(id) ?? 0)));
    const moved = room === 0 ? 0 : Math.min(orphans, ...free);
    return { tasks, moved, unserved: Math.max(0, tasks - room), isExact };
  }
  const then = yield* assign(keys, after, isBalanced, unixMs);
  const kept = countsOf([...then].flatMap(([key, id]) => (id === now.get(key) ? id : [])));
  let [served, moved] = [0, 0];
  for (const [id, owned] of countsOf(then.values())) {
    const running = Math.min(owned, limitOf(id));
    served += running;
    // A worker keeps the tasks that it runs, so a key moves only into the room that they leave.
    moved += Math.max(0, running - (kept.get(id) ?? 0));
  }
  return { tasks, moved, unserved: keys.length - served, isExact: isExact && isRemoval };
}

function countsOf(ids: Iterable<string>): ReadonlyMap<string, number> {
  return new Map(Array.from(Map.groupBy(ids, String), ([id, { length }]) => [id, length]));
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
