import * as z from 'zod';
import { MAX_BATCH_VALUES } from '../values-key.ts';
import type { Described } from './common.ts';

// ---- /kv, /kv/<key>, GET /kv-events ----

export const anyJsonSchema = z
  .unknown()
  .describe('Any JSON value, of at most 64 KiB.')
  .meta({ id: 'Json' });

export const jsonValueSchema = z
  .object({ key: z.string(), value: z.unknown() })
  .meta({ id: 'JsonValue' });
export type JsonValue = Described<typeof jsonValueSchema>;

export const jsonValuesSchema = z
  .array(jsonValueSchema)
  .describe('By key.')
  .meta({ id: 'JsonValues' });

export const valuesBatchSchema = z
  .array(z.strictObject(jsonValueSchema.shape))
  .max(MAX_BATCH_VALUES)
  .meta({ id: 'ValuesBatch' });

export const writtenSchema = z.object({ written: z.number() }).meta({ id: 'Written' });

export const defaultKeySchema = z
  .object({ key: z.string() })
  .describe('The answer is the same whether or not the default applies.')
  .meta({ id: 'DefaultKey' });

export const valueEventSchemas = {
  put: jsonValueSchema,
  delete: z.object({ key: z.string() }).meta({ id: 'DeletedKey' }),
  synced: z
    .object({})
    .describe('All values that existed at the start have been sent.')
    .meta({ id: 'Synced' }),
};
