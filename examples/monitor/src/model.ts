import { z } from 'zod';

/** What to probe. */
export interface Check {
  readonly url: string;
  readonly everyMs: number;
  /** After this many failures in a row, an incident opens. */
  readonly failuresToOpen: number;
}

/** What a check has found so far. It is the checkpoint of the check's task. */
export interface State {
  readonly probedUnixMs: number;
  readonly failures: number;
  /** When the open incident began; absent if there is none. */
  readonly incidentUnixMs?: number | undefined;
}

/** A message for people. A notice that is sent again has the same `id`, so that its receiver can drop the duplicate. */
export interface Notice {
  readonly id: string;
  readonly text: string;
}

export const checkSchema: z.ZodType<Check> = z.object({
  url: z.url(),
  everyMs: z.int().min(1000).default(30_000),
  failuresToOpen: z.int().min(1).default(2),
});

export const stateSchema: z.ZodType<State> = z.object({
  probedUnixMs: z.number(),
  failures: z.int(),
  incidentUnixMs: z.number().optional(),
});

/** The state after one more probe. The first success closes an incident. */
export function stateAfter(before: State | undefined, check: Check, isUp: boolean): State {
  const probedUnixMs = Date.now();
  if (isUp) return { probedUnixMs, failures: 0 };
  const failures = (before?.failures ?? 0) + 1;
  const opened = failures >= check.failuresToOpen ? probedUnixMs : undefined;
  return { probedUnixMs, failures, incidentUnixMs: before?.incidentUnixMs ?? opened };
}
