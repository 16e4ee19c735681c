import { Readable } from 'node:stream';
import * as z from 'zod';
import {
  anyJsonSchema,
  jsonValueSchema,
  jsonValuesSchema,
  valueEventSchemas,
} from '../../../contract/schema/values.ts';
import { type Endpoint, endpoint } from '../endpoint.ts';
import { keyOf } from '../values/input.ts';

/** Frees the place of a watcher whose machine is gone. */
const KEEP_ALIVE_MS = 30_000;

/** Strict, so that a caller who expects `?ttl=` or `?cas=` to work learns that it does not. */
const ofKey = { path: '/kv/{key}', query: z.strictObject({}), answer: jsonValueSchema };
const prefixQuery = z.strictObject({
  prefix: z.string().optional().describe('Default: all keys.'),
});

const list = endpoint({
  method: 'GET',
  path: '/kv',
  summary: 'The JSON values whose keys have a prefix',
  query: prefixQuery,
  answer: jsonValuesSchema,
  run: ({ values, query }) => values.list(query.prefix ?? ''),
});

const get = endpoint({
  ...ofKey,
  method: 'GET',
  summary: 'A JSON value',
  run: ({ values, request, rest }) => values.get(keyOf(request, rest)),
});

const put = endpoint({
  ...ofKey,
  method: 'PUT',
  summary: 'Sets a JSON value for all members. The last write wins',
  body: anyJsonSchema,
  hasRawBody: true,
  run: ({ values, request, rest, body }) => values.put(keyOf(request, rest), body),
});

const deletion = endpoint({
  ...ofKey,
  method: 'DELETE',
  summary: 'Deletes a JSON value for all members, and returns it',
  hasRawBody: true,
  run: ({ values, request, rest }) => values.delete(keyOf(request, rest)),
});

const events = endpoint({
  method: 'GET',
  path: '/kv-events',
  summary: 'The changes of JSON values, as server-sent events',
  query: prefixQuery,
  answer: {
    contentType: 'text/event-stream',
    description:
      'A put for each current value, then synced, then the changes. Quick changes of one key are coalesced.',
    events: valueEventSchemas,
  },
  run: async ({ values, query, reply }) => {
    const gone = new AbortController();
    const texts = values.watch(query.prefix ?? '', gone.signal);
    reply.raw.once('close', () => gone.abort());
    reply.raw.socket?.setKeepAlive?.(true, KEEP_ALIVE_MS);
    return await reply
      .type('text/event-stream')
      .header('cache-control', 'no-store')
      .send(Readable.from(texts, { objectMode: false }));
  },
});

/** JSON values, for services in any language. */
export const valueEndpoints: readonly Endpoint[] = [list, get, put, deletion, events];
