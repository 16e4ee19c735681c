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

export const keysBatchSchema = z.array(z.string()).max(MAX_BATCH_VALUES).meta({ id: 'KeysBatch' });

export const deletedSchema = z
  .object({ deleted: z.number().describe('How many of the keys had a value at this node.') })
  .meta({ id: 'Deleted' });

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

// ---- /ephemeral, /ephemeral/<key> ----

export const ephemeralValueSchema = z
  .object({
    ...jsonValueSchema.shape,
    leftMs: z.number().optional().describe('The time until the value ends, if it has a ttl.'),
    member: z
      .string()
      .optional()
      .describe('The member with which the value ends, if it has no ttl.'),
  })
  .meta({ id: 'EphemeralValue' });
export type EphemeralValue = Described<typeof ephemeralValueSchema>;

export const ephemeralValuesSchema = z
  .array(ephemeralValueSchema)
  .describe('By key.')
  .meta({ id: 'EphemeralValues' });

// ---- /counters, /counters/<key> ----

export const amountSchema = z
  .int({ error: 'send one integer, such as 1 or -5' })
  .describe('An integer, which may be negative.')
  .meta({ id: 'Amount' });

export const counterSchema = z
  .object({ key: z.string(), total: z.number() })
  .meta({ id: 'Counter' });
export type CounterTotal = Described<typeof counterSchema>;

export const countersSchema = z.array(counterSchema).describe('By key.').meta({ id: 'Counters' });

const amountsSchema = z.array(z.int().nonnegative()).length(2);

export const counterBackupSchema = z
  .strictObject({
    key: z.string().min(1),
    total: z.int(),
    shares: z
      .record(z.string(), amountsSchema)
      .describe(
        'What each process has added and subtracted. With these, an old values file that returns after a restore does not count twice.',
      ),
  })
  .meta({ id: 'CounterBackup' });
export type CounterBackup = Described<typeof counterBackupSchema>;

export const counterBackupsSchema = z.array(counterBackupSchema).meta({ id: 'CounterBackups' });
