/** A section of the manual's page on performance limits. */
export type StatedLimit =
  | 'writes'
  | 'starts'
  | 'idle-cost'
  | 'queues'
  | 'cpu-limits'
  | 'gossip'
  | 'codecs';

/** The last cell of a row. A miss stays a miss, but links to the limit that users are told of. */
export function verdict(isHeld: boolean, limit?: StatedLimit): string {
  if (isHeld) return 'held';
  if (limit === undefined) return 'MISSED';
  return `missed: a [stated limit](../../docs/reference/performance.md#${limit})`;
}
