/** What heartbeats may cost during a fault. */
import {
  lists,
  type Observed,
} from '../../../apps/sim/src/swarm/program/guarantees/connectivity.ts';
import { wrong } from '../../../apps/sim/src/swarm/program/guarantees/ring-rules.ts';
import type { Rule } from '../../../apps/sim/src/swarm/program/guarantees/watch.ts';

/** Two heartbeat periods. */
const WINDOW_MS = 4000;
/** A join, or the backlog after a hang or a partition, is over by then. */
const BURST_MS = 12_000;
/**
 * Bytes that a member may receive each second: at least twice what idle vectors take. Broadcasts bring it 1,500 for each
 * instance, and twice that from ten members on.
 */
const BUDGET = { base: 1000, perMember: 150 };
/** All copies of what worker.mjs writes at one time. */
const WRITE_BYTES = 1600;

/** For one run without Go members. */
export function costRule(writeIntervalMs: number): Rule {
  const windows = new Map<Observed, { ageMs: number; bytes: number }[]>();
  return {
    text: 'a fault does not multiply the traffic of heartbeats',
    *judge({ network }) {
      const running = network.processes.filter(({ owner }) => owner.ending === undefined);
      // If few members accept connections, they get the copies of writes that would have gone to the others.
      const areFewDialable =
        2 * running.filter((one) => network.isDialable(one)).length < running.length;
      for (const one of running) {
        const writeBytes = (areFewDialable && network.isDialable(one) ? 2 : 1) * WRITE_BYTES;
        const perMember = BUDGET.perMember + (writeBytes * 1000) / writeIntervalMs;
        const maxBytes = ((BUDGET.base + perMember * running.length) * WINDOW_MS) / 1000;
        // worker.mjs counts them.
        const bytes = Object(one.joins.kv).received?.bytes ?? 0;
        const ageMs = network.ageMs(one);
        const window = (windows.get(one) ?? []).filter((old) => old.ageMs >= ageMs - WINDOW_MS);
        windows.set(one, [...window, { ageMs, bytes }]);
        // Gossip for a predecessor reaches this process for as long as some member lists that predecessor.
        const predecessors = network.processes.filter(
          (old) =>
            old !== one && old.replica === one.replica && running.some((by) => lists(by, old)),
        );
        if (bytes - (window[0]?.bytes ?? bytes) > maxBytes * (1 + predecessors.length))
          yield wrong(`${one.owner.name} received too much gossip`, BURST_MS);
      }
    },
  };
}
