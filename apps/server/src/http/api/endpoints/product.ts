import * as z from 'zod';
import { productSettingsSchema } from '../../../contract/schema/product.ts';
import { decodeSettings } from '../../../member/shared-settings.ts';
import { membersOf } from '../../../member/store.ts';
import { gossipSettingsOf } from '../../../products/gossip-settings.ts';
import { type Endpoint, endpoint } from '../endpoint.ts';

/** What `ml-sim init` needs besides the rings. */
export const productEndpoint: Endpoint = endpoint({
  method: 'GET',
  path: '/product',
  summary: "The observed product's gossip and ring settings",
  query: z.object({}),
  answer: productSettingsSchema,
  run: ({ watch: { knowledge, kv } }) => ({
    name: knowledge.product?.facts.name,
    settings: knowledge.product?.hasConfig ? gossipSettingsOf(knowledge.product) : undefined,
    behindService: knowledge.product && knowledge.isBehindService,
    servers: membersOf(kv).flatMap(({ name, meta }) => (decodeSettings(meta) ? name : [])),
  }),
});
