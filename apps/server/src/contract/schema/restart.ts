import * as z from 'zod';
import { count, type Described } from './common.ts';

// ---- GET /safe-to-restart?target=&ring=&skipReady=&maxUnavailable=… ----

export const safeToRestartSchema = z
  .object({
    ring: z.string().describe('For a process in no ring, its component.'),
    ids: z.array(z.string()).describe('The instances that may restart now, all at once.'),
    note: z.string().optional().describe('What was not checked.'),
    ready: count
      .optional()
      .describe('Other instances whose /ready answered 200. Absent if none was asked.'),
  })
  .describe('The gate is open. Otherwise the status is 409 (not safe) or 503 (cannot tell).')
  .meta({ id: 'SafeToRestart' });
export type SafeToRestart = Described<typeof safeToRestartSchema>;
