import * as z from 'zod';
import { clusterSchema } from './cluster.ts';
import { count, type Described, unixMs } from './common.ts';
import { journalEntrySchema } from './history.ts';
import { instanceSchema } from './instances.ts';

// ---- GET /events?ring=: server-sent events, the schema by the name of the event ----

export const eventSchemas = {
  /** Once a second, also without any heartbeat: a keep-alive. */
  heartbeat: z
    .object({
      t: unixMs,
      ids: z.array(z.string()).describe('Instances whose heartbeats arrived since the last event.'),
    })
    .meta({ id: 'HeartbeatEvent' }),
  /** An instance that has changed in more than its heartbeat and round trip. */
  instance: instanceSchema,
  /** Tokens, addresses or the list of instances have changed: read instances and tokens again. */
  topology: z.object({ version: z.string() }).meta({ id: 'TopologyEvent' }),
  /** The `owner` of `/owners` has changed for some keys, also by a heartbeat timeout. Not sent for partitions and shards. */
  owners: z
    .object({
      t: unixMs,
      moves: z
        .array(
          z.object({
            first: count.describe('The first token of the range.'),
            last: count.describe('Its last token, inclusive.'),
            before: z.string().optional().describe('The id of the owner. Absent: it had none.'),
            after: z.string().optional().describe('The id of the owner. Absent: it has none.'),
          }),
        )
        .optional()
        .describe('Absent if more than 2000 ranges have moved: ask /owners again.'),
    })
    .meta({ id: 'OwnersEvent' }),
  /** The whole answer of `/cluster`, when the verdict or an issue has changed. */
  cluster: clusterSchema,
  journal: journalEntrySchema,
  /** This reader was too slow and has missed events: read everything again. */
  missed: z.object({ count }).meta({ id: 'MissedEvent' }),
};
/** The data of each event by its name. */
export type EventData = {
  readonly [K in keyof typeof eventSchemas]: Described<(typeof eventSchemas)[K]>;
};
