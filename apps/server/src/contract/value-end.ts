import type { EphemeralValue } from './schema/values.ts';
import { relative } from './time.ts';

/** When an ephemeral value ends, in words: "in 25s", or "with worker-1". */
export function endOf({ leftMs = 0, member }: EphemeralValue): string {
  return member === undefined ? relative(Math.max(leftMs, 1000), 0) : `with ${member}`;
}
