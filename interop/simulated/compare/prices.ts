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
  '344f296f': [
    {
      situations: ['start-together', 'start-fixed-seeds', 'start-before-dns'],
      figures: ['noOwner', 'noTask', 'noOrdered', 'ready'],
      upTo: 15.5,
      reason: 'Members that start together wait 15 s, in which a running cluster can dial them.',
    },
    {
      situations: ['start-together', 'start-fixed-seeds'],
      figures: ['warnings'],
      upTo: 8,
      reason: 'Each member says once that its calls wait for that.',
    },
    {
      situations: ['partition-4m'],
      figures: ['kB'],
      upTo: 600,
      reason: "Over eight seeds the excess is 6 %, a third of the release's own spread.",
    },
  ],
};
