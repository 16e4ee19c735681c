import type { Figure } from './figures.ts';

/** A regression that we accept in return for something else. */
interface Price {
  readonly situations: readonly string[];
  readonly figures: readonly Figure[];
  /** By how much each figure may exceed the release's. */
  readonly upTo: number;
  readonly reason: string;
}

/** By the commit of the release that they apply to, so that none outlives its release. */
export const PRICES: Readonly<Record<string, readonly Price[]>> = {
  '1fe15970': [
    {
      situations: ['start-in-turn'],
      figures: ['noTask', 'noOrdered'],
      upTo: 15.5,
      reason: 'A member that finds only itself waits for others before it runs all tasks.',
    },
    {
      situations: ['start-before-dns'],
      figures: ['noTask'],
      upTo: 31,
      reason: 'Tasks wait for DNS, where all workers used to run all keys.',
    },
    {
      situations: ['crash-new-address', 'crash-period-15s'],
      figures: ['noTask'],
      upTo: 2.4,
      reason: 'A handover waits for a silent member, which may still run the task.',
    },
    {
      situations: ['crash-period-5s'],
      figures: ['noTask'],
      upTo: 5,
      reason: 'Keys move twice beside a silent member, and each handover waits for it.',
    },
    {
      situations: ['failed-restarts'],
      figures: ['noTask'],
      upTo: 17.5,
      reason: 'Keys move at each restart beside a silent member, and each handover waits for it.',
    },
    {
      situations: ['failed-restarts', 'partition-45s'],
      figures: ['warnings'],
      upTo: 8.5,
      reason: 'Tasks without the option `handover` also warn when they pass over a silent member.',
    },
    {
      situations: ['pause-25s'],
      figures: ['aborts'],
      upTo: 10,
      reason: 'After a pause, a task restarts if another member has run it meanwhile.',
    },
  ],
};
