/** The guarantees of members and the store, and those of rings that depend on what worker.mjs does. */

import { portOf } from '@ml/kv/internal';
import {
  lists,
  type Observed,
} from '../../../apps/sim/src/swarm/program/guarantees/connectivity.ts';
import { JOIN_MS, wrong } from '../../../apps/sim/src/swarm/program/guarantees/ring-rules.ts';
import type { Rule, Sample } from '../../../apps/sim/src/swarm/program/guarantees/watch.ts';

const WRITE_MS = 5000;
/** During a fault, gossip can miss a member, which then waits for a push/pull. */
const REPAIR_MS = 35_000;
/** A seed that hangs or is cut off delays a start. */
const START_MS = 15_000;

export const MEMBER_RULES: readonly Rule[] = [
  {
    text: 'a running member that can be reached stays a member',
    *judge(sample) {
      for (const [viewer, other] of connectedMembers(sample)) {
        const text = `${viewer.owner.name} did not list ${other.owner.name} (${other.owner.pid})`;
        yield {
          text,
          isWrong: !lists(viewer, other),
          limitMs: JOIN_MS,
          staysRight: sample.network.isCalm,
        };
      }
    },
  },
  {
    text: 'a write reaches all members in time',
    *judge(sample) {
      for (const [viewer, writer] of connectedMembers(sample)) {
        const written = writesOf(writer, writer);
        const next = writesOf(writer, viewer) + 1;
        if (next <= written)
          yield wrong(
            `${viewer.owner.name} lacked write ${next} of ${writer.owner.name}`,
            sample.network.isCalm ? WRITE_MS : REPAIR_MS,
          );
      }
    },
  },
  {
    text: 'an instance that can reach a ready one gets ready in time',
    *judge(sample) {
      const {
        network,
        rings: [views = []],
      } = sample;
      const ready = views.filter(({ isReady }) => isReady);
      for (const one of network.processes.filter(isRunning)) {
        const own = views.find(({ member }) => member === one);
        if (Object(one.joins.kv).hasNoRing || own?.isReady) continue;
        // An observer is ready when it has the ring, which no other observer sends. K-65
        const sources = own && own.id === undefined ? ready.filter(({ id }) => id) : ready;
        if (!sources.some(({ member }) => network.areConnected(one, member))) continue;
        yield wrong(`${one.owner.name} was not ready`, sample.network.isCalm ? JOIN_MS : START_MS);
      }
    },
  },
];

function isRunning({ isResponsive, lifetime }: Observed): boolean {
  return isResponsive && lifetime.stoppingMs === undefined;
}

function* connectedMembers({ network }: Sample) {
  const members = network.processes.filter((one) => isRunning(one) && one.joins.memberlist);
  for (const a of members) {
    for (const b of members) if (a !== b && network.areConnected(a, b)) yield [a, b] as const;
  }
}

function writesOf({ owner }: Observed, { joins }: Observed): number {
  // In the previous release, entry() is a method of the store.
  return (
    (portOf(joins.kv) ?? joins.kv)?.entry(`writes/${owner.name}/${owner.pid}`)?.value.total ?? 0
  );
}
