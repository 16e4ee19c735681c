import * as z from 'zod';
import { partSchema, stateSchema } from './cluster.ts';
import { type Described, share, unixMs } from './common.ts';

// ---- GET /journal?from=&to=&id=&limit= ----

export const journalEntrySchema = z
  .object({
    t: unixMs,
    kind: z
      .string()
      .describe(
        'For members joined, suspected, confirmed, refuted, died, left and others; for instances instanceJoined, instanceChanged, instanceUnhealthy, instanceHealthy, instanceLeft, instanceDropped (removed while silent), instanceSettled (no longer missing), instanceMissing (missing again), instanceForgotten; for keys keyDeleted; for writes and queries verdictFail, verdictUnknown and verdictWork.',
      ),
    id: z
      .string()
      .describe(
        'The instance, member, key or path that it happened to; may be empty. A member that has an instance goes by the id of that.',
      ),
    ring: z.string().optional().describe('The ring of the instance.'),
    by: z.string().optional().describe('The member or client that caused or reported it.'),
    confirmedBy: z.array(z.string()).optional().describe('Members that confirmed it until then.'),
    text: z.string().describe('What happened, in one sentence.'),
    note: z.string().optional().describe('More about it, in a few words.'),
    state: z
      .enum(['ok', 'suspected', 'unhealthy', 'moving', 'gone'])
      .optional()
      .describe('How the member or instance was from then on. Absent if that did not change.'),
  })
  .meta({ id: 'JournalEntry' });
export type JournalEntryView = Described<typeof journalEntrySchema>;

export const journalSchema = z
  .object({
    startedAt: unixMs.describe('The journal knows nothing earlier.'),
    entries: z.array(journalEntrySchema).describe('The newest first.'),
  })
  .meta({ id: 'Journal' });
export type JournalView = Described<typeof journalSchema>;

// ---- GET /verdicts?from=&to= ----

const periodSchema = z
  .object({
    from: unixMs,
    to: unixMs.optional().describe('Absent if it lasts.'),
    state: stateSchema,
    failing: share.describe('The share of the requests that failed at its start.'),
    causes: z.array(partSchema).describe('The parts that failed, or that were unknown.'),
  })
  .meta({ id: 'VerdictPeriod' });
export type VerdictPeriod = Described<typeof periodSchema>;

const periods = z.array(periodSchema).describe('The oldest first. At most 1,000.');

export const verdictsSchema = z
  .object({ writes: periods, queries: periods })
  .meta({ id: 'Verdicts' });
export type VerdictsView = Described<typeof verdictsSchema>;

// ---- GET /series?ring=&from=&to= ----

const line = z.array(z.number().nullable()).describe('One value a step; null where none is known.');

export const seriesSchema = z
  .object({
    from: unixMs.describe('The time of the first value.'),
    stepMs: z.number(),
    oldestHeartbeatMs: line,
    spreadP50Ms: line.describe(
      'Propagation delay of heartbeats, relative to the fastest of the same instance.',
    ),
    spreadP99Ms: line,
    unhealthy: line,
  })
  .meta({ id: 'Series' });
export type SeriesView = Described<typeof seriesSchema>;
