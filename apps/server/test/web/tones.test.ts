import { expect, test } from 'vitest';
import type { TasksView } from '../../src/contract/schema/tasks.ts';
import { iconTone } from '../../web/model/tones.ts';

const tasks: TasksView = {
  at: 0,
  hasTasks: true,
  states: { running: 2 },
  duplicateKeys: 0,
  unassignedKeys: 0,
  workers: ['a', 'b'].map((id) => ({ id, states: { running: 1 } })),
  matches: 0,
  tasks: [],
};

test.each([
  { event: 'one worker has crashed', instances: ['ok', 'bad'], ring: 'warn' },
  { event: 'all workers have crashed', instances: ['bad', 'bad'], ring: 'bad' },
  { event: 'all workers have left', instances: [], ring: 'move' },
] as const)('only the icon of a hidden tab follows the ring once $event', ({ instances, ring }) => {
  expect(iconTone({ ring, instances, tasks, isHidden: true })).toBe(ring);
  expect(iconTone({ ring, instances, tasks, isHidden: false })).toBe('ok');
});

test('a ring that is too small for its replicas colours the icon only if it has no tasks', () => {
  const tab = { ring: 'warn', instances: ['ok', 'ok'], isHidden: true } as const;
  expect(iconTone({ ...tab, tasks })).toBe('ok');
  expect(iconTone({ ...tab, tasks: undefined })).toBe('warn');
});
