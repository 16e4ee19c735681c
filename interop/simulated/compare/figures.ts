/** What is compared, and when a difference is a regression. Less is better for every figure. */
import { mean } from '../../../apps/sim/src/mean.ts';

/** A figure may be higher by its `margin` or by {@link RELATIVE_MARGIN}, whichever is more. */
export const FIGURES = {
  twoOwners: { text: 'seconds in which a key has two owners', margin: 0.5 },
  noOwner: { text: 'seconds in which a key has no owner', margin: 0.5 },
  twoTasks: { text: 'seconds in which a key has two tasks', margin: 0.5 },
  noTask: { text: 'seconds in which a key has no task', margin: 0.5 },
  twoOrdered: { text: 'seconds in which a key has two tasks with `handover`', margin: 0.15 },
  noOrdered: { text: 'seconds in which a key has no task with `handover`', margin: 0.5 },
  aborts: { text: 'aborted tasks', margin: 2 },
  ready: { text: 'the longest time to ready, in seconds', margin: 0.3 },
  merge: { text: 'seconds from the end of a partition until all list each other', margin: 1 },
  kB: { text: 'kilobytes that all processes send', margin: 50 },
  warnings: { text: 'logged warnings and errors', margin: 2 },
  firstRead: { text: 'values that newcomers lack at their first read', margin: 0 },
  laterRead: { text: 'values that newcomers lack 5 s after their first read', margin: 0 },
  lostValues: { text: 'values that a member lacks at the end', margin: 0 },
} as const;
const RELATIVE_MARGIN = 0.05;

export type Figure = keyof typeof FIGURES;
export type Figures = Record<Figure, number>;
export const NAMES = Object.keys(FIGURES) as Figure[];

export function noFigures(): Figures {
  return Object.fromEntries(NAMES.map((name) => [name, 0])) as Figures;
}

export function meanOf(runs: readonly Figures[], name: Figure): number {
  return mean(runs.map((run) => run[name]));
}

/**
 * The figures whose mean exceeds the base's by more than the base's spread and the margin. Our own spread does not count,
 * or a fault that only one seed meets would excuse itself.
 */
export function worseFigures(ours: readonly Figures[], base: readonly Figures[]): Figure[] {
  return NAMES.filter((name) => {
    const values = base.map((run) => run[name]);
    const spread = Math.max(...values) - Math.min(...values);
    const margin = Math.max(FIGURES[name].margin, RELATIVE_MARGIN * mean(values));
    return meanOf(ours, name) - mean(values) > spread + margin;
  });
}
