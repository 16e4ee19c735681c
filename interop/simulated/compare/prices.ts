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
export const PRICES: Readonly<Record<string, readonly Price[]>> = {};
