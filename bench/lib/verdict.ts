/** A section of the manual's page on performance limits. */
export type StatedLimit = 'writes' | 'starts' | 'idle-cost' | 'queues' | 'cpu-limits' | 'beside-go';

/** The last cell of a row. A miss stays a miss, but names the limit that users are told of. */
export function verdict(isHeld: boolean, limit?: StatedLimit): string {
  if (isHeld) return 'held';
  if (limit === undefined) return 'MISSED';
  return `missed, as docs/reference/performance.md#${limit} says`;
}

/** A table has targets if its last column has no heading: that one holds the verdicts, and the one before it the targets. */
const TABLE_WITH_TARGETS = /^\|.*\| \|\n\|-.*(\n\|.*)*/gm;
const LAST_TWO_CELLS = /([^|\n]*\|){2}$/gm;

/** Markdown without the targets and verdicts of its tables. */
export function withoutTargets(text: string): string {
  return text.replace(TABLE_WITH_TARGETS, (table) => table.replace(LAST_TWO_CELLS, ''));
}

/** A figure and what is promised of it. */
export interface Figure {
  readonly what: string;
  readonly unit: string;
  readonly value: number;
  readonly atMost?: number;
  readonly atLeast?: number;
  /** Where the manual tells users that this target can be missed. */
  readonly limit?: StatedLimit | undefined;
}
