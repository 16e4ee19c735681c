import type { MemberlistKv } from '@ml/kv';
import * as z from 'zod';
import {
  amountSchema,
  type CounterTotal,
  counterSchema,
  countersSchema,
} from '../../../contract/schema/values.ts';
import {
  isDurable,
  prefixQuery,
  problem,
  refuse,
  refuseUnlessWritable,
  storeOf,
  writeQuery,
} from '../data-access.ts';
import { type Endpoint, endpoint } from '../endpoint.ts';
import { keyOf, parseValue } from '../value-input.ts';

/** The prefix of the keys under which the store keeps its own data, such as the plain values. */
const OWN_KEYS = 'ml/';

const ofKey = { path: '/counters/{key}', query: z.object({}), answer: counterSchema };

const list = endpoint({
  method: 'GET',
  path: '/counters',
  summary: 'The counters whose keys have a prefix',
  query: prefixQuery,
  answer: countersSchema,
  run: ({ context, query }) => storeOf(context).counters({ prefix: query.prefix }).catch(refuse),
});

const get = endpoint({
  ...ofKey,
  method: 'GET',
  summary: 'The total of a counter, which is 0 for a new one',
  run: ({ context, request, rest }) => totalOf(storeOf(context), keyOf(request, rest)),
});

const add = endpoint({
  ...ofKey,
  method: 'POST',
  query: writeQuery,
  summary: 'Adds an integer to a counter, and returns its total at this node. A retry adds again',
  body: amountSchema,
  parseBody: parseValue,
  run: async ({ context, request, rest, body: amount, query }) => {
    const key = keyOf(request, rest);
    refuseUnlessWritable(context);
    const kv = storeOf(context);
    // The commands of `ml-server kv` take both kinds of key.
    if (key.startsWith(OWN_KEYS) || (await kv.values().get(key).catch(refuse)) !== undefined) {
      const detail = `${JSON.stringify(key)} is the key of a JSON value, or of the store itself.`;
      throw problem(409, 'The key is taken', detail, 'Choose another key.');
    }
    await kv
      .counter(key)
      .add(amount, { durable: isDurable(context, query) })
      .catch(refuse);
    return await totalOf(kv, key);
  },
});

const deletion = endpoint({
  ...ofKey,
  method: 'DELETE',
  query: writeQuery,
  summary: 'Deletes a counter for all members, and returns its last total',
  run: async ({ context, request, rest, query }) => {
    const key = keyOf(request, rest);
    refuseUnlessWritable(context);
    const kv = storeOf(context);
    const last = await totalOf(kv, key);
    await kv
      .counter(key)
      .delete({ durable: isDurable(context, query) })
      .catch(refuse);
    return last;
  },
});

/** Counters, for services in any language. */
export const counterEndpoints: readonly Endpoint[] = [list, get, add, deletion];

async function totalOf(kv: MemberlistKv, key: string): Promise<CounterTotal> {
  try {
    return { key, total: await kv.counter(key).value() };
  } catch (error) {
    return refuse(error);
  }
}
