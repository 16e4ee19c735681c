import { expect, test } from 'vitest';
import { TASK_RULES } from '../../../apps/sim/src/swarm/program/guarantees/task-rules.ts';
import { sampleTasks } from '../../../apps/sim/src/swarm/program/guarantees/task-sample.ts';
import { observeTasks } from '../../../apps/sim/src/world/program/task-calls.ts';

const CALM = { isCalm: true, areConnected: () => true };

/** A replica that makes these calls with one function. Each letter is a key, and `runs` has those whose task it starts. */
function replica(id, calls) {
  const joined = {
    ring: { name: 'workers', instance: () => ({ state: 'ACTIVE' }) },
    runPerKey(_, task, { runs }) {
      for (const key of runs) task(key, new AbortController());
      return {};
    },
  };
  const tasks = observeTasks(joined, { runtime: {} });
  for (const { keys = 'xy', ...options } of calls) joined.runPerKey([...keys], () => {}, options);
  return { id, isReady: true, member: { owner: {} }, ring: { joined, tasks, options: {} } };
}

function findings(a, b) {
  const tasks = sampleTasks([replica('a', a), replica('b', b)]);
  return Array.from(TASK_RULES[0].judge({ tasks, network: CALM }), ({ text }) => text);
}

test('calls of one function are matched by balance, in any order', () => {
  const a = [{ runs: 'x', balance: true }, { runs: 'xy' }];
  expect(findings(a, [{ runs: '' }, { runs: 'y', balance: true }])).toEqual([]);
  expect(findings([{ runs: '' }], a)).toEqual([]);
});

test('calls of one function are matched by their keys, so that none goes unchecked', () => {
  const a = [{ runs: 'x' }, { keys: 'z', runs: '' }];
  expect(findings(a, [{ keys: 'z', runs: '' }, { runs: 'y' }])).toEqual([
    'in the ring workers, z had no task',
  ]);
});

test('a call that balances on one replica only is still one call', () => {
  expect(findings([{ runs: 'x', balance: true }], [{ runs: 'x' }])).toEqual([
    'in the ring workers, x had several tasks',
    'in the ring workers, y had no task',
  ]);
});
