import { parseDuration } from '@ml/config/internal';
import type { Values } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import * as z from 'zod';
import {
  anyJsonSchema,
  deletedSchema,
  type EphemeralValue,
  ephemeralValueSchema,
  ephemeralValuesSchema,
  type JsonValue,
  jsonValueSchema,
  keysBatchSchema,
  valuesBatchSchema,
  writtenSchema,
} from '../../../contract/schema/values.ts';
import { EPHEMERAL_KEY } from '../../../contract/values-key.ts';
import type { HttpContext } from '../../context.ts';
import {
  prefixQuery,
  problem,
  refuse,
  refuseObserver,
  replicasOf,
  replicasQuery,
  storeOf,
} from '../data-access.ts';
import { type Endpoint, endpoint } from '../endpoint.ts';
import {
  answerValue,
  replaceQuery,
  replacing,
  streamValues,
  VALUE_EVENTS,
} from '../value-calls.ts';
import { keyOf, parseValue } from '../value-input.ts';

const ofKey = { path: '/ephemeral/{key}', query: z.object({}), answer: ephemeralValueSchema };
/** It is required, because a value without it would end with this node, and not with the client. */
const ttlQuery = replicasQuery.extend({
  ttl: z
    .string({ error: 'give the time that the value lives, such as ttl=30s' })
    .describe('How long the value lives, from 1s to 8784h. Send the write again to renew it.'),
});

const list = endpoint({
  method: 'GET',
  path: '/ephemeral',
  summary: 'The ephemeral values whose keys have a prefix, with the time that they have left',
  query: prefixQuery,
  answer: ephemeralValuesSchema,
  run: async ({ context, query }) => {
    const all = await storeOf(context).ephemeral().list(query.prefix).catch(refuse);
    return all.map((one) => withEnd(context, one));
  },
});

const get = endpoint({
  ...ofKey,
  method: 'GET',
  summary: 'An ephemeral value',
  run: async ({ context, request, reply, rest }) => {
    const [values, key] = [storeOf(context).ephemeral(), keyOf(request, rest)];
    const answer = found(key, await values.get(key).catch(refuse));
    return answerValue(reply, withEnd(context, answer));
  },
});

const put = endpoint({
  ...ofKey,
  method: 'PUT',
  query: ttlQuery.extend(replaceQuery.shape),
  summary: 'Sets or renews a JSON value that ends after its ttl',
  body: anyJsonSchema,
  parseBody: parseValue,
  run: async ({ context, request, reply, rest, body: value, query }) => {
    const { ttl, replaces } = query;
    const [key, values] = [keyOf(request, rest), writerOf(context, ttl)];
    await replacing(context, { values, key, replaces }, () =>
      values.set(key, value, replicasOf(query)),
    );
    return answerValue(reply, withEnd(context, { key, value }));
  },
});

const putMany = endpoint({
  method: 'POST',
  path: '/ephemeral',
  query: ttlQuery,
  summary:
    'Sets or renews ephemeral values in their order. If one is refused, the earlier ones stay',
  body: valuesBatchSchema,
  answer: writtenSchema,
  run: async ({ context, body, query }) => {
    const values = writerOf(context, query.ttl);
    await Promise.try(() => portOf(context.member.kv).replication.check(replicasOf(query))).catch(
      refuse,
    );
    for (const { key, value } of body) await values.set(key, value).catch(refuse);
    if (replicasOf(query).waitForReplicas) {
      const keys = body.map(({ key }) => key);
      await portOf(context.member.kv).replication.confirm(EPHEMERAL_KEY, keys, {}).catch(refuse);
    }
    return { written: body.length };
  },
});

const deletion = endpoint({
  ...ofKey,
  method: 'DELETE',
  query: replaceQuery.extend(replicasQuery.shape),
  summary: 'Deletes an ephemeral value for all members, and returns it',
  answer: jsonValueSchema,
  run: async ({ context, request, rest, query }) => {
    const { replaces } = query;
    refuseObserver(context);
    const [values, key] = [storeOf(context).ephemeral(), keyOf(request, rest)];
    const value = await values.get(key).catch(refuse);
    // Also without a value, because an earlier write may be on its way here.
    await replacing(context, { values, key, replaces }, () =>
      values.delete(key, replicasOf(query)),
    );
    return found(key, value);
  },
});

const deleteMany = endpoint({
  method: 'POST',
  path: '/ephemeral-deletions',
  query: replicasQuery,
  summary: 'Deletes the ephemeral values of these keys. If one delete is refused, the others stay',
  body: keysBatchSchema,
  answer: deletedSchema,
  run: async ({ context, body, query }) => {
    refuseObserver(context);
    const values = storeOf(context).ephemeral();
    // The deletes overlap, and so share an exchange with each member.
    const deletes = body.map((key) => values.delete(key, replicasOf(query)));
    return { deleted: (await Promise.all(deletes).catch(refuse)).filter(Boolean).length };
  },
});

const events = endpoint({
  method: 'GET',
  path: '/ephemeral-events',
  summary: 'The changes of ephemeral values, as server-sent events. An expiry is a delete',
  query: prefixQuery,
  answer: VALUE_EVENTS,
  run: ({ context, query, reply }) =>
    streamValues(context, storeOf(context).ephemeral(), query.prefix, reply),
});

/** Values that end by themselves, for services in any language. */
export const ephemeralEndpoints: readonly Endpoint[] = [
  list,
  get,
  put,
  putMany,
  deletion,
  deleteMany,
  events,
];

/** No file keeps these values, so the node needs none. */
function writerOf(context: HttpContext, ttl: string): Values {
  refuseObserver(context);
  const kv = storeOf(context);
  try {
    return kv.ephemeral({ ttlMs: Math.round(parseDuration(ttl) ?? 0) });
  } catch (_notADurationOrOutOfRange) {
    const detail = `The ttl ${JSON.stringify(ttl.slice(0, 40))} is no time from 1s to 8784h.`;
    throw problem(
      400,
      'The parameters cannot be used',
      detail,
      'Write it with a unit, as in ttl=30s.',
    );
  }
}

function withEnd({ member: { kv } }: HttpContext, { key, value }: JsonValue): EphemeralValue {
  const end = portOf(kv).leases.endOf(key);
  if (end === undefined || 'member' in end) return { key, value, ...end };
  return {
    key,
    value,
    leftMs: Math.max(0, Math.round(end.endsUnixMs - kv.runtime.clock.unixMs())),
  };
}

function found(key: string, value: unknown): JsonValue {
  if (value !== undefined) return { key, value };
  throw problem(
    404,
    'No such key',
    `This node has no ephemeral value under ${JSON.stringify(key.slice(0, 256))}.`,
    'It may have expired. ml-server kv list --ephemeral and /api/v1/ephemeral have all keys.',
  );
}
