/** What the options of `runPerKey()` promise. */
import { Write } from '@ml/ring';
import { wrong } from '../../../apps/sim/src/swarm/program/guarantees/ring-rules.ts';
import {
  HANDOVER_MS,
  taskRule,
} from '../../../apps/sim/src/swarm/program/guarantees/task-rules.ts';
import type { Rule } from '../../../apps/sim/src/swarm/program/guarantees/watch.ts';

export const OPTION_RULES: readonly Rule[] = [
  taskRule('no instance runs more than maxTasks', function* ({ workers }) {
    for (const { id, call, counts } of workers)
      if (counts.size > call?.options.maxTasks) yield wrong(`${id} ran ${counts.size} tasks`, 0);
  }),
  taskRule('with balance, no instance has more than its bound', function* ({ workers }) {
    for (const { id, isReady, call, ring, keys, unserved } of workers) {
      if (!isReady || !call?.options.balance) continue;
      const { instances } = ring.joined.ring.getAllHealthy(Write);
      const total = instances.reduce((sum, { tokens }) => sum + tokens.size, 0);
      const share = (keys.size * ring.joined.lifecycler.entry.tokens.size) / total;
      // Tasks drain. worker.mjs keeps those that have not been aborted.
      const { size } = ring.joined.running;
      if (size + unserved.size > Math.max(Math.ceil(share), 1.1 * share))
        yield wrong(`${id} had too many keys`, HANDOVER_MS);
    }
  }),
  taskRule("tasks follow their member's values", function* ({ workers }) {
    for (const { id, isReady, ring, keys } of workers) {
      // worker.mjs keeps them.
      const { stored, running } = Object(ring.joined);
      if (!isReady || stored === undefined) continue;
      for (const key of new Set([...keys, ...stored.keys(), ...running.keys()])) {
        const isStale = running.has(key) && running.get(key) !== stored.get(key);
        if (isStale || keys.has(key) !== stored.has(key))
          yield wrong(`${id} ignored a change of ${key}`, HANDOVER_MS);
      }
    }
  }),
];
