import * as z from 'zod';
import { count, type Described, unixMs } from './common.ts';

// ---- GET /store, GET /store/<key> ----

export const storeEntrySchema = z
  .object({
    key: z.string(),
    codec: z.string(),
    version: count.describe('How often this node has changed it.'),
    bytes: count.describe('As it is sent to other members, with its key.'),
    changed: unixMs.optional().describe('When it last changed on this node.'),
    deleted: z.boolean(),
  })
  .meta({ id: 'StoreEntry' });
export type StoreEntry = Described<typeof storeEntrySchema>;

export const storeSchema = z.array(storeEntrySchema).describe('By key.').meta({ id: 'Store' });

export const storeValueSchema = storeEntrySchema
  .extend({
    value: z
      .unknown()
      .optional()
      .describe('The decoded value. Absent if it is of no kind that this node can show.'),
    download: z.string().describe('Path of the encoded bytes.'),
  })
  .meta({ id: 'StoreValue' });
export type StoreValue = Described<typeof storeValueSchema>;
