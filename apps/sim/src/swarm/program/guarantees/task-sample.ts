import type { TaskCall } from '../../../world/program/task-calls.ts';
import type { RingView } from './ring-sample.ts';

/** What one running instance does for one call of `runPerKey()`, at a sample. */
export interface Worker extends RingView {
  /** Undefined if it has not made the call. */
  readonly call: TaskCall | undefined;
  /** The keys that it was given. */
  readonly keys: ReadonlySet<string>;
  /** How many tasks each key has. */
  readonly counts: ReadonlyMap<string, number>;
  /** The keys that it leaves because it has reached `maxTasks`. */
  readonly unserved: ReadonlySet<string>;
  /** With `handover`: the keys whose task waits for another member. */
  readonly waiting: ReadonlySet<string>;
  /** Those of `waiting` that it has lost and got back since the last sample. */
  readonly waitingAgain: ReadonlySet<string>;
  /** {@link TaskCall.overlaps} since the last sample. */
  readonly overlaps: ReadonlyMap<string, string>;
}

/** One call of `runPerKey()` across the replicas. */
export interface TaskGroup {
  readonly workers: readonly Worker[];
  /** The instances whose process has ended without leaving the ring. */
  readonly crashed: readonly RingView[];
}

/** A group for each call on one ring. */
export function sampleTasks(views: readonly RingView[]): readonly TaskGroup[] {
  const instances = views.filter(({ id }) => id !== undefined);
  const live = instances.filter(({ member }) => member.owner.ending === undefined);
  const crashed = instances.filter(
    (view) => !live.includes(view) && view.ring.joined.lifecycler?.entry.state !== 'LEAVING',
  );
  const sources = new Set(live.flatMap(({ ring }) => [...(ring.tasks?.keys() ?? [])]));
  return [...sources].flatMap((source) => {
    const lists = live.map(({ ring }) => ring.tasks?.get(source) ?? []);
    const longest = lists.reduce((a, b) => (b.length > a.length ? b : a));
    const matches = lists.map((calls) => match(longest, calls));
    return longest.map((call) => ({
      workers: live.map((view, at) => workerOf(view, matches[at]?.get(call))),
      crashed,
    }));
  });
}

/**
 * Pairs two replicas' calls of one function, the most similar first. Their order can vary, and they need not be equal:
 * differing keys and options are what the rules look for.
 */
function match(
  ours: readonly TaskCall[],
  theirs: readonly TaskCall[],
): ReadonlyMap<TaskCall, TaskCall> {
  const pairs = ours.flatMap((a) =>
    theirs.map((b) => ({ a, b, score: ours.length > 1 ? similarity(a, b) : 0 })),
  );
  const matched = new Map<TaskCall, TaskCall>();
  const free = new Set(theirs);
  for (const { a, b } of pairs.sort((x, y) => y.score - x.score))
    if (!matched.has(a) && free.delete(b)) matched.set(a, b);
  return matched;
}

/** The Jaccard index of the keys weighs most, then `balance`, then `maxTasks`. */
function similarity(a: TaskCall, b: TaskCall): number {
  const keys = [...a.keys(), ...b.keys()];
  const union = new Set(keys).size;
  return (
    (union === 0 ? 1 : (keys.length - union) / union) +
    Number(!a.options.balance === !b.options.balance) / 2 +
    Number(a.options.maxTasks === b.options.maxTasks) / 4
  );
}

function workerOf(view: RingView, call: TaskCall | undefined): Worker {
  const counts = call?.counts() ?? new Map<string, number>();
  const { handover, maxTasks = Number.POSITIVE_INFINITY } = call?.options ?? {};
  const keysThatAre = (wanted: string): readonly string[] =>
    call?.handle.list().flatMap(({ key, state }) => (state === wanted ? [key] : [])) ?? [];
  const waiting = new Set(handover && keysThatAre('waiting'));
  const waitingAgain = new Set([...waiting].filter((key) => call?.lostKeys.has(key)));
  call?.lostKeys.clear();
  const overlaps = new Map(call?.overlaps);
  call?.overlaps.clear();
  // A process that closes its tasks to shut down answers for their keys until it has left the ring.
  const isOver =
    call === undefined || (call.isClosed && view.member.lifetime.stoppingMs === undefined);
  return {
    call,
    counts,
    keys: isOver ? new Set() : call.keys(),
    unserved: new Set(counts.size + waiting.size >= maxTasks ? keysThatAre('unserved') : []),
    waiting,
    waitingAgain,
    overlaps,
    ...view,
  };
}
