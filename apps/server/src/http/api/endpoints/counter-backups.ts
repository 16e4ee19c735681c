import { counterCodec } from '@ml/kv';
import { backupOf, portOf } from '@ml/kv/internal';
import { counterBackupsSchema, writtenSchema } from '../../../contract/schema/values.ts';
import {
  isDurable,
  prefixQuery,
  refuse,
  refuseUnlessWritable,
  storeOf,
  writeQuery,
} from '../data-access.ts';
import { type Endpoint, endpoint } from '../endpoint.ts';

const read = endpoint({
  method: 'GET',
  path: '/counter-backups',
  summary: 'The counters whose keys have a prefix, with what each process has added and subtracted',
  query: prefixQuery,
  answer: counterBackupsSchema,
  run: async ({ context, query: { prefix = '' } }) => {
    const kv = storeOf(context);
    const client = kv.client(counterCodec);
    const keys = new Set(portOf(kv).keysOf(counterCodec));
    const listed = (await client.list(prefix).catch(refuse)).filter((key) => keys.has(key));
    const backups = listed.sort().map(async (key) => {
      const counter = await client.get(key);
      return counter ? [{ key, ...backupOf(counter) }] : [];
    });
    return (await Promise.all(backups)).flat();
  },
});

const restore = endpoint({
  method: 'POST',
  path: '/counter-backups',
  summary: 'Sets counters to the totals of a backup. It is safe to retry',
  query: writeQuery,
  body: counterBackupsSchema,
  answer: writtenSchema,
  run: async ({ context, body, query }) => {
    refuseUnlessWritable(context);
    const kv = storeOf(context);
    const durable = isDurable(context, query);
    for (const [at, { key, total, shares }] of body.entries()) {
      const backup = counterCodec.decode(Buffer.from(JSON.stringify(shares)));
      // The last save includes all earlier writes.
      const options = { durable: durable && at === body.length - 1 };
      try {
        await portOf(kv).restoreCounter(key, total, backup, options);
      } catch (error) {
        refuse(error);
      }
    }
    return { written: body.length };
  },
});

/** What `kv export` and `kv import` need of counters. */
export const counterBackupEndpoints: readonly Endpoint[] = [read, restore];
