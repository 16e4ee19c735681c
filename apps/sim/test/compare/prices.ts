import type { Figure } from './figures.ts';

/** A regression that we accept in return for something else. */
interface Price {
  readonly situations: readonly string[];
  readonly figures: readonly Figure[];
  /** By how much each figure may exceed the release's. */
  readonly upTo: number;
  readonly reason: string;
}

const KEYS_MOVE =
  'A crashed worker now loses its keys, which had no task before. Each failing restart takes them for a moment.';

/** By the commit of the release that they apply to, so that none outlives its release. */
export const PRICES: Readonly<Record<string, readonly Price[]>> = {
  '884512c3': [
    {
      situations: ['start-before-dns'],
      figures: ['noOrdered'],
      upTo: 20,
      reason: 'The handover waits for DNS, where all workers used to run all keys.',
    },
    {
      situations: ['pause-25s'],
      figures: ['aborts'],
      upTo: 12,
      reason: 'A worker that wakes restarts the tasks that others have run meanwhile.',
    },
    {
      situations: ['crash-new-address'],
      figures: ['noOwner', 'noTask', 'noOrdered', 'ready'],
      upTo: 1.1,
      reason: 'A restarted process writes nothing until it knows that its predecessor is gone.',
    },
    { situations: ['failed-restarts'], figures: ['twoTasks'], upTo: 3.5, reason: KEYS_MOVE },
    { situations: ['failed-restarts'], figures: ['aborts'], upTo: 240, reason: KEYS_MOVE },
    { situations: ['failed-restarts'], figures: ['warnings'], upTo: 10, reason: KEYS_MOVE },
  ],
};
