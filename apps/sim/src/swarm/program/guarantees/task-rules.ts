/** The guarantees of `runPerKey()`, with the times that docs/reference/guarantees.md states. */
import { errorMessage } from '@ml/runtime';
import { drainLimitMs } from '../../../world/program/task-order.ts';
import { type Connectivity, lists, type Observed } from './connectivity.ts';
import { failoverMs, JOIN_MS, wrong } from './ring-rules.ts';
import type { TaskGroup, Worker } from './task-sample.ts';
import type { Finding, Rule } from './watch.ts';

/** For a task to follow a change of its key's owner or value. @internal */
export const HANDOVER_MS = 1000;
/** With `handover`, a silent member delays a move by this much. */
const SILENCE_MS = 2500;
/** A task is reported when it has thrown this often in a row, over at least this time. */
const CRASH_LOOP = { count: 3, ms: 20_000 };

export const TASK_RULES: readonly Rule[] = [
  taskRule('without a fault, each key has one task', function* (group, network) {
    const { workers } = group;
    const ready = workers.find(({ isReady, call }) => isReady && call?.isClosed === false);
    if (ready === undefined || hasFault(group, network)) return;
    // A member whose clock is ahead takes a new instance for healthy only at its second heartbeat. R-38
    const isSkewed = workers.some(({ member }) => member.skewMs !== ready.member.skewMs);
    const limitMs = isSkewed ? JOIN_MS : HANDOVER_MS;
    for (const key of dueKeys(ready, workers)) {
      const count = workers.reduce((sum, { counts }) => sum + (counts.get(key) ?? 0), 0);
      if (count > 1) yield wrong(`${key} had several tasks`, limitMs);
      else if (lacksTask(key, ready, workers)) yield gapOf(key, limitMs, workers, network);
    }
  }),
  taskRule(
    'the keys of a crashed or cut-off instance get tasks in time',
    function* ({ workers }, network) {
      for (const viewer of workers.filter(({ isReady, call }) => isReady && !call?.isClosed)) {
        const heard = network.heardBy(viewer.member);
        const side = workers.filter(({ member }) => heard.has(member));
        // Part of the text, so that a further crash or hang starts the time anew: it may have hit the next owner. A
        // count would miss a hang that begins as another ends.
        const lost = network.processes
          .filter((one) => !heard.has(one))
          .map(({ replica }) => replica.name);
        for (const key of dueKeys(viewer, side).filter((one) => lacksTask(one, viewer, side))) {
          const text = `${key} had no task near ${viewer.id}, with [${lost.join(', ')}] lost,`;
          const isDelayed = side.some(
            ({ member, waiting }) =>
              waiting.has(key) && side.some((other) => network.isLinkBroken(member, other.member)),
          );
          const limitMs = failoverMs(viewer) + (isDelayed ? SILENCE_MS : 0);
          yield { ...wrong(text, limitMs), isNew: isAwaitedAgain(key, side) };
        }
      }
    },
  ),
  taskRule(
    'an instance runs the tasks of the keys that it owns, and no others',
    function* ({ workers }) {
      for (const worker of workers.filter(({ isReady, call }) => isReady && !call?.isClosed)) {
        const { id, call, keys, counts, unserved, waiting } = worker;
        const drainMs = drainLimitMs(call?.options.handover);
        for (const key of keys) {
          const count = counts.get(key) ?? 0;
          const isDue = ownerOf(worker, key) === id && !unserved.has(key);
          if (count === Number(isDue)) continue;
          const text = isDue
            ? `ran ${count} tasks of its key ${key}`
            : `still ran the task of ${key}, which it had lost,`;
          const isHandedOver = !isDue || waiting.has(key);
          const limitMs = HANDOVER_MS + (isHandedOver ? drainMs : 0);
          yield { ...wrong(`${id} ${text}`, limitMs), isNew: isAwaitedAgain(key, [worker]) };
        }
      }
    },
  ),
];

/** For calls with `handover`. */
export const ORDER_RULE: Rule = taskRule(
  'without a fault, a task starts only after the last task of its key has ended',
  function* (group, network) {
    for (const { id, overlaps } of group.workers) {
      if (overlaps.size === 0 || hasFault(group, network)) continue;
      for (const [key, member] of overlaps)
        yield wrong(`${id} started the task of ${key}, which ${member} still ran,`, 0);
    }
  },
);

/** What leaves work undone, but breaks no guarantee. */
export const TASK_WARNINGS: readonly Rule[] = [
  taskRule('Tasks keep throwing', function* ({ workers }) {
    for (const { id, call } of workers) {
      for (const [key, { count, firstAt, lastAt, error }] of call?.failures ?? []) {
        if (count < CRASH_LOOP.count || lastAt - firstAt < CRASH_LOOP.ms) continue;
        const message = JSON.stringify(errorMessage(error));
        yield wrong(`that of ${key} on ${id} threw ${count} times in a row, last ${message}`, 0);
      }
    }
  }),
  taskRule(
    'Each deploy leaves keys without a task until a heartbeat expires; await kv.shutdown() on SIGTERM',
    function* ({ crashed }) {
      for (const { id, member } of crashed) {
        const { stoppingMs, end = '' } = member.lifetime;
        if (stoppingMs !== undefined && /^(exit |SIGTERM)/.test(end))
          yield wrong(`${id} exited without leaving`, 0);
      }
    },
  ),
  taskRule('maxTasks left keys unserved', function* ({ workers }) {
    for (const { id, unserved } of workers)
      for (const key of unserved) yield wrong(`${id} had no slot for ${key}`, HANDOVER_MS);
  }),
  taskRule('Keys that not every replica was given were not checked', function* (group, network) {
    if (hasFault(group, network)) return;
    const active = group.workers.filter(isActive);
    for (const key of new Set(active.flatMap(({ keys }) => [...keys]))) {
      const lacking = active.find(({ keys }) => !keys.has(key));
      if (lacking !== undefined) yield wrong(`${lacking.id} lacked ${key}`, JOIN_MS);
    }
  }),
];

/** A rule that judges each call of `runPerKey()` by itself. @internal */
export function taskRule(
  text: string,
  judge: (group: TaskGroup, network: Connectivity) => Iterable<Finding>,
): Rule {
  return {
    text,
    *judge({ tasks, network }) {
      for (const group of tasks) {
        const name = group.workers[0]?.ring.joined.ring.name;
        for (const finding of judge(group, network))
          yield { ...finding, text: `in the ring ${name}, ${finding.text}` };
      }
    },
  };
}

function hasFault({ workers, crashed }: TaskGroup, network: Connectivity): boolean {
  const isFailingOver = crashed.some((view) => {
    const { startMs, endMs = Number.POSITIVE_INFINITY } = view.member.lifetime;
    return startMs + network.ageMs(view.member) < endMs + failoverMs(view);
  });
  const isWhole = workers.every((a) =>
    workers.every((b) => network.areConnected(a.member, b.member)),
  );
  return isFailingOver || !isWhole || !network.isCalm || network.hasSteppedHeartbeats;
}

function gapOf(
  key: string,
  limitMs: number,
  workers: readonly Worker[],
  network: Connectivity,
): Finding {
  const delayed = workers.find(
    ({ member, waiting }) =>
      waiting.has(key) &&
      network.processes.some((other) => lists(member, other) && isSilent(other, member, network)),
  );
  if (delayed === undefined) return wrong(`${key} had no task`, limitMs);
  // The owner is part of the text, so that a further move starts the time anew.
  const text = `${key} had no task while ${delayed.id} waited for a silent member`;
  return { ...wrong(text, limitMs + SILENCE_MS), isNew: isAwaitedAgain(key, [delayed]) };
}

/** A member that has closed without leaving is silent, and so is one whose connections are silent or being replaced. */
function isSilent(member: Observed, asker: Observed, network: Connectivity): boolean {
  return (
    hasClosed(member) ||
    network.isResending(asker, member) ||
    network.hasSilentConnection(asker, member)
  );
}

/** A process can outlive its member by seconds, while its last packets to lost machines time out. */
function hasClosed({ owner, joins }: Observed): boolean {
  return owner.ending !== undefined || joins.memberlist?.closed.aborted === true;
}

/** A key that is removed and added again, or moves away and back, needs a new handover. */
function isAwaitedAgain(key: string, workers: readonly Worker[]): boolean {
  return workers.some(({ waitingAgain }) => waitingAgain.has(key));
}

/** The keys that all instances were given. With `balance`, one that differs can misplace any other, so then none is due. */
function dueKeys(viewer: Worker, workers: readonly Worker[]): readonly string[] {
  const active = workers.filter(isActive);
  const shared = [...viewer.keys].filter((key) => active.every(({ keys }) => keys.has(key)));
  const differ = active.some(({ keys }) => keys.size !== shared.length);
  return differ && viewer.call?.options.balance ? [] : shared;
}

function lacksTask(key: string, viewer: Worker, workers: readonly Worker[]): boolean {
  if (workers.some(({ counts, unserved }) => counts.has(key) || unserved.has(key))) return false;
  const { options, joined } = viewer.ring;
  // A program's own strategy can leave a key without an owner, and so can draining all instances.
  const mayLackOwner = options.strategy !== undefined || joined.lifecycler?.entry.readOnly === true;
  return !mayLackOwner || ownerOf(viewer, key) !== undefined;
}

/** Whether the ring gives it keys. */
function isActive({ ring, id = '' }: Worker): boolean {
  const entry = ring.joined.ring.instance(id);
  return entry?.state === 'ACTIVE' && !entry.readOnly;
}

function ownerOf({ ring, call }: Worker, key: string): string | undefined {
  try {
    return (call?.options.balance ? call.handle : ring.joined).owner(key)?.id;
  } catch (_noOwner) {
    return undefined;
  }
}
