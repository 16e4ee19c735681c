/** The guarantees of `runPerKey()`. worker.mjs counts the running tasks of each key in `taskCounts`, unless its release has none. */
import { JOIN_MS, wrong } from '../../src/swarm/program/guarantees/ring-rules.ts';
import type { RingView } from '../../src/swarm/program/guarantees/ring-sample.ts';
import type { Rule, Sample } from '../../src/swarm/program/guarantees/watch.ts';

const HANDOVER_MS = 1000;
const FAILOVER_MS = 15_000;

export const TASK_RULES: readonly Rule[] = [
  {
    text: 'without a fault, each key has one task',
    *judge(sample) {
      const { network } = sample;
      const views = workersOf(sample);
      const isWhole = views.every((a) =>
        views.every((b) => network.areConnected(a.member, b.member)),
      );
      const ready = views.find(({ isReady }) => isReady);
      if (!ready || !isWhole || !network.isCalm || network.hasSteppedHeartbeats) return;
      // A member whose clock is ahead takes a new instance for healthy only at its second heartbeat. R-38
      const isSkewed = views.some(({ member }) => member.skewMs !== ready.member.skewMs);
      const limitMs = isSkewed ? JOIN_MS : HANDOVER_MS;
      for (const key of countsOf(ready).keys()) {
        if (tasksOf(views, key) !== 1) yield wrong(`${key} had no task, or several,`, limitMs);
      }
    },
  },
  {
    text: 'the keys of a crashed or cut-off instance get tasks in time',
    *judge(sample) {
      const { network } = sample;
      const views = workersOf(sample);
      for (const viewer of views.filter(({ isReady }) => isReady)) {
        const heard = network.heardBy(viewer.member);
        const side = views.filter(({ member }) => heard.has(member));
        // Part of the text, so that a further crash starts the time anew: it may have hit the next owner.
        const lost = network.processes.filter((one) => !heard.has(one)).length;
        for (const key of countsOf(viewer).keys()) {
          if (tasksOf(side, key) > 0) continue;
          yield wrong(
            `${key} had no task near ${viewer.id}, with ${lost} processes lost,`,
            FAILOVER_MS,
          );
        }
      }
    },
  },
  {
    text: 'an instance runs the tasks of the keys that it owns, and no others',
    *judge(sample) {
      for (const view of workersOf(sample).filter(({ isReady }) => isReady)) {
        for (const [key, count] of countsOf(view)) {
          if (count !== Number(owns(view, key)))
            yield wrong(`${view.id} ran ${count} tasks of ${key}`, HANDOVER_MS);
        }
      }
    },
  },
];

function workersOf({ rings: [views = []] }: Sample): readonly RingView[] {
  return views.filter((view) => view.member.owner.ending === undefined && countsOf(view).size > 0);
}

function countsOf({ ring }: RingView): ReadonlyMap<string, number> {
  return Object(ring.joined).taskCounts ?? new Map();
}

function tasksOf(views: readonly RingView[], key: string): number {
  return views.reduce((sum, view) => sum + (countsOf(view).get(key) ?? 0), 0);
}

function owns({ ring, id }: RingView, key: string): boolean {
  try {
    return ring.joined.owner(key).id === id;
  } catch (_noOwner) {
    return false;
  }
}
