import type { TasksView } from '../../src/contract/schema/tasks.ts';
import { tasksVerdict } from '../../src/contract/task-words.ts';
import type { Tone } from './condition.ts';

export const TASK_TONES: Readonly<Record<ReturnType<typeof tasksVerdict>, Tone>> = {
  Failing: 'bad',
  Unknown: 'warn',
  Overlapping: 'warn',
  Degraded: 'warn',
  Moving: 'move',
  Healthy: 'ok',
};

interface Tab {
  readonly ring: Tone;
  readonly instances: readonly Tone[];
  /** As last read; `undefined` for a ring without tasks. */
  readonly tasks: TasksView | undefined;
  readonly isHidden: boolean;
}

/** The tone of a browser tab's icon. */
export function iconTone({ ring, instances, tasks, isHidden }: Tab): Tone {
  // A hidden tab does not ask for the tasks, so only the ring tells it of lost workers.
  const isOutdated = isHidden && (instances.includes('bad') || instances.length === 0);
  return tasks === undefined || isOutdated ? ring : TASK_TONES[tasksVerdict(tasks)];
}
